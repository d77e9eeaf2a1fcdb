using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Core.Cilium;

/// <summary>
/// Models the helm value <c>labels</c>, which decides which pod and node labels become part of an identity. Policies can select only by
/// these labels (Cilium: pkg/labelsfilter/filter.go).
/// </summary>
internal sealed class LabelFilter
{
    /// <summary>Labels that Cilium keeps regardless of the list.</summary>
    private const string AlwaysKept =
        @"io\.kubernetes\.pod\.namespace io\.cilium\.k8s\.namespace\.labels app\.kubernetes\.io io\.cilium\.k8s\.policy";

    private readonly List<(bool Excludes, string Source, Regex Key)> _patterns;

    /// <param name="list">Patterns such as <c>k8s:app</c> and <c>k8s:!app-hash</c>, with spaces between them.</param>
    public LabelFilter(string list)
    {
        var own = Parse(list).ToList();
        IsInclusive = own.Exists(pattern => !pattern.Excludes);
        _patterns = [.. own, .. Parse(AlwaysKept)];
    }

    /// <summary>True if the list has an inclusive pattern. Cilium then drops all labels that no pattern matches.</summary>
    public bool IsInclusive { get; }

    /// <summary>Returns the label keys in a policy's matchLabels selectors, without a source prefix such as <c>k8s:</c>.</summary>
    public static IEnumerable<string> Selected(JsonNode? policy) =>
        policy switch
        {
            JsonObject map => map.SelectMany(entry =>
                entry is { Key: "matchLabels", Value: JsonObject labels }
                    ? labels.Select(label => label.Key.Split(':', 2)[^1])
                    : Selected(entry.Value)
            ),
            JsonArray list => list.SelectMany(Selected),
            _ => [],
        };

    /// <summary>True if the label becomes part of the identity. The longest match decides.</summary>
    public bool Keeps(string label)
    {
        var matches = _patterns
            .Where(pattern => pattern.Source is "" or "k8s")
            .Select(pattern => (pattern.Excludes, Match: pattern.Key.Match(label)))
            .Where(pattern => pattern.Match is { Success: true, Index: 0 })
            .ToLookup(pattern => pattern.Excludes, pattern => pattern.Match.Length);
        var excluded = matches[true].DefaultIfEmpty().Min();
        return matches[false].DefaultIfEmpty().Max() > excluded || (!IsInclusive && excluded == 0);
    }

    /// <summary>Parses the patterns and skips invalid regular expressions, which the agent reports itself when it fails to start.</summary>
    private static IEnumerable<(bool Excludes, string Source, Regex Key)> Parse(string list)
    {
        foreach (var pattern in list.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var (source, key) = pattern.Split(':', 2) is [var before, var after] ? (before, after) : ("", pattern);
            if (Compile(key.StartsWith('!') ? key[1..] : key) is { } expression)
            {
                yield return (key.StartsWith('!'), source, expression);
            }
        }
    }

    private static Regex? Compile(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
