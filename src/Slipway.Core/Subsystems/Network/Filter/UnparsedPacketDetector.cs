using System.Globalization;

namespace Slipway.Core.Filter;

/// <summary>
/// Detects a packet filter that cannot parse the packets of a busy link and passes them as "not IP". The XdpBlind alert uses the same
/// thresholds.
/// </summary>
internal static class UnparsedPacketDetector
{
    /// <summary>
    /// The minimum rate of non-IP packets per second. An idle link may receive only ARP, LLDP and LACP frames, but far fewer than this.
    /// </summary>
    public const int MinRate = 200;

    /// <summary>
    /// The minimum share of non-IP packets. It is low because the counters cover all links, and only one link may be affected.
    /// </summary>
    public const double MinShare = 0.05;

    /// <summary>
    /// The minimum period to average over, so that a short burst right after the agent starts does not count as a high rate.
    /// </summary>
    private const double MinSeconds = 5;

    /// <param name="upgrade">The result of <see cref="FilterProtection.SuggestUpgrade"/> for the node.</param>
    public static string SuggestFix(NextStep upgrade) =>
        $"to upgrade the filter, {upgrade}. Without a reboot, or if the filter is up to date, "
        + "write 'xdpSlot: tcx' in the node's profile and run 'slipway up'";

    /// <summary>
    /// Evaluates the period since the agent loaded its configuration, because the total counters also include packets from before a fix.
    /// </summary>
    /// <returns>A description of the problem, or null if there is none.</returns>
    public static string? Find(FilterStatus status) =>
        status.Observation is { Counters: { } grown } observation
            ? Find([], grown, observation.Seconds)
            : Find([], status.Counters ?? [], (status.WrittenAt - status.StartedAt).TotalSeconds);

    /// <summary>Evaluates the period between two statuses.</summary>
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
