using System.Globalization;
using System.Net;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Probes;

namespace Slipway.Core.Evidence;

/// <summary>
/// The part of a <see cref="GuardTrial"/> in which a test pod exceeds its UDP rate limit. It compares the packet loss of unknown senders
/// with that of the real staked senders. It uses the gossip port, which has the lowest limit and carries no shreds.
/// </summary>
internal static class PriorityTrial
{
    /// <summary>
    /// The maximum test rate, so that a test never floods a voting validator. Agave's gossip queue can handle more, and receives only half
    /// of the load.
    /// </summary>
    private const int MaxPerSecond = 100_000;

    /// <summary>
    /// Packets per second that are added to the test load if the filter has a hard per-source limit. Twice that limit may be far below the
    /// shared rate limit, and the filter would then reject too few packets to detect a flood.
    /// </summary>
    private const int FloodMargin = 10_000;

    private const int FewestStaked = 100;
    private const double MaxStakedLoss = 0.001;

    /// <summary>The minimum share of its packets that the test pod must lose. It is expected to lose half.</summary>
    private const double MinPodLoss = 0.1;

    /// <summary>Plans a load of twice what the filter delivers from one unknown sender; null if that load would be unsafe.</summary>
    public static ProbeCommand? PlanLoad(PortLimits tables, IPAddress node, bool hasQuarantine)
    {
        var gossip = tables.Ports?.FirstOrDefault(port => port is { Protocol: "udp", Role: "Gossip" or "Guarded" });
        var limit = tables.Limits?.FirstOrDefault(limit => limit.Role == gossip?.Role && limit.Group == "Unknown");
        if (gossip is null || limit?.OfOneSender is not (> 0 and var rate, var burst))
        {
            return null;
        }

        var delivered = (long)rate + ((burst ?? rate) / GuardTrial.Seconds) + (hasQuarantine ? NodeQuarantine.PacketsPerSecond : 0);
        var load = 2 * delivered + (limit.IsSourceSoft ? 0 : FloodMargin);
        return load <= MaxPerSecond ? ProbeCommand.Send(node, gossip.First, (int)load, GuardTrial.Seconds) : null;
    }

    public static Verdict Judge(GuardTrial trial)
    {
        if (trial.Datagrams is not { } sent)
        {
            return Verdict.Skipped(
                "not measured: the rate limit for an unknown sender on the gossip port is too high to test safely. The default is low "
                    + "enough once the agent has learned the validator's ports"
            );
        }

        if (trial.FindFault() is { } fault)
        {
            return fault;
        }

        var staked = CountLoss(trial, "Staked");
        var strangers = CountLoss(trial, "Unknown");
        var both = $"staked senders lost {staked}, and unknown senders {strangers}";
        if (strangers.Seen <= sent / 2)
        {
            return Verdict.Unknown($"not measured: the filter saw too few of the pod's datagrams; {both}", fix: GuardTrial.TryFromOutside);
        }

        if (staked.Seen < FewestStaked)
        {
            return Verdict.Unknown($"not measured: staked senders sent too little; {both}", fix: "repeat it while the validator runs");
        }

        if (staked.Share > MaxStakedLoss)
        {
            return Verdict.Fail(both, "'slipway xdp report' shows why packets of staked senders are dropped");
        }

        if (strangers.Lost < MinPodLoss * sent || strangers.Share <= staked.Share)
        {
            return Verdict.Fail($"a pod sent twice its rate limit, but {both}", GuardTrial.Status);
        }

        // The senders of packets lost in a full ring or socket are unknown, so assume that all were staked.
        return trial.LostElsewhere switch
        {
            null => Verdict.Unknown("not measured: the agent does not report the node's own losses", fix: GuardTrial.Status),
            var lost when staked.Lost + lost > MaxStakedLoss * staked.Seen => Verdict.Unknown(
                $"not measured: {both}, but the node lost {GuardTrial.Number(lost.Value)} more outside the filter",
                fix: "'slipway xdp report' shows where"
            ),
            _ => Verdict.Pass(both),
        };
    }

    /// <summary>
    /// Counts the lost and the total UDP packets of a sender group. Quarantined packets are delivered, so they do not count as lost.
    /// </summary>
    private static Loss CountLoss(GuardTrial trial, string group) =>
        new(
            trial.Count(cell => cell.Group == group && GuardTrial.IsLoss(cell) && IsUdp(cell)),
            trial.Count(cell => cell.Group == group && IsUdp(cell))
        );

    private static bool IsUdp(FilterCounter cell) => cell.Role is not ("None" or "Rpc" or "Fragment");

    private readonly record struct Loss(long Lost, long Seen)
    {
        public double Share => Seen > 0 ? Lost / (double)Seen : 0;

        public override string ToString() =>
            string.Create(CultureInfo.InvariantCulture, $"{Lost:N0} of {Seen:N0} UDP packets ({100 * Share:0.##} %)");
    }
}
