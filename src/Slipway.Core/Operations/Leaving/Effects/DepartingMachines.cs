using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Decides before the first change whether a command has the machine that it is meant for.</summary>
internal static class DepartingMachines
{
    /// <summary>
    /// Returns a wiped worker with the fingerprint that its machine has now, so that the run reaches no other. Such a worker is known by
    /// its marks. Any other node is returned as it is.
    /// </summary>
    public static async Task<NodeSpec> RecogniseAsync(RunContext readOnly, NodeSpec node, CancellationToken cancellationToken)
    {
        if (node.Role == NodeRole.ControlPlane)
        {
            return node;
        }

        await NodeFacts.For(readOnly).ObserveAsync([node], ObservationDepth.Full, cancellationToken);
        if (readOnly.Facts.Nodes[node.Name].Machine is not { Mode: NodeMode.Maintenance } machine)
        {
            return node;
        }

        LocalFacts.For(readOnly).Observe();
        await KubernetesFacts.For(readOnly).ObserveAsync(cancellationToken);
        var hasMarks = !node.Identity.IsEmpty || NodeCondition.FindFormerUuid(node, readOnly.Facts.Cluster) is not null;
        var isWiped = NodeCondition.Decide(readOnly.Desired, node, readOnly.Facts.Snapshot()).State == NodeState.Wiped;
        return isWiped && (hasMarks || node.MaintenanceFingerprint is null)
            ? node with
            {
                MaintenanceFingerprint = machine.Fingerprint,
            }
            : node;
    }

    /// <summary>Returns the node with its maintenanceAddress as address if it still runs there, and otherwise unchanged.</summary>
    public static async Task<NodeSpec> LocateAsync(RunContext readOnly, NodeSpec node, CancellationToken cancellationToken)
    {
        var fleet = readOnly.Ports.Fleet;
        if (
            node.MaintenanceAddress is not { } lease
            || !(await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken)).IsSilent
        )
        {
            return node;
        }

        var atLease = node with { Address = lease, MaintenanceAddress = null };
        var seen = await fleet.Node(atLease).ObserveAsync(ObservationDepth.Full, cancellationToken);
        return seen.Mode == NodeMode.Configured && seen.Hostname == node.Name ? atLease : node;
    }

    /// <summary>
    /// Refuses at once what the run would only find by waiting, or after its first change: a machine that is dead or elsewhere, and a blank
    /// one that may not be installed.
    /// </summary>
    /// <param name="planned">The context whose facts made the plan.</param>
    /// <param name="spec">With all nodes that leave.</param>
    /// <param name="ofPlan">The plan's own refusal, if it has one.</param>
    public static SlipwayException? FindRefusal(
        RunContext planned,
        ClusterSpec spec,
        IReadOnlyList<Departure> departures,
        ChangeRefusal? ofPlan
    )
    {
        var needed = departures.Where(one => !one.IsDead && spec.Nodes.Any(known => known.Name == one.Node.Name)).ToList();
        var absent = NodeCondition
            .DecideAll(spec, needed.Select(one => one.Node), planned.Facts.Snapshot())
            .FirstOrDefault(condition =>
                condition.State is NodeState.Dead or NodeState.Moved or NodeState.Stranger || HasTakenQuorum(condition)
            );
        if (absent is not null)
        {
            return new SlipwayException(
                absent.IsSilent && ofPlan is null ? FailureReason.Unreachable : FailureReason.Unsafe,
                absent.Problem!
            )
            {
                Node = absent.Node.Name,
                Expected = $"the machine of {absent.Node.Name} at {absent.Node.Address}",
                Found = NodeDescription.Brief(planned.Facts.Nodes[absent.Node.Name].Machine),
                Step = absent.Advice!.Step?.After("nothing was changed"),
            };
        }

        return ofPlan is null
            ? FingerprintGate.For(planned).FindRefusal([.. needed.Where(one => one.Returns).Select(one => one.Node)])
            : LeavingRun.Refuse(ofPlan);

        bool HasTakenQuorum(NodeCondition condition) =>
            condition is { State: NodeState.Wiped, Node.Role: NodeRole.ControlPlane } && planned.Facts.Cluster.Etcd is not { Count: > 0 };
    }
}
