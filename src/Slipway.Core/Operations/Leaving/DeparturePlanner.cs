using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Guard;

namespace Slipway.Core.Leaving;

/// <summary>
/// Plans the remaining steps to remove a node from its cluster. Each step is planned from what is seen, so any of them can be repeated.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DeparturePlanner
{
    public const string DrainId = PhaseIds.Drain;
    public const string EtcdId = "leave-etcd";
    public const string ResetId = PhaseIds.Reset;
    public const string ValidatorId = "delete-validator";
    public const string DeleteId = "delete-node";

    /// <summary>Every step in its order, by the id of its phase.</summary>
    public static IReadOnlyList<(string Id, Func<Departure, ObservedState, IReadOnlyList<PlannedAction>> Plan)> Steps { get; } =
    [(DrainId, Drain), (EtcdId, LeaveEtcd), (ResetId, Reset), (ValidatorId, DeleteValidators), (DeleteId, DeleteNode)];

    /// <summary>Members of etcd that go on when one of them fails.</summary>
    private const int MinToLoseOne = 3;

    public static IReadOnlyList<PlannedAction> Drain(Departure departure, ObservedState observed) =>
        HasPods(departure, observed) && !departure.SkipsDrain
            ? [Act(departure, ActionKind.Execute, "cordon the node and evict its pods")]
            : [];

    public static IReadOnlyList<PlannedAction> LeaveEtcd(Departure departure, ObservedState observed)
    {
        if (FindMember(departure, observed) is not { } member)
        {
            return [];
        }

        var left = observed.Cluster.Etcd!.Count - 1;
        return
        [
            Act(
                departure,
                ActionKind.Delete,
                string.Create(CultureInfo.InvariantCulture, $"remove its member {member.Id} from etcd, which then has {left}")
            ) with
            {
                Consequences = left < MinToLoseOne ? ["no control plane may fail afterwards: etcd would lose its quorum"] : [],
                Machine = (
                    PlannedMachine.From(observed.Nodes.GetValueOrDefault(departure.Node.Name)) ?? new(null, null, null, null, null)
                ) with
                {
                    EtcdMemberId = member.Id,
                },
            },
        ];
    }

    public static IReadOnlyList<PlannedAction> Reset(Departure departure, ObservedState observed) =>
        Runs(departure, observed)
            ?
            [
                Act(departure, ActionKind.Execute, "wipe the machine's config and data, and reboot it into maintenance mode") with
                {
                    Cost = ActionCost.Reboot,
                    Consequences =
                    [
                        .. departure.SkipsDrain ? ["its pods are not evicted first: they end with the machine"] : (string[])[],
                        .. WipedNetwork.Consequences(departure, observed),
                    ],
                    Disks = observed.Nodes.GetValueOrDefault(departure.Node.Name) is { } seen
                        ? PlannedDisk.Find(departure.Node, seen)
                        : null,
                    Loss = observed.Nodes.GetValueOrDefault(departure.Node.Name) is { Disks.Count: > 0 }
                        ? null
                        : "its machine config, and the data of its pods and etcd; its disks were not seen",
                    Machine = PlannedMachine.From(observed.Nodes.GetValueOrDefault(departure.Node.Name)),
                },
            ]
            : [];

    /// <summary>
    /// A validator that stayed would start on the next node of this name, and vote beside the one that has its identity by then. It goes
    /// before the Node, by which an interrupted command finds its work again.
    /// </summary>
    public static IReadOnlyList<PlannedAction> DeleteValidators(Departure departure, ObservedState observed) =>
        departure is { IsRemoved: true, Validators: { } validators }
            ?
            [
                .. validators.Select(validator =>
                    Act(
                        departure,
                        ActionKind.Delete,
                        $"delete its validator: {validator.StatefulSet}{(validator.Secret is { } secret ? $" and {secret}" : "")}"
                    ) with
                    {
                        Consequences =
                        [
                            validator.Secret is null
                                ? "the Secret with its identity is kept: others may use it"
                                : "the Secret holds the validator's identity, which is lost unless you have a copy of identity.json",
                        ],
                        Loss = validator.Secret is { } keys ? $"{keys}, with the validator's identity" : null,
                    }
                ),
            ]
            : [];

    public static IReadOnlyList<PlannedAction> DeleteNode(Departure departure, ObservedState observed) =>
        FindNode(departure, observed) is { } node && !KeepsNode(departure, observed)
            ? [Act(departure, ActionKind.Delete, $"delete the node {node.Name} from Kubernetes")]
            : [];

    /// <summary>The member of etcd that has to go; null when there is none, or when it is that of the machine's new life.</summary>
    /// <remarks>An address alone does not tell: another control plane may have it by now.</remarks>
    public static EtcdMember? FindMember(Departure departure, ObservedState observed)
    {
        var members = IsBack(departure, observed) ? [] : observed.Cluster.Etcd ?? [];
        var own = HasLostAddress(departure, observed) ? null : observed.Nodes.GetValueOrDefault(departure.Node.Name)?.EtcdMemberId;
        return members.FirstOrDefault(member => member.Hostname == departure.Node.Name)
            ?? members.FirstOrDefault(member =>
                member.IsOn(departure.Node) && (member.Id == own || (member.Hostname.Length == 0 && !HasLostAddress(departure, observed)))
            );
    }

    /// <summary>The node as Kubernetes knows it; null as with <see cref="FindMember"/>.</summary>
    public static KubernetesNode? FindNode(Departure departure, ObservedState observed) =>
        IsBack(departure, observed)
            ? null
            : observed.Cluster.Nodes?.FirstOrDefault(node => node.Name == departure.Node.Name)
                ?? (Runs(departure, observed) ? observed.Cluster.NodeFor(departure.Node) : null);

    /// <summary>
    /// Whether an operator must have switched the old machine off. Silence proves nothing, and a second validator of the same identity
    /// would vote beside the first.
    /// </summary>
    public static bool MustBeOff(Departure departure, ObservedState observed) =>
        departure.IsDead && NameRules.MayVote(departure.Node, observed) && !IsBack(departure, observed);

    /// <summary>In maintenance mode, whatever its fingerprint is.</summary>
    public static bool IsBlank(NodeObservation? seen) => seen is { IsBlank: true };

    internal static bool HasForeignCordon(Departure departure, ObservedState observed) =>
        FindNode(departure, observed) is { HasForeignCordon: true };

    /// <summary>
    /// A machine that returns at once keeps its Node, with labels, taints and cordon. Set again afterwards, they would come too late for
    /// the pods that start with the node, and never after a kill.
    /// </summary>
    internal static bool KeepsNode(Departure departure, ObservedState observed) =>
        departure is { Returns: true, IsDead: false }
        && FindNode(departure, observed) is { } node
        && (node.HasForeignCordon || CanReturnTo(node, departure.Node, observed.Nodes.GetValueOrDefault(departure.Node.Name)));

    /// <summary>
    /// A worker could not take a control plane's label off its Node. A Node with another UUID would keep the blank machine from its name,
    /// and a kubelet that cannot read the board's UUID reports another.
    /// </summary>
    private static bool CanReturnTo(KubernetesNode registered, NodeSpec node, NodeObservation? seen) =>
        registered.Name == node.Name
        && !(registered.IsControlPlane && node.Role == NodeRole.Worker)
        && NameRules.HasSameUuid(registered, node, seen?.Machine) != false;

    /// <summary>Whether a machine runs that Kubernetes may have given pods.</summary>
    /// <remarks>A stale member's kubelet may report to the previous cluster, so it would never confirm an eviction.</remarks>
    internal static bool HasPods(Departure departure, ObservedState observed) =>
        Runs(departure, observed)
        && FindNode(departure, observed) is not null
        && !observed.Cluster.StaleMembers.Contains(departure.Node.Name);

    /// <summary>Whether there is a machine to be drained and wiped. One that is silent may be there.</summary>
    internal static bool Runs(Departure departure, ObservedState observed) =>
        !departure.IsDead
        && !IsBack(departure, observed)
        && !HasLostAddress(departure, observed)
        && !IsBlank(observed.Nodes.GetValueOrDefault(departure.Node.Name));

    /// <summary>Another node answers at the address. It is left alone, and the one that leaves counts as dead.</summary>
    internal static bool HasLostAddress(Departure departure, ObservedState observed) =>
        DataLossRules.IsCalledOtherwise(departure.Node, observed.Nodes.GetValueOrDefault(departure.Node.Name));

    /// <summary>An earlier run got so far that the blank machine was configured: it must not be wiped again.</summary>
    internal static bool IsBack(Departure departure, ObservedState observed) =>
        departure.Returns
        && observed.Nodes.GetValueOrDefault(departure.Node.Name) is { Mode: NodeMode.Configured }
        && (departure.IsDead || observed.Local.Wiped.Contains(departure.Node.Name));

    private static PlannedAction Act(Departure departure, ActionKind kind, string summary) =>
        PlannedAction.For(kind, departure.Node.Name, summary);
}
