using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.Cli;

/// <summary>
/// Options that take a duration as whole days, hours, minutes and seconds: <c>90m</c>, <c>720h</c>, <c>30d</c>, <c>1d12h</c>.
/// </summary>
internal static partial class DurationOption
{
    private static readonly string[] s_examples = ["30d", "12h", "90m", "30s"];

    /// <param name="least">Minimum, inclusive; <paramref name="most"/> is inclusive too.</param>
    public static Option<TimeSpan?> Named(string name, string description, TimeSpan least, TimeSpan most)
    {
        var examples = s_examples.Where(text => Within(text) is not null).ToList();
        return ValueOption.Parsed(name, string.Join('|', examples), description, Within, given =>
            $"{name}: '{given}' is not a duration from {Text(least)} to {Text(most)}, for example {string.Join(" or ", examples)}"
        );

        TimeSpan? Within(string text) => Parse(text) is { } time && time >= least && time <= most ? time : null;
    }

    /// <summary>Null when the text is not a duration, or too long.</summary>
    public static TimeSpan? Parse(string text)
    {
        var match = Pattern().Match(text);
        if (!match.Success || text.Length is 0 or > 20)
        {
            return null;
        }

        double[] seconds = [86400, 3600, 60, 1];
        var total = seconds
            .Select(
                (unit, index) =>
                    match.Groups[index + 1] is { Success: true } group
                        ? unit * double.Parse(group.ValueSpan, CultureInfo.InvariantCulture)
                        : 0
            )
            .Sum();
        return total < TimeSpan.MaxValue.TotalSeconds / 2 ? TimeSpan.FromSeconds(total) : null;
    }

    private static string Text(TimeSpan time) =>
        time.TotalDays >= 1 ? $"{(int)time.TotalDays}d"
        : time.TotalMinutes >= 1 ? $"{(int)time.TotalMinutes}m"
        : $"{(int)time.TotalSeconds}s";

    [GeneratedRegex(@"^(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
