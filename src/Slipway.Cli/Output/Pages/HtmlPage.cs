using System.Net;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Output.Pages;

/// <summary>Common header and text escaping for Slipway's HTML pages.</summary>
internal static class HtmlPage
{
    private const string MarkStyle = """
        .simulated { margin: 0 0 1.5rem; padding: .7rem 1rem; border: 2px solid var(--unknown); border-radius: .6rem;
          background: var(--card); color: var(--unknown); font-size: 1.05rem; font-weight: 600; }
        """;

    /// <param name="simulated">Marks the title, and begins the page with a banner.</param>
    public static string Begin(string title, string style, bool simulated) =>
        $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{(simulated ? "Simulated: " : "")}{Text(title)}</title>
            <style>
            {style}
            {(simulated ? MarkStyle : "")}
            </style>
            </head>
            <body>
            <main>
            {(simulated ? $"<p class=\"simulated\">{SimulationMark.Text}</p>" : "")}

            """;

    /// <summary>Answers of a cluster are somebody else's text: no markup, and nothing that a browser would obey.</summary>
    public static string Text(string text) => WebUtility.HtmlEncode(PlainText.Escape(text));
}
