using System.Globalization;

namespace Slipway.MachineConfig.Diagnostics;

/// <summary>Formats durations for display.</summary>
internal static class DurationText
{
    /// <summary>
    /// Returns text such as <c>0.4 s</c>, <c>90 s</c>, <c>3 min</c>, <c>2 h 5 min</c> or <c>9 days</c>. Rounds down, so it never overstates
    /// the duration.
    /// </summary>
    public static string Format(TimeSpan time) =>
        time switch
        {
            { Ticks: <= 0 } => "0 s",
            { TotalSeconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.Milliseconds / 100 / 10.0} s"),
            { TotalMinutes: < 2, Minutes: 0 } or { TotalMinutes: < 2, Seconds: > 0 } => $"{(long)time.TotalSeconds} s",
            { TotalHours: < 2 } => $"{(long)time.TotalMinutes} min",
            { TotalDays: >= 4 } => $"{time.Days} days",
            { Minutes: 0 } => $"{(long)time.TotalHours} h",
            _ => $"{(long)time.TotalHours} h {time.Minutes} min",
        };
}
