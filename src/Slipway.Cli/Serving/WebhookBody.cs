using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli.Output;
using Slipway.Core.Failover;

namespace Slipway.Cli.Serving;

/// <summary>Builds one JSON body that works for both Slack and Discord. Each reads its own fields and ignores the others.</summary>
internal static class WebhookBody
{
    /// <summary>
    /// The maximum text length. Discord rejects more than 2,000 characters; 800 leaves room for a command, even if each character takes two
    /// UTF-16 code units.
    /// </summary>
    private const int LongestText = 800;

    public static string Write(string cluster, ValidatorNotification news, CommandPrinter commands)
    {
        var text = Shorten($"Cluster {cluster}: {commands.Complete(news.Text)}");
        string[] parts = news.Command is { } command ? [text, commands.CompleteLine($"{command}")] : [text];
        return new JsonObject
        {
            ["text"] = EscapeForSlack(string.Join('\n', parts)),
            ["mrkdwn"] = false,
            ["unfurl_links"] = false,
            ["unfurl_media"] = false,
            // Discord cannot disable Markdown, but does not format text in a code block.
            ["content"] = string.Join('\n', parts.Select(part => $"```\n{part.Replace('`', '\'')}\n```")),
            ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() },
        }.ToJsonString();
    }

    /// <summary>
    /// Flattens the text to one line and truncates its middle, because the end says what an operator must check before running the command.
    /// </summary>
    private static string Shorten(string text)
    {
        const int Half = LongestText / 2;
        var letters = text.EnumerateRunes().Select(letter => Rune.IsControl(letter) ? new Rune(' ') : letter).ToList();
        return letters.Count <= LongestText
            ? string.Concat(letters)
            : $"{string.Concat(letters.Take(Half))} … {string.Concat(letters.TakeLast(Half))}";
    }

    /// <summary>
    /// Escapes text for Slack, which turns angle brackets into mentions and links, and decodes only these three HTML entities.
    /// </summary>
    private static string EscapeForSlack(string text) =>
        new StringBuilder(text).Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;").ToString();
}
