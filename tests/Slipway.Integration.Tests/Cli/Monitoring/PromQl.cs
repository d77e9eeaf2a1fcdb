using System.Text.RegularExpressions;

namespace Slipway.Integration.Tests.Cli.Monitoring;

/// <summary>Finds the names of metrics in a query: what is neither label, function, number nor keyword.</summary>
internal static partial class PromQl
{
    private static readonly string[] s_keywords = ["and", "or", "unless", "bool", "offset", "inf", "nan"];

    public static IEnumerable<string> Metrics(string query) =>
        Word()
            .Matches(Function().Replace(NoName().Replace(query, " "), " "))
            .Select(match => match.Value)
            .Where(word => !s_keywords.Contains(word, StringComparer.OrdinalIgnoreCase))
            .Distinct();

    /// <summary>Selectors, ranges and lists of labels.</summary>
    [GeneratedRegex("\\{[^}]*\\}|\\[[^\\]]*\\]|\\b(by|without|on|ignoring|group_left|group_right)\\s*\\([^)]*\\)")]
    private static partial Regex NoName();

    [GeneratedRegex("\\b[a-z_0-9]+\\s*(?=\\()")]
    private static partial Regex Function();

    [GeneratedRegex("(?<![\\w.$])[a-zA-Z_:][a-zA-Z0-9_:]*")]
    private static partial Regex Word();
}
