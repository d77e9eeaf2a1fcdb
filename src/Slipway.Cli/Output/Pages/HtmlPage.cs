using System.Net;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Output.Pages;

/// <summary>Common header and text escaping for Slipway's HTML pages.</summary>
internal static class HtmlPage
{
    public static string Begin(string title, string style) =>
        $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{Text(title)}</title>
            <style>
            {style}
            </style>
            </head>
            <body>
            <main>

            """;

    /// <summary>Answers of a cluster are somebody else's text: no markup, and nothing that a browser would obey.</summary>
    public static string Text(string text) => WebUtility.HtmlEncode(PlainText.Escape(text));
}
