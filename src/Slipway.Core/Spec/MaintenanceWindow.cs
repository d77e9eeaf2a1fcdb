using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.Core.Spec;

/// <summary>
/// A time that returns every week, as <c>Sat,Sun 02:00-06:00 Europe/Berlin</c>. One that ends before it begins ends the next day.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class MaintenanceWindow
{
    private const string Day = "(Mon|Tue|Wed|Thu|Fri|Sat|Sun)";

    private const string Time = "([01][0-9]|2[0-3]):[0-5][0-9]";

    internal const string Pattern = $"^(daily|{Day}(-{Day})?(,{Day}(-{Day})?)*) {Time}-{Time} [A-Za-z][A-Za-z0-9_+/-]*$";

    private readonly string _text;
    private readonly HashSet<DayOfWeek> _days;
    private readonly TimeSpan _start;
    private readonly TimeSpan _length;
    private readonly TimeZoneInfo _zone;

    private MaintenanceWindow(string text, HashSet<DayOfWeek> days, TimeSpan start, TimeSpan length, TimeZoneInfo zone) =>
        (_text, _days, _start, _length, _zone) = (text, days, start, length, zone);

    /// <summary>Null for another form, and for a time zone that this machine does not know.</summary>
    public static MaintenanceWindow? Read(string text)
    {
        if (!Form().IsMatch(text) || text.Split(' ') is not [var days, var hours, var name] || FindZone(name) is not { } zone)
        {
            return null;
        }

        var times = hours.Split('-').Select(time => TimeOnly.ParseExact(time, "HH:mm", CultureInfo.InvariantCulture).ToTimeSpan()).ToList();
        var length = times[1] - times[0];
        return new MaintenanceWindow(
            text,
            [.. days.Split(',').SelectMany(Days)],
            times[0],
            length > TimeSpan.Zero ? length : length + TimeSpan.FromDays(1),
            zone
        );
    }

    public bool Contains(DateTimeOffset time) => Starts(time, -1).Any(start => start <= time && time < EndOf(start));

    /// <summary>When it next begins, by its own zone's clock.</summary>
    public DateTimeOffset NextStart(DateTimeOffset time) => Starts(time, 0).First(start => start > time);

    public override string ToString() => _text;

    /// <summary>In order, from some days before the time on, for more than a week.</summary>
    private IEnumerable<DateTimeOffset> Starts(DateTimeOffset time, int first) =>
        Enumerable
            .Range(first, 9)
            .Select(days => TimeZoneInfo.ConvertTime(time, _zone).Date.AddDays(days))
            .Where(date => _days.Contains(date.DayOfWeek))
            .Select(date => OnClock(date + _start));

    /// <summary>By the clock on the wall: in the night in which clocks change, a window is an hour longer or shorter.</summary>
    private DateTimeOffset EndOf(DateTimeOffset start) => OnClock(start.Date + _start + _length);

    private DateTimeOffset OnClock(DateTime local)
    {
        while (_zone.IsInvalidTime(local))
        {
            // The hour that a clock leaps over.
            local = local.AddMinutes(30);
        }

        return new DateTimeOffset(
            local,
            _zone.IsAmbiguousTime(local) ? _zone.GetAmbiguousTimeOffsets(local).Max() : _zone.GetUtcOffset(local)
        );
    }

    private static TimeZoneInfo? FindZone(string name) => TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) ? zone : null;

    private static IEnumerable<DayOfWeek> Days(string text)
    {
        var ends = text == "daily" ? ["Mon", "Sun"] : text.Split('-');
        var (first, last) = (Number(ends[0]), Number(ends[^1]));
        return Enumerable.Range(first, ((last - first + 7) % 7) + 1).Select(day => (DayOfWeek)(day % 7));
    }

    private static int Number(string day) =>
        Array.FindIndex(Enum.GetNames<DayOfWeek>(), name => name.StartsWith(day, StringComparison.Ordinal));

    [GeneratedRegex(Pattern, RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Form();
}
