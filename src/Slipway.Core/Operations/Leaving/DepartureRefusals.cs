using System.ComponentModel;
using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving;

/// <summary>Departures that the cluster would not survive, or that would hit another machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DepartureRefusals
{
    /// <param name="spec">With all nodes that leave.</param>
    /// <param name="wanted">Without the nodes that leave the cluster for good.</param>
    public static ChangeRefusal? Find(Departure departure, ClusterSpec spec, ClusterSpec wanted, ObservedState observed)
    {
        var node = departure.Node;
        var seen = observed.Nodes.GetValueOrDefault(node.Name);
        // A Node that no spec names may be all that is left of it, while another machine has its address.
        var isLeftover = DeparturePlanner.HasLostAddress(departure, observed) && spec.Nodes.All(known => known.Name != node.Name);
        var isDead = departure.IsDead || isLeftover;
        var ignoresMachine = isLeftover || HasBlankMachineInItsPlace(departure, observed);
        return (ignoresMachine ? null : DataLossRules.FindOtherMachine(spec, node, seen))
            ?? FindEtcdConflict(node, spec, observed)
            ?? (departure.IsDead && EtcdBootstrap.IsYetToCome(spec, observed) ? BeforeBootstrap(node, spec, observed) : null)
            ?? (departure is { IsDead: true, Returns: false } && !isLeftover && seen is { Mode: NodeMode.Configured } ? Alive(node) : null)
            ?? (isDead && DeparturePlanner.FindNode(departure, observed) is { Ready: true } ? Ready(node) : null)
            ?? (!isDead && DeparturePlanner.IsBlank(seen) ? NameRules.FindHolder(node, observed) : null)
            ?? (departure.Returns && DeparturePlanner.Reset(departure, observed).Count > 0 ? OtherDisk(node, seen) : null)
            ?? (DeparturePlanner.Runs(departure, observed) && seen?.Endpoint is { } endpoint ? Forwarded(node, endpoint) : null)
            ?? (Destroys(departure, observed) ? DataLossRules.FindUnknownMembers(spec, node, observed) : null)
            ?? (node.Role == NodeRole.Worker && (Destroys(departure, observed) || NeedsApi()) ? Unlisted(node, observed) : null)
            ?? (node.Role == NodeRole.ControlPlane ? ControlPlane(departure with { IsDead = isDead }, spec, wanted, observed) : null)
            ?? (departure is { IsDead: true, Returns: true } ? OthersAway(departure, wanted, observed) : null);

        // Without etcd, the run would wait in vain for Kubernetes to forget the node.
        bool NeedsApi() => departure.IsRemoved && observed.Cluster.Nodes is null;
    }

    /// <summary>Asked right before the wipe, when the node must have left etcd: wiping a member destroys its data.</summary>
    /// <inheritdoc cref="Find"/>
    public static ChangeRefusal? FindBeforeWipe(Departure departure, ClusterSpec spec, ClusterSpec wanted, ObservedState observed) =>
        Find(departure, spec, wanted, observed)
        ?? (
            DeparturePlanner.FindMember(departure, observed) is { } member
                ? new ChangeRefusal(
                    [departure.Node.Name],
                    "it is still a member of etcd, so it is not wiped",
                    "etcd without this member",
                    $"member {member.Id}",
                    NextStep.Retry("run the same command again")
                )
                : null
        );

    /// <summary>Removing a dead node sends nothing to a blank machine at its address. Kubernetes must have lost the node.</summary>
    private static bool HasBlankMachineInItsPlace(Departure departure, ObservedState observed) =>
        departure is { IsDead: true, Returns: false }
        && DeparturePlanner.IsBlank(observed.Nodes.GetValueOrDefault(departure.Node.Name))
        && observed.Cluster.Nodes is not null
        && DeparturePlanner.FindNode(departure, observed) is null or { IsLost: true };

    private static bool Destroys(Departure departure, ObservedState observed) =>
        DeparturePlanner.Runs(departure, observed) || DeparturePlanner.FindMember(departure, observed) is not null;

    /// <summary>While there are two etcd clusters, or old members have undone a restore, only stale members may leave.</summary>
    private static ChangeRefusal? FindEtcdConflict(NodeSpec node, ClusterSpec spec, ObservedState observed)
    {
        var conflict = EtcdProblems.FindSplit(spec, observed) ?? EtcdProblems.FindUndoneRestore(spec, observed);
        return conflict is null || observed.Cluster.StaleMembers.Contains(node.Name)
            ? null
            : new([node.Name], conflict.Cause, "one etcd cluster with the current data", "members of an older cluster", conflict.Step);
    }

    private static ChangeRefusal? Unlisted(NodeSpec node, ObservedState observed) =>
        observed.Cluster.Etcd is { Count: > 0 }
            ? null
            : new ChangeRefusal(
                [node.Name],
                "no control plane lists the members of etcd, so it is unknown whether the cluster can do without this node",
                "etcd with a quorum",
                observed.Cluster.Gaps.Etcd ?? "no members",
                new NextStep("first bring back etcd: see how with", AdvisedCommand.Status)
            );

    private static ChangeRefusal BeforeBootstrap(NodeSpec node, ClusterSpec spec, ObservedState observed) =>
        new(
            [node.Name],
            "etcd has not been bootstrapped, so there is no cluster that it could leave",
            "a cluster that runs",
            "a first 'slipway up' that has not finished",
            new NodeFixes(spec, node, observed).WayOut.Append(
                node.Role == NodeRole.Worker ? $"; without another machine, delete {node.Name} in the spec and run 'slipway up'" : ""
            )
        );

    private static ChangeRefusal Forwarded(NodeSpec node, string endpoint) =>
        new(
            [node.Name],
            "it would be out of reach after the wipe: endpoints do not forward to a machine in maintenance mode",
            $"a direct connection to {node.Address}",
            $"an answer through the endpoint {endpoint}",
            "run the command where the node is reachable, or through a bastion with HTTPS_PROXY"
        );

    private static ChangeRefusal Alive(NodeSpec node) =>
        new(
            [node.Name],
            $"it answers at {node.Address}, so it is not dead",
            "no answer",
            "a running node",
            new NextStep($"this machine is {node.Name} and runs: check it with", AdvisedCommand.Status).Append(
                ". Only if it shall be drained and wiped, run the command without --dead"
            )
        );

    /// <summary>Its Talos API may be cut off from here, while its pods run.</summary>
    private static ChangeRefusal Ready(NodeSpec node) =>
        new(
            [node.Name],
            "Kubernetes says that the node is Ready, so its machine runs and so do its pods",
            "a node that is NotReady",
            "Ready",
            NextStep.Do(
                new ManualStep.Wait(),
                $"Kubernetes notices a dead machine after a minute. If {node.Name} stays Ready, find its machine with 'kubectl get node "
                    + $"{node.Name} -o wide', switch that one off, and run the same command again"
            )
        );

    /// <summary>A wipe leaves Talos on its disk, so the install that follows would be refused.</summary>
    private static ChangeRefusal? OtherDisk(NodeSpec node, NodeObservation? seen) =>
        seen?.Disks.FirstOrDefault(disk => disk.IsSystemDisk) is { } system
        && InstallDisk.Find(node.Install, seen.Disks) is { } wanted
        && wanted != system
            ? new ChangeRefusal(
                [node.Name],
                $"Talos runs from {system.Device}, and the spec would install it on {wanted.Device}: Talos would stay where it is",
                $"install names {system.Device}{(system.Serial is { Length: > 0 } serial ? $", serial {serial}" : "")}",
                $"{wanted.Device} ({InstallDisk.Describe(node.Install)})",
                NextStep.Do(new ManualStep.EditSpec(node.Name, "install", Value: null), "correct install of the node in the spec")
            )
            : null;

    private static ChangeRefusal? ControlPlane(Departure departure, ClusterSpec spec, ClusterSpec wanted, ObservedState observed)
    {
        var node = departure.Node;
        if (observed.Cluster.StaleMembers.Contains(node.Name) && !departure.IsRemoved)
        {
            // The node serves neither the current etcd nor its Kubernetes API, so the cluster loses nothing.
            return Unlisted(node, observed);
        }

        if (FindEndpointLoss(departure, wanted, observed) is { } loss)
        {
            return loss;
        }

        if (observed.Cluster.Etcd is not { Count: > 0 })
        {
            return Unlisted(node, observed);
        }

        var wipesMember = DeparturePlanner.Reset(departure, observed).Count > 0 && !observed.Cluster.StaleMembers.Contains(node.Name);
        if (wipesMember && EtcdRemoval.FindMissing(wanted, observed, node) is [_, ..] missing)
        {
            var names = string.Join(", ", missing);
            return new ChangeRefusal(
                [node.Name],
                $"{names} {(missing.Count == 1 ? "is" : "are")} not in etcd yet: one control plane after the other would be wiped",
                "every other control plane of the spec is a member of etcd",
                string.Join(", ", observed.Cluster.Etcd.Select(EtcdRemoval.Name)),
                new NextStep($"first bring back {names}: see how with", AdvisedCommand.Status)
            );
        }

        if (DeparturePlanner.FindMember(departure, observed) is not { IsLearner: false } member)
        {
            return null;
        }

        if (!observed.Cluster.Etcd.Any(other => other != member && !other.IsLearner))
        {
            return new ChangeRefusal(
                [node.Name],
                "it is the only member of etcd, which holds all data of the cluster",
                "another member of etcd",
                EtcdRemoval.Name(member),
                "first add control planes with 'slipway node add' and 'slipway up'; or save the data with 'slipway etcd snapshot', wipe "
                    + $"the machine with talosctl, and run '{AdvisedCommand.RestoreEtcd("SNAPSHOT", [], node.Name)}'"
            );
        }

        // The member of a wiped machine is down already, so two wiped control planes do not have to wait for each other.
        var isDown = departure.IsDead || DeparturePlanner.IsBlank(observed.Nodes.GetValueOrDefault(node.Name));
        return QuorumRule.FindForRemoval(spec.ControlPlanes, observed, node, isDown) is { } problem
            ? new ChangeRefusal(
                [node.Name],
                $"etcd could lose its quorum: {problem}",
                "every other control plane is a running member of etcd",
                problem,
                SuggestRecovery(
                    spec,
                    node,
                    observed,
                    "bring back the other control planes ('slipway etcd status' shows them), then run the same command again"
                )
            )
            : null;
    }

    /// <summary>Adds the fix for another control plane that is missing. If none is missing, etcd may only need time.</summary>
    private static NextStep SuggestRecovery(ClusterSpec spec, NodeSpec leaving, ObservedState observed, string text)
    {
        var others = NodeCondition.DecideAll(spec, spec.ControlPlanes.Where(other => other.Name != leaving.Name), observed);
        var fix = others.FirstOrDefault(other => other.IsMissing)?.Advice?.Step ?? Leftovers.FindMemberStep(spec, observed.Cluster);
        return fix?.After(text) ?? NextStep.Do(new ManualStep.Wait(), text);
    }

    /// <summary>Refuses to remove a node whose address would remain the endpoint.</summary>
    private static ChangeRefusal? FindEndpointLoss(Departure departure, ClusterSpec wanted, ObservedState observed)
    {
        var node = departure.Node;
        var keepsEndpoint = wanted.ControlPlanes.Any(other => NodeEndpoints.IsAddressOf(other, wanted.Endpoint));
        if (keepsEndpoint || !NodeEndpoints.IsAddressOf(node, wanted.Endpoint))
        {
            return null;
        }

        return new(
            [node.Name],
            $"the cluster's endpoint {wanted.Endpoint.Authority} is the address of this node: all nodes would lose the Kubernetes API",
            "an endpoint that leads to another control plane",
            node.Address,
            NodeEndpoints.SuggestMove(NodeEndpoints.FindAlternative(wanted, observed) ?? wanted.ControlPlanes.First(), "first ")
        );
    }

    /// <summary>A machine joins only while etcd has a quorum, and a control plane only while every other member answers.</summary>
    private static ChangeRefusal? OthersAway(Departure departure, ClusterSpec wanted, ObservedState observed)
    {
        var node = departure.Node;
        var isControlPlane = node.Role == NodeRole.ControlPlane;
        var away = wanted
            .ControlPlanes.Where(other => other.Name != node.Name)
            .Where(other => observed.Nodes.GetValueOrDefault(other.Name) is { Mode: NodeMode.Unreachable })
            .Where(other =>
                observed.Cluster.Etcd is not { Count: > 0 } members || (isControlPlane && members.Any(member => member.IsOn(other)))
            )
            .Select(other => other.Name)
            .ToList();
        // A control plane that has only changed its address is a member already.
        if (away.Count == 0 || (isControlPlane && DeparturePlanner.IsBack(departure, observed)))
        {
            return null;
        }

        var names = string.Join(", ", away);
        var powerOn = new ManualStep.PowerOn(away[0]);
        var remove = AdvisedCommand.RemoveDeadNode(string.Join(' ', away.Prepend(node.Name)), switchedOff: false);
        var removeAll = new NextStep("if it is gone for good, first", remove).Append(", then 'slipway node add'");
        // Without a quorum, an unreachable control plane may be an old member that must stay off.
        var bringBack = observed.Cluster.Etcd is { Count: > 0 }
            ? NextStep.Do(powerOn, $"start {names}").Or(removeAll)
            : new NextStep("first bring back etcd: see how with", AdvisedCommand.Status);
        var mayBeSlow = away.Exists(name =>
            observed.Nodes[name].Failure?.IsLate == true
            && observed.Cluster.Nodes?.Any(known => known.Name == name && known.IsKubeletSilent) != true
        );
        return new ChangeRefusal(
            [node.Name],
            $"{names} {(away.Count == 1 ? "does" : "do")} not answer, and a machine joins only while all control planes do",
            "all other control planes answer",
            names,
            mayBeSlow ? NextStep.Do(powerOn, $"check the console of {names}; {LateAnswer.Hint}") : bringBack
        );
    }
}
