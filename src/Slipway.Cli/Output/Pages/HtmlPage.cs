using System.Net;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Output.Pages;

/// <summary>Common header, colours and text escaping for Slipway's HTML pages.</summary>
internal static class HtmlPage
{
    private const string BaseStyle = """
        :root { color-scheme: light dark;
          --page: light-dark(#f6f7f9, #111418); --card: light-dark(#ffffff, #1a1f25); --edge: light-dark(#dde1e6, #2d343c);
          --text: light-dark(#1b2026, #e6e9ed); --soft: light-dark(#5a6570, #9aa5b1); --none: light-dark(#6b7680, #8a95a0);
          --good: light-dark(#1a7f45, #4cc27d); --bad: light-dark(#c2281d, #ff7a6e);
          --unknown: light-dark(#946200, #e6b04a); --info: light-dark(#2f6fb5, #6aa7e8); }
        * { box-sizing: border-box; }
        body { margin: 0; background: var(--page); color: var(--text); font: 15px/1.5 system-ui, sans-serif; }
        """;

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
            {BaseStyle}
            {style}
            {(simulated ? MarkStyle : "")}
            </style>
            </head>
            <body>
            <main>
            {(simulated ? $"<p class=\"simulated\">{SimulationMark.Text}</p>" : "")}

            """;

    /// <summary>Escapes HTML and control characters, because text from a cluster is untrusted.</summary>
    public static string Text(string text) => WebUtility.HtmlEncode(PlainText.Escape(text));
}
