using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.Core.Evidence.Answers;

/// <summary>A line of Prometheus' text format.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record MetricSample(string Name, IReadOnlyDictionary<string, string> Labels, double Value)
{
    /// <summary>
    /// The maximum number of samples to keep. It counts only the requested metrics; an agent exports thousands of others.
    /// </summary>
    private const int Max = 10_000;

    public string? Label(string name) => Labels.GetValueOrDefault(name);

    /// <summary>Parses the requested metrics; null if the text is not in Prometheus' text format.</summary>
    /// <param name="names">Metrics that are wanted; others are skipped.</param>
    public static IReadOnlyList<MetricSample>? Read(string text, params IReadOnlyCollection<string> names)
    {
        var samples = new List<MetricSample>();
        var isMetrics = false;
        foreach (var range in text.AsSpan().Split('\n'))
        {
            var line = text.AsSpan()[range].Trim();
            if (line.IsEmpty || line[0] == '#')
            {
                continue;
            }

            var end = line.IndexOfAny('{', ' ', '\t');
            if (end <= 0)
            {
                return null;
            }

            isMetrics = true;
            var name = line[..end].ToString();
            if (names.Contains(name) && samples.Count < Max)
            {
                if (Read(name, line[end..]) is not { } sample)
                {
                    return null;
                }

                samples.Add(sample);
            }
        }

        return isMetrics ? samples : null;
    }

    /// <param name="rest">The text after the metric name: labels, value, and an optional timestamp or exemplar.</param>
    private static MetricSample? Read(string name, ReadOnlySpan<char> rest)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        if (rest[0] == '{')
        {
            if (LabelList().Match(rest.ToString()) is not { Success: true } list)
            {
                return null;
            }

            foreach (var (label, text) in list.Groups["name"].Captures.Zip(list.Groups["value"].Captures))
            {
                labels[label.Value.Trim()] = Escaped().Replace(text.Value, escape => escape.Value == @"\n" ? "\n" : escape.Value[1..]);
            }

            rest = rest[list.Length..];
        }

        rest = rest.Trim();
        var end = rest.IndexOfAny(' ', '\t');
        return ReadValue(end < 0 ? rest : rest[..end]) is { } value ? new MetricSample(name, labels, value) : null;
    }

    private static double? ReadValue(ReadOnlySpan<char> text) =>
        text switch
        {
            "+Inf" or "Inf" => double.PositiveInfinity,
            "-Inf" => double.NegativeInfinity,
            "NaN" => double.NaN,
            _ => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : null,
        };

    /// <summary>Matches a label list, whose quoted values may contain any delimiter. Atomic groups keep the matching time linear.</summary>
    [GeneratedRegex("""^\{(?>\s*)(?>(?!\})(?>(?<name>.*?)=")(?<value>(?>[^"\\]+|\\.)*)"[ ,]*)*\}""", RegexOptions.CultureInvariant)]
    private static partial Regex LabelList();

    [GeneratedRegex(@"\\.", RegexOptions.CultureInvariant)]
    private static partial Regex Escaped();
}
