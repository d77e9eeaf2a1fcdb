using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.Core.Spec;

/// <summary>The three parts of a maintenance window as people write them. A part that cannot be read is null.</summary>
internal sealed partial record WindowText(HashSet<DayOfWeek>? Days, (TimeSpan Start, TimeSpan End)? Hours, TimeZoneInfo? Zone)
{
    /// <summary>A hint for the first invalid part; null if all parts are valid.</summary>
    public string? Hint =>
        Days is null ? "begin with the days, such as Sat, Sat,Sun, Mon-Fri or daily"
        : Hours is null ? "write the hours after the days as one range from 00:00 to 24:00, such as 02:00-06:00 or 22:00-02:00"
        : Zone is null ? "end with the time zone, as a name such as UTC or Europe/Berlin"
        : null;

    public static WindowText Parse(string text)
    {
        var parts = Parts().Match(text).Groups;
        return new WindowText(
            ReadDays(parts["days"].Value),
            ReadHours(parts["hours"].Value),
            TimeZoneInfo.TryFindSystemTimeZoneById(parts["zone"].Value, out var zone) ? zone : null
        );
    }

    private static HashSet<DayOfWeek>? ReadDays(string text)
    {
        HashSet<DayOfWeek> days = [];
        var ranges = Range().Replace(text.ToLowerInvariant().Replace("every day", "daily", StringComparison.Ordinal), "-");
        foreach (var word in ranges.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries))
        {
            var ends = word switch
            {
                "daily" or "everyday" => ["mon", "sun"],
                "weekday" or "weekdays" => ["mon", "fri"],
                "weekend" or "weekends" => ["sat", "sun"],
                _ => word.Split('-'),
            };
            if (ends.Length > 2 || (DayNumber(ends[0]), DayNumber(ends[^1])) is not (>= 0 and var first, >= 0 and var last))
            {
                return null;
            }

            days.UnionWith(Enumerable.Range(first, ((last - first + 7) % 7) + 1).Select(day => (DayOfWeek)(day % 7)));
        }

        return days.Count > 0 ? days : null;
    }

    /// <summary>Returns the number of a weekday, in any spelling from 'Sa' to 'Saturdays'; negative for any other word.</summary>
    private static int DayNumber(string word) =>
        Array.FindIndex(Enum.GetNames<DayOfWeek>(), day =>
            word.Length >= 2 && $"{day}s".StartsWith(word, StringComparison.OrdinalIgnoreCase)
        );

    private static (TimeSpan, TimeSpan)? ReadHours(string text)
    {
        if (Range().Split(text) is not [var first, var last] || (ReadTime(first), ReadTime(last)) is not ({ Days: 0 } start, { } end))
        {
            return null;
        }

        // Reject ambiguous hours: "9:00-5:00" may end in the afternoon or on the next morning, and "2:00-6:00pm" may begin at 14:00.
        var isUnclear = HasHalf(first) != HasHalf(last) || (!HasHalf(last) && last[1] == ':' && end <= start && start.Hours <= 12);
        return isUnclear ? null : (start, end);

        static bool HasHalf(string time) => time.EndsWith("m", StringComparison.OrdinalIgnoreCase);
    }

    private static TimeSpan? ReadTime(string text) =>
        text == "24:00" ? TimeSpan.FromDays(1)
        : TimeOnly.TryParseExact(
            text.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant(),
            ["H:mm", "H:mm:ss", "h:mmtt", "htt"],
            CultureInfo.InvariantCulture,
            DateTimeStyles.None,
            out var time
        )
            ? time.ToTimeSpan()
        : null;

    /// <summary>
    /// Splits a window into its parts. The hours begin at the first digit. The zone is the last word, unless that is part of the hours,
    /// such as 'pm'.
    /// </summary>
    [GeneratedRegex(
        @"^(?<days>[^0-9]*)(?<hours>.*?)( +(?![AaPp][Mm]$)(?<zone>[A-Za-z+][A-Za-z0-9_+:/-]*))?$",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Parts();

    [GeneratedRegex(@" ?(-|–|\.\.| to ) ?", RegexOptions.ExplicitCapture)]
    private static partial Regex Range();
}
