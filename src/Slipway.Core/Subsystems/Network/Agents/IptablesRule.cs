using System.ComponentModel;
using System.Text.RegularExpressions;

namespace Slipway.Core.Evidence.Answers;

/// <summary>A rule of <c>iptables-save</c>.</summary>
/// <param name="Target">Jump target for matching packets; null when the rule only counts.</param>
/// <param name="Comment">The rule's owner and purpose, if its creator recorded them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record IptablesRule(string Table, string Chain, string? Target, string? Comment)
{
    /// <summary>True if the output of iptables-save warns that it omits iptables-legacy tables.</summary>
    public static bool HidesLegacyTables(string text) =>
        text.Contains("iptables-legacy tables present", StringComparison.Ordinal)
        || text.Contains("ip6tables-legacy tables present", StringComparison.Ordinal);

    /// <summary>Parses the output of iptables-save; null for any other text. Empty output means that the kernel has no tables.</summary>
    public static IReadOnlyList<IptablesRule>? Read(string text)
    {
        var rules = new List<IptablesRule>();
        string? table = null;
        foreach (var line in text.Split('\n').Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line[0] == '*')
            {
                table = line[1..];
            }
            else if (line == "COMMIT")
            {
                table = null;
            }
            else if (table is null)
            {
                return null;
            }
            else if (line[0] != ':')
            {
                // With -c, each rule is prefixed with its counters.
                if (Rule().Match(line) is not { Success: true } rule)
                {
                    return null;
                }

                var options = rule.Groups["options"].Value;
                rules.Add(
                    new IptablesRule(
                        table,
                        rule.Groups["chain"].Value,
                        // Remove comments first, because a comment may contain text that looks like an option.
                        Jump().Match(Comments().Replace(options, ""))
                            is { Success: true } jump
                            ? jump.Groups[1].Value
                            : null,
                        Comments().Match(options) is { Success: true } comment ? Unquote(comment.Groups[1].Value) : null
                    )
                );
            }
        }

        // A table without COMMIT means that the output was truncated.
        return table is null ? rules : null;
    }

    private static string Unquote(string comment) =>
        comment is ['"', .. var quoted, '"'] ? quoted.Replace("\\\"", "\"", StringComparison.Ordinal) : comment;

    [GeneratedRegex(@"^(?:\[\d+:\d+\] )?-A (?<chain>\S+)(?<options>.*)$", RegexOptions.CultureInvariant)]
    private static partial Regex Rule();

    [GeneratedRegex(@" --comment (""(?:[^""\\]|\\.)*""|\S+)", RegexOptions.CultureInvariant)]
    private static partial Regex Comments();

    [GeneratedRegex(@" -[jg] (\S+)", RegexOptions.CultureInvariant)]
    private static partial Regex Jump();
}
