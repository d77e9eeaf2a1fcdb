using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Checks before the first change that a command has found the right machine.</summary>
internal static class DepartingMachines
{
    /// <summary>
    /// Pins a wiped worker to its machine's current fingerprint, so that the run reaches no other machine. The worker is recognized by its
    /// hardware identity, or by its address alone if it has neither an identity nor a fingerprint.
    /// </summary>
    /// <returns>The node with the new fingerprint; null if its spec entry can be used unchanged.</returns>
    public static async Task<NodeSpec?> PinToBlankMachineAsync(RunContext readOnly, NodeSpec node, CancellationToken cancellationToken)
    {
        if (readOnly.Desired.Spec.GetsKeys(node))
        {
            return null;
        }

        await NodeFacts.For(readOnly).ObserveAsync([node], ObservationDepth.Full, cancellationToken);
        if (readOnly.Facts.Nodes[node.Name].Machine is not { Mode: NodeMode.Maintenance } machine)
        {
            return null;
        }

        LocalFacts.For(readOnly).Observe();
        await KubernetesFacts.For(readOnly).ObserveAsync(cancellationToken);
        if (NodeCondition.Decide(readOnly.Desired, node, readOnly.Facts.Snapshot()).State != NodeState.Wiped)
        {
            return null;
        }

        // Replace the spec's fingerprint only if a hardware identity confirms the machine. With neither a fingerprint nor an identity,
        // trust the responding machine and pin it, so that the run cannot reach another machine later.
        var hasIdentity = !node.Identity.IsEmpty || NodeCondition.FindFormerUuid(node, readOnly.Facts.Cluster) is not null;
        if (!hasIdentity && node.MaintenanceFingerprint is not null)
        {
            return null;
        }

        var isPinnedAlready = node.MaintenanceFingerprint == machine.Fingerprint;
        return isPinnedAlready ? null : node with { MaintenanceFingerprint = machine.Fingerprint };
    }

    /// <summary>
    /// Returns the node with its address replaced by its maintenanceAddress if it still runs there. Otherwise returns the node unchanged.
    /// </summary>
    public static async Task<NodeSpec> LocateAsync(RunContext readOnly, NodeSpec node, CancellationToken cancellationToken)
    {
        if (node.MaintenanceAddress is not { } lease)
        {
            return node;
        }

        var fleet = readOnly.Ports.Fleet;
        var atAddress = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (!atAddress.IsSilent)
        {
            return node;
        }

        var atLease = node with { Address = lease, MaintenanceAddress = null };
        var seen = await fleet.Node(atLease).ObserveAsync(ObservationDepth.Full, cancellationToken);
        return seen.Mode == NodeMode.Configured && seen.Hostname == node.Name ? atLease : node;
    }

    /// <summary>
    /// Detects problems that the run would otherwise find only after a timeout or after its first change: a dead, moved or unrecognized
    /// machine, or a blank machine with an unconfirmed fingerprint.
    /// </summary>
    /// <param name="planned">The context from whose facts the plan was made.</param>
    /// <param name="spec">The spec that still contains all leaving nodes.</param>
    /// <param name="planRefusal">The refusal that planning has already found, if any.</param>
    public static SlipwayException? FindRefusal(
        RunContext planned,
        ClusterSpec spec,
        IReadOnlyList<Departure> departures,
        ChangeRefusal? planRefusal
    )
    {
        var observed = planned.Facts.Snapshot();
        var live = departures
            .Where(departure => !departure.IsDead && !new DepartureState(departure, observed).IsPoweredOff)
            .Where(departure => spec.Nodes.Any(known => known.Name == departure.Node.Name))
            .ToList();
        var conditions = NodeCondition.DecideAll(spec, live.Select(departure => departure.Node), observed);
        if (conditions.FirstOrDefault(condition => IsAbsent(condition, planned.Facts.Cluster)) is { } absent)
        {
            var reason = absent.IsSilent && planRefusal is null ? FailureReason.Unreachable : FailureReason.Unsafe;
            return new SlipwayException(reason, absent.Problem!)
            {
                Node = absent.Node.Name,
                Expected = $"the machine of {absent.Node.Name} at {absent.Node.Address}",
                Found = NodeDescription.Brief(planned.Facts.Nodes[absent.Node.Name].Machine),
                Step = absent.Advice!.Step?.After("nothing was changed"),
            };
        }

        if (planRefusal is not null)
        {
            return LeavingRun.Refuse(planRefusal);
        }

        var returning = live.Where(departure => departure.Returns).Select(departure => departure.Node);
        return FingerprintGate.For(planned).FindRefusal([.. returning]);
    }

    private static bool IsAbsent(NodeCondition condition, ClusterObservation cluster) =>
        condition.State switch
        {
            NodeState.Dead or NodeState.Moved or NodeState.Stranger => true,

            // Without a quorum, a wiped control plane can return only through an etcd restore.
            NodeState.Wiped => condition.Node.Role == NodeRole.ControlPlane && !cluster.HasEtcdMembers,
            _ => false,
        };
}
