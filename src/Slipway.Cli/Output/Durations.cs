using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Output;

public static class Durations
{
    /// <summary>Formats a duration for display, rounded down: <c>0.4 s</c>, <c>12 s</c>, <c>3 min</c>, <c>2 h 5 min</c>.</summary>
    public static string Format(TimeSpan time) => DurationText.Format(time);
}
