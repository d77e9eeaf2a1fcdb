using System.Globalization;
using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Filter;
using Slipway.Core.Probes;

namespace Slipway.Core.Evidence;

/// <summary>
/// The result of a load test of one node's XDP filter. A pod on another node sends the UDP load that <see cref="PriorityTrial"/> plans. If
/// that load would be unsafe, the pod instead exceeds the rate limit on RPC connections from unknown senders, the only limit that is low on
/// every node. In guard mode, rate limits apply only after packet loss has activated ("armed") them, so a second pod causes such loss on
/// the node.
/// </summary>
/// <param name="Sent">Connections that the test pod opened; 0 when it sent datagrams.</param>
internal sealed record GuardTrial(FilterStatus Before, FilterStatus After, long Sent)
{
    /// <summary>The rate at which the test pod opens RPC connections: twice the default rate limit for unknown senders.</summary>
    private const int ConnectionsPerSecond = 6000;

    /// <summary>
    /// How long the test pod opens RPC connections: just long enough for guard mode to activate the rate limits. It is kept short because
    /// each connection that passes the filter causes a Cilium event.
    /// </summary>
    private const int KnockSeconds = 3;

    /// <summary>
    /// The duration of the UDP load. It is shorter than the time for which guard mode keeps the rate limits active.
    /// </summary>
    public const int Seconds = 5;

    public const string Status = "'slipway xdp status' and the agent's log show why";

    public const string TryFromOutside =
        "pods reach this node by an unguarded NIC, or with their node's address: try it from outside the cluster";

    /// <summary>The number of datagrams that the test pod sent; null if no safe load exceeds the rate limit.</summary>
    public long? Datagrams { get; init; }

    /// <summary>The number of datagrams that the test deliberately lost on the node, to make guard mode activate the rate limits.</summary>
    public long Overflowed { get; init; }

    /// <summary>The number of other packets that the node lost outside the filter; null if the agent does not report it.</summary>
    public long? LostElsewhere => After.Observation?.Lost?.Sum() - Before.Observation?.Lost?.Sum() - Overflowed;

    /// <summary>
    /// Returns the command with which a host-network pod overflows a socket's receive buffer. It uses a gossip port, because guard mode
    /// reacts only to packet loss on the validator's ports.
    /// </summary>
    public static ProbeCommand Overflow(PolicySpec policies) => ProbeCommand.Overflow(policies.Gossip.First, policies.Gossip.Last);

    /// <summary>Returns the command that opens RPC connections from a pod on another node.</summary>
    public static ProbeCommand Knock(PolicySpec policies, IPAddress node) =>
        ProbeCommand.Knock(node, policies.Rpc.First, ConnectionsPerSecond, KnockSeconds);

    /// <summary>Returns why no pod in this cluster can act as an unknown sender, or null.</summary>
    public static string? FindObstacle(DesiredState desired) =>
        desired.Spec.Nodes.Count < 2 ? "the cluster has no other node, and packets of a node's own pods do not pass its NIC"
        : PodRouting.For(desired.Spec, desired.CiliumValues).IsTunnel
            ? "with a tunnel, pod traffic arrives from node addresses, which the filter does not treat as unknown senders"
        : null;

    /// <summary>Returns why the test cannot or must not trigger guard mode's rate limits now; null if it may.</summary>
    public static string? FindObstacle(FilterStatus status) =>
        status.DecideProtection() switch
        {
            { DropsFloods: false } protection => $"the node's filter is {protection}; 'slipway xdp status' names the next step",
            _ when status.Guard is { Armed: true } => "the guard is armed already, and a node in a flood gets no more load",
            _ => null,
        };

    /// <summary>Returns why the filter does not treat this pod as an unknown sender, or null.</summary>
    public static string? FindObstacle(ClusterSpec spec, IPAddress pod)
    {
        var known = spec.Network.OperatorCidrs.Concat(Layouts.AgentConfigJson.KnownNetworks(spec));
        var match = known.FirstOrDefault(range => IPNetwork.TryParse(range, out var network) && network.Contains(pod));
        return match is null
            ? null
            : $"the spec lists {match} as a network of operators or known senders, so the pod {pod} is not an unknown sender";
    }

    /// <summary>Checks that the filter activated its rate limits and dropped the test pod's excess packets.</summary>
    /// <param name="hasOwnLimits">True if the spec overrides the rate limits, so that the test may have stayed below them.</param>
    public Verdict JudgeStranger(bool hasOwnLimits)
    {
        var (count, sent) = Datagrams is { } datagrams
            ? (datagrams, $"a pod sent {Number(datagrams)} datagrams")
            : (Sent, $"a pod began {Number(Sent)} connections");
        var seen = Count(IsTestTraffic);
        var dropped = Count(counter => IsTestTraffic(counter) && counter.Verdict is "Drop" or "Quarantine" && IsLimit(counter));

        // The connection test uses a fixed rate, which may be below a raised limit. The spec can raise the RPC limit, and agents before
        // 0.7.0 raise it when the stake table is stale.
        var hasRaisedLimit = hasOwnLimits || Before is { LimitsWithoutStake: false, Stake.Stale: not null };
        var mayBeWithinLimit = hasRaisedLimit || Sent < 0.9 * ConnectionsPerSecond * KnockSeconds;
        if (Datagrams is null && mayBeWithinLimit && dropped == 0 && seen >= count / 2)
        {
            return Verdict.Unknown(
                $"not measured: {sent}, which may be within the rate limit",
                fix: "'slipway xdp limits' shows the rate limits for rpc"
            );
        }

        if (FindFault() is { } fault)
        {
            return fault;
        }

        if (seen < count / 2)
        {
            return Verdict.Unknown(
                $"not measured: {sent}, and the filter counted {Number(seen)} from unknown senders",
                fix: TryFromOutside
            );
        }

        var done = IsEnforced ? sent : $"the guard armed; {sent}";
        if (dropped > 0)
        {
            var fate = Count(counter => IsTestTraffic(counter) && counter.Verdict == "Drop") > 0 ? "dropped" : "quarantined";
            return Verdict.Pass($"{done}, and {Number(dropped)} of {Number(seen)} from unknown senders were {fate}");
        }

        return Verdict.Fail($"{done}, and none was dropped over a rate limit", Status);

        bool IsTestTraffic(FilterCounter counter) =>
            counter.Group == "Unknown" && (Datagrams is null ? counter.Role == "Rpc" : counter.Role is "Gossip" or "Guarded");
    }

    /// <summary>
    /// Returns an unknown verdict if the agent restarted during the test, or a failure if the rate limits were not activated; otherwise
    /// null.
    /// </summary>
    public Verdict? FindFault() =>
        this switch
        {
            { HasRestarted: true } => Verdict.Unknown("not measured: the filter's agent restarted meanwhile", fix: "repeat it"),
            { HasArmed: false } => Verdict.Fail("the node lost datagrams under load, and the guard did not arm", Status),
            _ => null,
        };

    /// <summary>
    /// Checks the packet loss of real staked senders. A test pod could act as a staked sender only by spoofing its address.
    /// </summary>
    public Verdict JudgeStakeholders()
    {
        var seen = Count(counter => counter.Group == "Staked");
        var lost = Count(counter => counter.Group == "Staked" && IsLoss(counter));
        var value = $"staked senders lost {Number(lost)} of {Number(seen)} packets in the filter meanwhile";
        if (HasRestarted || !HasArmed)
        {
            return Verdict.Unknown("not measured: the packet loss of staked senders while the guard is armed");
        }

        if (seen == 0)
        {
            return Verdict.Unknown("not measured: no staked sender sent a packet meanwhile", fix: "repeat it while the validator runs");
        }

        var rateLimited = Count(counter => counter.Group == "Staked" && IsLoss(counter) && IsLimit(counter));
        if (rateLimited > 0)
        {
            return Verdict.Fail(value, "'slipway xdp report' shows which rate limit they exceed");
        }

        return Verdict.Pass(lost == 0 ? value : $"{value}, none of them over a rate limit");
    }

    /// <summary>
    /// True if the counter counts dropped packets. For staked senders, "would drop" counts too, because the test alone does not exhaust
    /// their shared rate limit.
    /// </summary>
    public static bool IsLoss(FilterCounter counter) => counter is { Verdict: "Drop" } or { Group: "Staked", Verdict: "WouldDrop" };

    public static string Number(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Sums the increase of the matching counters during the test.</summary>
    public long Count(Func<FilterCounter, bool> which) => Sum(After, which) - Sum(Before, which);

    private bool IsEnforced => Before.Mode == FilterMode.Enforce;

    /// <summary>
    /// True if the filter is in enforce mode, or if packet loss activated the rate limits in guard mode. Activation by load alone does not
    /// count, because it does not show that the agent detects packet loss.
    /// </summary>
    private bool HasArmed =>
        IsEnforced || (After.Guard?.ArmsByLoss ?? After.Guard?.Arms) > (Before.Guard?.ArmsByLoss ?? Before.Guard?.Arms);

    private bool HasRestarted =>
        After.Guard?.Arms < Before.Guard?.Arms || After.Observation?.Seconds < Before.Observation?.Seconds || Count(_ => true) < 0;

    private static bool IsLimit(FilterCounter counter) =>
        counter.Verdict == "Quarantine" || counter.Reason is "SourceLimit" or "ClassLimit";

    private static long Sum(FilterStatus status, Func<FilterCounter, bool> which) =>
        (status.Counters ?? []).Where(which).Aggregate(0L, (sum, counter) => unchecked(sum + (long)counter.Packets));
}
