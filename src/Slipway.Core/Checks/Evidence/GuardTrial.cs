using System.Globalization;
using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Filter;
using Slipway.Core.Probes;

namespace Slipway.Core.Evidence;

/// <summary>
/// A trial of the filter on one node: in mode guard a pod there loses datagrams. Meanwhile, a pod on another node sends the
/// load of the <see cref="PriorityTrial"/>. Where that would be too much, it exceeds the strangers' limit for new RPC connections, the
/// only one that is low on every node.
/// </summary>
/// <param name="Sent">Connections that the stranger began; 0 when it sent datagrams.</param>
internal sealed record GuardTrial(FilterStatus Before, FilterStatus After, long Sent)
{
    /// <summary>Twice the default limit of unknown senders.</summary>
    private const int ConnectionsPerSecond = 6000;

    /// <summary>Long enough for the guard to arm, but no longer: each connection that passes is an event of Cilium.</summary>
    private const int KnockSeconds = 3;

    /// <summary>Of the load. The guard stays armed for 10.</summary>
    public const int Seconds = 5;

    public const string Status = "'slipway xdp status' and the agent's log show why";

    public const string TryFromOutside =
        "pods reach this node by an unguarded NIC, or with their node's address: try it from outside the cluster";

    /// <summary>The number of datagrams that the stranger sent; null when no safe load exceeds its limit.</summary>
    public long? Datagrams { get; init; }

    /// <summary>The number of datagrams that the trial itself lost on the node, to arm the guard.</summary>
    public long Overflowed { get; init; }

    /// <summary>The number of other packets that the node lost outside the filter; null when the agent does not tell.</summary>
    public long? LostElsewhere => After.Observation?.Lost?.Sum() - Before.Observation?.Lost?.Sum() - Overflowed;

    /// <summary>For a pod in the node's own network. The guard arms only for a socket on one of the validator's ports.</summary>
    public static ProbeCommand Overflow(PolicySpec policies) => ProbeCommand.Overflow(policies.Gossip.First, policies.Gossip.Last);

    /// <summary>For a pod on another node.</summary>
    public static ProbeCommand Knock(PolicySpec policies, IPAddress node) =>
        ProbeCommand.Knock(node, policies.Rpc.First, ConnectionsPerSecond, KnockSeconds);

    /// <summary>Why no pod of this cluster can be a stranger to the filter; null when one can.</summary>
    public static string? FindObstacle(DesiredState desired) =>
        desired.Spec.Nodes.Count < 2 ? "the cluster has no other node, and packets of a node's own pods do not pass its NIC"
        : PodRouting.For(desired.Spec, desired.CiliumValues).IsTunnel
            ? "with a tunnel, packets of pods arrive from their nodes' addresses, which are no strangers"
        : null;

    /// <summary>Why the guard cannot, or must not, be armed now; null when it may.</summary>
    public static string? FindObstacle(FilterStatus status) =>
        status switch
        {
            { Mode: FilterMode.Enforce, Stake.HasNode: true } => null,
            { Mode: FilterMode.Enforce } => "strangers have no limit while the stake table lacks this node",
            { Mode: not FilterMode.Guard } or { Guard: null } => "the node's filter is not in mode guard or enforce yet; run 'slipway up'",
            { Guard.Armed: true } => "the guard is armed already, and a node in a flood gets no more load",
            { Stake: not { HasNode: true } } => "the guard cannot arm while the stake table lacks this node",
            { Stake.Stale: { } stale } => $"the guard cannot arm: {stale}",
            _ => null,
        };

    /// <summary>Why this pod is no stranger to the filter; null when it is one.</summary>
    public static string? FindObstacle(ClusterSpec spec, IPAddress pod) =>
        spec
            .Network.OperatorCidrs.Concat(Layouts.AgentConfigJson.KnownNetworks(spec))
            .FirstOrDefault(range => IPNetwork.TryParse(range, out var network) && network.Contains(pod))
            is { } named
            ? $"the spec names {named} as a network of operators or known senders, so the pod {pod} is no stranger"
            : null;

    /// <summary>Whether the guard armed and dropped the stranger's excess.</summary>
    /// <param name="hasOwnLimits">The spec changes limits, so that the trial may have stayed below them.</param>
    public Verdict JudgeStranger(bool hasOwnLimits)
    {
        var (count, sent) = Datagrams is { } datagrams
            ? (datagrams, $"a pod sent {Number(datagrams)} datagrams")
            : (Sent, $"a pod began {Number(Sent)} connections");
        var seen = Count(IsLoaded);
        var dropped = Count(counter => IsLoaded(counter) && counter.Verdict is "Drop" or "Quarantine" && IsLimit(counter));

        // The datagrams follow the limits in force, and the connections do not. With a stale stake table, strangers have a larger pool.
        var mayBeWithinLimit = hasOwnLimits || Before.Stake?.Stale is not null || Sent < 0.9 * ConnectionsPerSecond * KnockSeconds;
        if (Datagrams is null && mayBeWithinLimit && dropped == 0 && seen >= count / 2)
        {
            return Verdict.Unknown(
                $"not measured: {sent}, which may be within the limit",
                fix: "'slipway xdp limits' shows the limits of rpc"
            );
        }

        if (FindFault() is { } fault)
        {
            return fault;
        }

        if (seen < count / 2)
        {
            return Verdict.Unknown($"not measured: {sent}, and the filter counted {Number(seen)} of strangers", fix: TryFromOutside);
        }

        var done = IsEnforced ? sent : $"the guard armed; {sent}";
        if (dropped > 0)
        {
            var fate = Count(counter => IsLoaded(counter) && counter.Verdict == "Drop") > 0 ? "dropped" : "quarantined";
            return Verdict.Pass($"{done}, and {Number(dropped)} of {Number(seen)} from strangers were {fate}");
        }

        return Verdict.Fail($"{done}, and none was dropped over a limit", Status);

        bool IsLoaded(FilterCounter counter) =>
            counter.Group == "Unknown" && (Datagrams is null ? counter.Role == "Rpc" : counter.Role is "Gossip" or "Guarded");
    }

    /// <summary>Says why the counters do not show a filter that drops; null when they do.</summary>
    public Verdict? FindFault() =>
        this switch
        {
            { HasRestarted: true } => Verdict.Unknown("not measured: the filter's agent restarted meanwhile", fix: "repeat it"),
            { HasArmed: false } => Verdict.Fail("the node lost datagrams under load, and the guard did not arm", Status),
            _ => null,
        };

    /// <summary>What real senders with stake lost meanwhile. No pod can play one without forging its address.</summary>
    public Verdict JudgeStakeholders()
    {
        var seen = Count(counter => counter.Group == "Staked");
        var lost = Count(counter => counter.Group == "Staked" && IsLoss(counter));
        var value = $"staked senders lost {Number(lost)} of {Number(seen)} packets in the filter meanwhile";
        return HasRestarted || !HasArmed ? Verdict.Unknown("not measured: what stakeholders lose while the guard is armed")
            : seen == 0
                ? Verdict.Unknown("not measured: no staked sender sent a packet meanwhile", fix: "repeat it while the validator runs")
            : Count(counter => counter.Group == "Staked" && IsLoss(counter) && IsLimit(counter)) > 0
                ? Verdict.Fail(value, "'slipway xdp report' shows which limit they exceed")
            : Verdict.Pass(lost == 0 ? value : $"{value}, none of them over a limit");
    }

    /// <summary>The trial floods no pool of staked senders, so their packets that would be dropped count as lost too.</summary>
    public static bool IsLoss(FilterCounter counter) => counter is { Verdict: "Drop" } or { Group: "Staked", Verdict: "WouldDrop" };

    public static string Number(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Sums the growth of these counters during the trial.</summary>
    public long Count(Func<FilterCounter, bool> which) => Sum(After, which) - Sum(Before, which);

    private bool IsEnforced => Before.Mode == FilterMode.Enforce;

    /// <summary>The load alone can arm the guard, which does not show that the agent sees packet loss.</summary>
    private bool HasArmed =>
        IsEnforced || (After.Guard?.ArmsByLoss ?? After.Guard?.Arms) > (Before.Guard?.ArmsByLoss ?? Before.Guard?.Arms);

    private bool HasRestarted =>
        After.Guard?.Arms < Before.Guard?.Arms || After.Observation?.Seconds < Before.Observation?.Seconds || Count(_ => true) < 0;

    private static bool IsLimit(FilterCounter counter) =>
        counter.Verdict == "Quarantine" || counter.Reason is "SourceLimit" or "ClassLimit";

    private static long Sum(FilterStatus status, Func<FilterCounter, bool> which) =>
        (status.Counters ?? []).Where(which).Aggregate(0L, (sum, counter) => unchecked(sum + (long)counter.Packets));
}
