using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Schema;

/// <summary>Reads durations as Go's time.ParseDuration does.</summary>
internal static partial class GoDuration
{
    /// <summary>Returns the duration in nanoseconds; null when the text is not a duration.</summary>
    public static decimal? Nanoseconds(string text)
    {
        if (text is "0" or "+0" or "-0")
        {
            return 0;
        }

        if (text.Length > 100 || !Whole().IsMatch(text))
        {
            return null;
        }

        decimal sum = 0;
        foreach (Match part in Part().Matches(text))
        {
            var unit = part.Groups["unit"].Value switch
            {
                "h" => 3600e9m,
                "m" => 60e9m,
                "s" => 1e9m,
                "ms" => 1e6m,
                "ns" => 1m,
                _ => 1e3m,
            };
            if (
                !decimal.TryParse(part.Groups["number"].Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
                || number >= 1e15m
            )
            {
                return null;
            }

            sum += number * unit;
        }

        return sum > long.MaxValue ? null
            : text[0] == '-' ? -sum
            : sum;
    }

    [GeneratedRegex(
        @"^[-+]?(([0-9]+(\.[0-9]*)?|\.[0-9]+)(h|ms|m|s|us|µs|μs|ns))+$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Whole();

    [GeneratedRegex(
        @"(?<number>[0-9]+(\.[0-9]*)?|\.[0-9]+)(?<unit>h|ms|m|s|us|µs|μs|ns)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Part();
}
