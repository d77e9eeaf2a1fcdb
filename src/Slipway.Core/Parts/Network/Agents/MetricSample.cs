using System.Globalization;
using System.Text;

namespace Slipway.Core.Evidence.Answers;

/// <summary>A line of Prometheus' text format.</summary>
public sealed record MetricSample(string Name, IReadOnlyDictionary<string, string> Labels, double Value)
{
    /// <summary>Limit on samples of those that are asked for; an agent has some thousand others.</summary>
    private const int Most = 10_000;

    public string? Label(string name) => Labels.GetValueOrDefault(name);

    /// <summary>Null for what holds no line in that format.</summary>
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
            if (names.Contains(name) && samples.Count < Most)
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

    /// <param name="rest">Labels, value, and perhaps a time or an exemplar.</param>
    private static MetricSample? Read(string name, ReadOnlySpan<char> rest)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        if (rest[0] == '{' && !ReadLabels(ref rest, labels))
        {
            return null;
        }

        rest = rest.Trim();
        var end = rest.IndexOfAny(' ', '\t');
        return ReadValue(end < 0 ? rest : rest[..end]) is { } value ? new MetricSample(name, labels, value) : null;
    }

    /// <summary>Quoted values may hold every character that otherwise means something.</summary>
    private static bool ReadLabels(ref ReadOnlySpan<char> rest, Dictionary<string, string> labels)
    {
        rest = rest[1..].TrimStart();
        while (!rest.IsEmpty && rest[0] != '}')
        {
            var equals = rest.IndexOf("=\"", StringComparison.Ordinal);
            if (equals < 0)
            {
                return false;
            }

            var name = rest[..equals].Trim().ToString();
            rest = rest[(equals + 2)..];
            var value = new StringBuilder();
            var i = 0;
            for (; i < rest.Length && rest[i] != '"'; i++)
            {
                if (rest[i] == '\\' && ++i < rest.Length)
                {
                    value.Append(rest[i] == 'n' ? '\n' : rest[i]);
                }
                else if (i < rest.Length)
                {
                    value.Append(rest[i]);
                }
            }

            if (i >= rest.Length)
            {
                return false;
            }

            labels[name] = value.ToString();
            rest = rest[(i + 1)..].TrimStart([' ', ',']);
        }

        if (rest.IsEmpty)
        {
            return false;
        }

        rest = rest[1..];
        return true;
    }

    private static double? ReadValue(ReadOnlySpan<char> text) =>
        text switch
        {
            "+Inf" or "Inf" => double.PositiveInfinity,
            "-Inf" => double.NegativeInfinity,
            "NaN" => double.NaN,
            _ => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : null,
        };
}
