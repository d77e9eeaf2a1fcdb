using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>
/// A time that returns every week, as <c>Sat,Sun 02:00-06:00 Europe/Berlin</c>. One that ends before it begins ends the next day.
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

    /// <summary>Null for another form, and for a time zone that this machine does not know.</summary>
    public static MaintenanceWindow? Read(string text)
    {
        if (WindowText.Parse(text) is not ({ } days, var (start, end), { } zone))
        {
            return null;
        }

        return new MaintenanceWindow(text, days, start, end > start ? end - start : end - start + TimeSpan.FromDays(1), zone);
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
}
