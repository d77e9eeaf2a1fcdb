using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Validators;

namespace Slipway.Core.Leaving;

/// <summary>
/// Plans the remaining steps to take a node out of its cluster. Each step is planned from the observed state, so an interrupted run can be
/// repeated.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DeparturePlanner
{
    public const string DrainId = PhaseIds.Drain;
    public const string EtcdId = "leave-etcd";
    public const string ResetId = PhaseIds.Reset;
    public const string ValidatorId = "delete-validator";
    public const string DeleteId = "delete-node";

    /// <summary>All steps in order, each with the ID of its phase.</summary>
    public static IReadOnlyList<(string Id, Func<Departure, ObservedState, IReadOnlyList<PlannedAction>> Plan)> Steps { get; } =
    [(DrainId, Drain), (EtcdId, LeaveEtcd), (ResetId, Reset), (ValidatorId, DeleteValidators), (DeleteId, DeleteNode)];

    /// <summary>The smallest etcd cluster that keeps its quorum when one member fails.</summary>
    private const int MinFaultTolerantMembers = 3;

    public static IReadOnlyList<PlannedAction> Drain(Departure departure, ObservedState observed)
    {
        var state = new DepartureState(departure, observed);
        return state.NeedsDrain ? [CreateAction(departure, ActionKind.Execute, "cordon the node and evict its pods")] : [];
    }

    public static IReadOnlyList<PlannedAction> LeaveEtcd(Departure departure, ObservedState observed)
    {
        var state = new DepartureState(departure, observed);
        if (state.EtcdMember is not { } member)
        {
            return [];
        }

        var remaining = observed.Cluster.Etcd!.Count - 1;
        var summary = string.Create(CultureInfo.InvariantCulture, $"remove its member {member.Id} from etcd, which then has {remaining}");
        var machine = PlannedMachine.From(state.Machine) ?? new(null, null, null, null, null);
        var staysFaultTolerant = remaining >= MinFaultTolerantMembers;
        var removal = CreateAction(departure, ActionKind.Delete, summary) with
        {
            Consequences = staysFaultTolerant ? [] : ["no control plane may fail afterwards: etcd would lose its quorum"],
            Machine = machine with { EtcdMemberId = member.Id },
        };
        return [removal];
    }

    public static IReadOnlyList<PlannedAction> Reset(Departure departure, ObservedState observed)
    {
        var state = new DepartureState(departure, observed);
        if (!state.NeedsWipe)
        {
            return [];
        }

        var machine = state.Machine;
        string[] skippedDrain = departure.SkipsDrain ? ["its pods are not evicted first: they end with the machine"] : [];
        var wipe = CreateAction(
            departure,
            ActionKind.Execute,
            $"wipe the machine's config and data, and {(departure.PowersOff ? "power it off" : "reboot it into maintenance mode")}"
        ) with
        {
            Cost = ActionCost.Reboot,
            Consequences =
            [
                .. skippedDrain,
                .. WipedNetwork.Consequences(state),
                .. departure.PowersOff ? [] : DefaultBootEntry.DescribeReboot(machine, observed.Local),
            ],
            Disks = machine is null ? null : PlannedDisk.Find(departure.Node, machine),
            Loss = machine is { Disks.Count: > 0 }
                ? null
                : "its machine config, and the data of its pods and etcd; its disks were not seen",
            Machine = PlannedMachine.From(machine),
        };
        return [wipe];
    }

    /// <summary>
    /// Plans the deletion of a removed node's validators. Otherwise they would start on the next node with this name and could double-vote.
    /// This step precedes the deletion of the Node object, because an interrupted command needs that object to resume.
    /// </summary>
    public static IReadOnlyList<PlannedAction> DeleteValidators(Departure departure, ObservedState observed)
    {
        if (!departure.IsRemoved || departure.Validators is null)
        {
            return [];
        }

        return [.. departure.Validators.Select(validator => DeleteValidator(departure, validator))];
    }

    public static IReadOnlyList<PlannedAction> DeleteNode(Departure departure, ObservedState observed)
    {
        var node = new DepartureState(departure, observed).NodeToDelete;
        return node is null ? [] : [CreateAction(departure, ActionKind.Delete, $"delete the node {node.Name} from Kubernetes")];
    }

    /// <inheritdoc cref="DepartureState.EtcdMember"/>
    public static EtcdMember? FindMember(Departure departure, ObservedState observed) => new DepartureState(departure, observed).EtcdMember;

    /// <inheritdoc cref="DepartureState.RegisteredNode"/>
    public static KubernetesNode? FindNode(Departure departure, ObservedState observed) =>
        new DepartureState(departure, observed).RegisteredNode;

    /// <inheritdoc cref="DepartureState.MustBeOff"/>
    public static bool MustBeOff(Departure departure, ObservedState observed) => new DepartureState(departure, observed).MustBeOff;

    /// <summary>True if the machine is in maintenance mode, regardless of its fingerprint.</summary>
    public static bool IsBlank(NodeObservation? seen) => seen is { IsBlank: true };

    private static PlannedAction DeleteValidator(Departure departure, DeployedValidator validator) =>
        CreateAction(departure, ActionKind.Delete, $"delete its validator: {validator.StatefulSet}") with
        {
            Consequences = ["the Secret with its identity is kept"],
        };

    private static PlannedAction CreateAction(Departure departure, ActionKind kind, string summary) =>
        PlannedAction.For(kind, departure.Node.Name, summary);
}
