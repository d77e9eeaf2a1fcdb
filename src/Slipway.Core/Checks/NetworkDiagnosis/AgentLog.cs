using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Doctor;

namespace Slipway.Core.Troubles;

/// <summary>Finds known failures in the log of Cilium's agent, from its last start to now.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class AgentLog
{
    /// <summary>
    /// The number of characters of a log line that are searched. An error can embed a long kernel log, but the cause comes first.
    /// </summary>
    private const int LongestLine = 16 * 1024;

    private const int LongestQuote = 300;

    private readonly Dictionary<(string Id, string About), Finding> _found = [];

    private long _lines;

    /// <summary>One check result for each unresolved failure.</summary>
    public IReadOnlyList<CheckLine> Failures => [.. _found.Values.OrderBy(finding => finding.First).Select(Describe)];

    /// <summary>Reads the next line.</summary>
    /// <param name="text">The line as the agent or the container runtime wrote it.</param>
    public void Add(string text)
    {
        var line = text.AsSpan(0, Math.Min(text.Length, LongestLine));
        var about = About(line);
        _lines++;
        foreach (var trouble in KnownLogErrors.All)
        {
            // A log can mention thousands of policies, so look up only the findings for this line's subject.
            if (trouble.Solved is { } solved && _found.ContainsKey((trouble.Id, about)) && solved.IsMatch(line))
            {
                _found.Remove((trouble.Id, about));
            }
        }

        foreach (var trouble in KnownLogErrors.All)
        {
            if (trouble.Pattern.IsMatch(line))
            {
                var first = _found.TryGetValue((trouble.Id, about), out var before) ? before.First : _lines;
                _found[(trouble.Id, about)] = new Finding(trouble, line.ToString(), about, first);
                break;
            }
        }
    }

    private static CheckLine Describe(Finding finding)
    {
        var trouble = finding.Trouble;
        var about = finding.About.Length > 0 ? finding.About : null;
        var outcome = KnownLogErrors.Survived.IsMatch(finding.Line) ? Outcome.Warning : Outcome.Failed;
        var verdict = Verdict.PassIf(false, "no failure in the agent's log", Quote(finding.Line), trouble.Fix, about, outcome);
        return CheckLine.From($"cilium.{trouble.Id}", trouble.Cause, verdict);
    }

    /// <summary>The policy or interface that a line names; empty when it names none.</summary>
    private static string About(ReadOnlySpan<char> line)
    {
        foreach (var match in Subject().EnumerateMatches(line))
        {
            var named = line.Slice(match.Index, match.Length);
            return named[(named.IndexOf('=') + 1)..].Trim('"').ToString();
        }

        return "";
    }

    /// <summary>Returns the line's error field, or its message if it has no error field.</summary>
    private static string Quote(string line)
    {
        var match = Error().Match(line) is { Success: true } error ? error : Message().Match(line);
        var text = (match.Success ? match.Groups[1].Value : line).Replace("\\\"", "\"", StringComparison.Ordinal).Trim();
        return text.Length > LongestQuote ? $"{text.AsSpan(0, LongestQuote)}…" : text;
    }

    [GeneratedRegex("\\b(ciliumNetworkPolicyName|device)=(\"[^\"]{1,253}\"|[^\\s\"]{1,253})")]
    private static partial Regex Subject();

    [GeneratedRegex("\\berror=\"((?:[^\"\\\\]|\\\\.)+)")]
    private static partial Regex Error();

    [GeneratedRegex("\\bmsg=\"((?:[^\"\\\\]|\\\\.)+)")]
    private static partial Regex Message();

    /// <param name="First">The number of the first line that reports the failure.</param>
    private sealed record Finding(KnownLogError Trouble, string Line, string About, long First);
}
