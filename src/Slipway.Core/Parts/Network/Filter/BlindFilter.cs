using System.Globalization;

namespace Slipway.Core.Filter;

/// <summary>
/// Finds a filter that cannot read the packets of a busy link, and passes them as "not IP". The alert XdpBlind has the same numbers.
/// </summary>
internal static class BlindFilter
{
    /// <summary>Packets a second. ARP, LLDP and LACP are no IP either, and may be all that a quiet link gets, but they are few.</summary>
    public const int MinRate = 200;

    /// <summary>The counters are those of all links together, so one blind link among several makes only a part of them.</summary>
    public const double MinShare = 0.05;

    /// <summary>A short burst right after the agent's start is no rate yet.</summary>
    private const double MinSeconds = 5;

    /// <param name="upgrade">The result of <see cref="FilterProtection.SuggestUpgrade"/> for the node.</param>
    public static string SuggestFix(NextStep upgrade) =>
        $"to upgrade the filter, {upgrade}. Without a reboot, or if the filter is up to date, "
        + "write 'xdpSlot: tcx' in the node's profile and run 'slipway up'";

    /// <summary>Judges the time since the agent took its configuration: the counters themselves outlive a remedy.</summary>
    /// <returns>Null when the filter is not seen to be blind.</returns>
    public static string? Find(FilterStatus status) =>
        status.Observation is { Counters: { } grown } observation
            ? Find([], grown, observation.Seconds)
            : Find([], status.Counters ?? [], (status.WrittenAt - status.StartedAt).TotalSeconds);

    /// <summary>Judges the time between two statuses.</summary>
    public static string? Find(FilterStatus before, FilterStatus after) =>
        Find(before.Counters ?? [], after.Counters ?? [], (after.WrittenAt - before.WrittenAt).TotalSeconds);

    private static string? Find(IReadOnlyList<FilterCounter> before, IReadOnlyList<FilterCounter> after, double seconds)
    {
        var unread = Growth(counter => counter.Reason == "NotIp");
        var all = Growth(_ => true);
        return unread > MinRate * Math.Max(seconds, MinSeconds) && unread > MinShare * all
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"the filter cannot read {unread / all:P0} of its packets, and passes them as not IP"
            )
            : null;

        double Growth(Func<FilterCounter, bool> which) =>
            after.Where(which).Sum(counter => (double)counter.Packets) - before.Where(which).Sum(counter => (double)counter.Packets);
    }
}
