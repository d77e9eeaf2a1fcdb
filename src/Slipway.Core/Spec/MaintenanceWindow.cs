using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>
/// A weekly time window, such as <c>Sat,Sun 02:00-06:00 Europe/Berlin</c>. If the end time is before the start time, the window ends on the
/// next day.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MaintenanceWindow
{
    private readonly string _text;
    private readonly HashSet<DayOfWeek> _days;
    private readonly TimeSpan _start;
    private readonly TimeSpan _length;
    private readonly TimeZoneInfo _zone;

    private MaintenanceWindow(string text, HashSet<DayOfWeek> days, TimeSpan start, TimeSpan length, TimeZoneInfo zone)
    {
        _text = text;
        _days = days;
        _start = start;
        _length = length;
        _zone = zone;
    }

    /// <summary>Parses a window. Returns null for invalid text, or for a time zone that this machine does not know.</summary>
    public static MaintenanceWindow? Read(string text)
    {
        if (WindowText.Parse(text) is not ({ } days, var (start, end), { } zone))
        {
            return null;
        }

        return new MaintenanceWindow(text, days, start, end > start ? end - start : end - start + TimeSpan.FromDays(1), zone);
    }

    public bool Contains(DateTimeOffset time) => Starts(time, -1).Any(start => start <= time && time < EndOf(start));

    /// <summary>Returns the window's next start, in the window's time zone.</summary>
    public DateTimeOffset NextStart(DateTimeOffset time) => Starts(time, 0).First(start => start > time);

    public override string ToString() => _text;

    /// <summary>
    /// Lists the window's starts on nine consecutive days, which covers a full week with a margin. The first day is
    /// <paramref name="first"/> days after the given time.
    /// </summary>
    private IEnumerable<DateTimeOffset> Starts(DateTimeOffset time, int first) =>
        Enumerable
            .Range(first, 9)
            .Select(days => TimeZoneInfo.ConvertTime(time, _zone).Date.AddDays(days))
            .Where(date => _days.Contains(date.DayOfWeek))
            .Select(date => OnClock(date + _start));

    /// <summary>Returns the end in wall-clock time, so a window is an hour longer or shorter when daylight saving time changes.</summary>
    private DateTimeOffset EndOf(DateTimeOffset start) => OnClock(start.Date + _start + _length);

    private DateTimeOffset OnClock(DateTime local)
    {
        while (_zone.IsInvalidTime(local))
        {
            // Skip the hour that does not exist when daylight saving time begins.
            local = local.AddMinutes(30);
        }

        return new DateTimeOffset(
            local,
            _zone.IsAmbiguousTime(local) ? _zone.GetAmbiguousTimeOffsets(local).Max() : _zone.GetUtcOffset(local)
        );
    }
}
