using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving;

/// <summary>The reasons why a node must not leave. Each rule returns its refusal, or null if it does not apply.</summary>
/// <param name="spec">The spec that still contains all leaving nodes.</param>
/// <param name="wanted">The spec without the nodes that leave permanently.</param>
internal sealed class DepartureRules(DepartureState state, ClusterSpec spec, ClusterSpec wanted)
{
    private NodeSpec Node => state.Node;

    private Departure Departure => state.Departure;

    private ObservedState Observed => state.Observed;

    /// <summary>True if only the node's cluster records remain: the spec does not list it, and another node has its address.</summary>
    private bool IsLeftover => state.HasLostAddress && spec.Nodes.All(known => known.Name != Node.Name);

    private bool CountsAsDead => Departure.IsDead || IsLeftover;

    private bool IsDeadRemoval => Departure is { IsDead: true, Returns: false };

    private bool IsReplacement => Departure is { IsDead: true, Returns: true };

    public ChangeRefusal? FindRefusal() =>
        OtherMachineResponds()
        ?? EtcdClustersConflict()
        ?? DeadBeforeBootstrap()
        ?? CalledDeadButResponds()
        ?? CalledDeadButElsewhere()
        ?? CalledDeadButReady()
        ?? BlankButRunsElsewhere()
        ?? NameBelongsToOtherMachine()
        ?? InstallDiskDiffers()
        ?? ReachableOnlyThroughEndpoint()
        ?? SpecLacksEtcdMembers()
        ?? WorkerLeavesWithoutEtcd()
        ?? ControlPlaneIsNeeded()
        ?? ReplacementCannotJoin();

    public ChangeRefusal? FindRefusalBeforeWipe() => FindRefusal() ?? StillEtcdMember();

    private ChangeRefusal? OtherMachineResponds()
    {
        if (IsLeftover)
        {
            return null;
        }

        // Allow a blank machine at the address, because removing a dead node sends no request to that machine.
        var isLostInKubernetes = state.Cluster.Nodes is not null && state.RegisteredNode is null or { IsLost: true };
        if (IsDeadRemoval && state.IsBlank && isLostInKubernetes)
        {
            return null;
        }

        return DataLossRules.FindOtherMachine(spec, Node, state.Machine);
    }

    /// <summary>
    /// Refuses a departure while etcd is split into two clusters, or after old members have overwritten a restore. Only a control plane
    /// that the current etcd cluster no longer lists may leave then.
    /// </summary>
    private ChangeRefusal? EtcdClustersConflict()
    {
        var conflict = EtcdProblems.FindSplit(spec, Observed) ?? EtcdProblems.FindUndoneRestore(spec, Observed);
        if (conflict is null || state.IsStaleMember)
        {
            return null;
        }

        return new([Node.Name], conflict.Cause, "one etcd cluster with the current data", "members of an older cluster", conflict.Step);
    }

    private ChangeRefusal? DeadBeforeBootstrap()
    {
        if (!Departure.IsDead || !EtcdBootstrap.IsYetToCome(spec, Observed))
        {
            return null;
        }

        return new(
            [Node.Name],
            "etcd has not been bootstrapped, so there is no cluster that it could leave",
            "a cluster that runs",
            "a first 'slipway up' that has not finished",
            new NodeFixes(spec, Node, Observed).WayOut.Append(
                Node.Role == NodeRole.Worker ? $"; without another machine, delete {Node.Name} in the spec and run 'slipway up'" : ""
            )
        );
    }

    private ChangeRefusal? CalledDeadButResponds()
    {
        if (!IsDeadRemoval || IsLeftover || !state.IsConfigured)
        {
            return null;
        }

        return new(
            [Node.Name],
            $"it responds at {Node.Address}, so it is not dead",
            "no response",
            "a running node",
            new NextStep($"this machine is {Node.Name} and runs: check it with", AdvisedCommand.Status).Append(
                ". Only if it shall be drained and wiped, run the command without --dead"
            )
        );
    }

    /// <summary>
    /// Refuses a node declared dead if the cluster lists it at an address that is not in the spec, because the spec may be outdated. Does
    /// not apply if the spec already lists the new machine.
    /// </summary>
    private ChangeRefusal? CalledDeadButElsewhere()
    {
        if (!Departure.IsDead || state.HasRejoined || spec.Nodes.FirstOrDefault(known => known.Name == Node.Name) is not { } inSpec)
        {
            return null;
        }

        var hasNewMachineInSpec = state.IsBlank && inSpec.Address == Node.Address;
        return hasNewMachineInSpec ? null : NodeBinding.FindRefusalForDead(spec, inSpec, state.Cluster);
    }

    /// <summary>
    /// Refuses a node that counts as dead but is Ready in Kubernetes. Its pods may still run although its Talos API is unreachable.
    /// </summary>
    private ChangeRefusal? CalledDeadButReady()
    {
        if (!CountsAsDead || state.RegisteredNode is not { Ready: true } ready)
        {
            return null;
        }

        var wait = NextStep.Do(
            new ManualStep.Wait(),
            $"Kubernetes notices a dead machine after a minute. If {Node.Name} stays Ready, find its machine with 'kubectl get node "
                + $"{Node.Name} -o wide'. If it has replaced the machine in your spec, use the current spec"
        );
        var address = ready.InternalAddresses is [var first, ..] ? first : Node.Address;
        var switchOff = NextStep.Do(new ManualStep.SwitchOff(address), "Otherwise switch it off, and run the same command again");
        return new(
            [Node.Name],
            "Kubernetes says that the node is Ready, so its machine runs and so do its pods",
            "a node that is NotReady",
            "Ready",
            wait.Or(switchOff, ". ")
        );
    }

    private ChangeRefusal? BlankButRunsElsewhere() => !CountsAsDead && state.IsBlank ? NameRules.FindHolder(Node, Observed) : null;

    private ChangeRefusal? NameBelongsToOtherMachine() =>
        state is { NeedsWipe: true, IsConfigured: true } ? new NodeBinding(Node, state.Machine!, state.Cluster).FindRefusal() : null;

    /// <summary>
    /// Refuses a reinstall on a different disk. A wipe leaves Talos on its current disk, so the install would be refused after the wipe.
    /// </summary>
    private ChangeRefusal? InstallDiskDiffers()
    {
        if (!Departure.Returns || !state.NeedsWipe || state.Machine is not { } machine)
        {
            return null;
        }

        var systemDisk = machine.Disks.FirstOrDefault(disk => disk.IsSystemDisk);
        var installDisk = InstallDisk.Find(Node.Install, machine.Disks);
        if (systemDisk is null || installDisk is null || installDisk == systemDisk)
        {
            return null;
        }

        var serial = string.IsNullOrEmpty(systemDisk.Serial) ? "" : $", serial {systemDisk.Serial}";
        return new(
            [Node.Name],
            $"Talos runs from {systemDisk.Device}, and the spec would install it on {installDisk.Device}: Talos would stay where it is",
            $"install names {systemDisk.Device}{serial}",
            $"{installDisk.Device} ({InstallDisk.Describe(Node.Install)})",
            NextStep.Do(new ManualStep.EditSpec(Node.Name, "install", Value: null), "correct install of the node in the spec")
        );
    }

    private ChangeRefusal? ReachableOnlyThroughEndpoint()
    {
        if (!state.NeedsWipe || state.Machine?.Endpoint is not { } endpoint)
        {
            return null;
        }

        return new(
            [Node.Name],
            "it would be out of reach after the wipe: endpoints do not forward to a machine in maintenance mode",
            $"a direct connection to {Node.Address}",
            $"a response through the endpoint {endpoint}",
            "run the command where the node is reachable, or through a bastion with HTTPS_PROXY"
        );
    }

    private ChangeRefusal? SpecLacksEtcdMembers() => state.DestroysData ? DataLossRules.FindUnknownMembers(spec, Node, Observed) : null;

    private ChangeRefusal? WorkerLeavesWithoutEtcd()
    {
        if (Node.Role != NodeRole.Worker)
        {
            return null;
        }

        // Without etcd, the run would wait in vain for the Kubernetes API to delete the Node.
        var waitsForApi = Departure.IsRemoved && state.Cluster.Nodes is null;
        return state.DestroysData || waitsForApi ? ControlPlaneRules.MemberListUnavailable(state) : null;
    }

    private ChangeRefusal? ControlPlaneIsNeeded()
    {
        if (Node.Role != NodeRole.ControlPlane)
        {
            return null;
        }

        // A node that exists only in the cluster's records has no machine, so the etcd rules treat it as dead even if the operator has not
        // declared it dead.
        var withLeftoverAsDead = state with { Departure = Departure with { IsDead = CountsAsDead } };
        return new ControlPlaneRules(withLeftoverAsDead, spec, wanted).FindRefusal();
    }

    /// <summary>
    /// Refuses a replacement that could not join. Any node needs etcd to have a quorum, and a control plane also needs every other member
    /// to respond.
    /// </summary>
    private ChangeRefusal? ReplacementCannotJoin()
    {
        // A control plane that has only changed its address is already an etcd member.
        var isMember = Node.Role == NodeRole.ControlPlane && state.HasRejoined;
        if (!IsReplacement || isMember)
        {
            return null;
        }

        var unreachable = wanted
            .ControlPlanes.Where(other => other.Name != Node.Name)
            .Where(other => Observed.Nodes.GetValueOrDefault(other.Name) is { Mode: NodeMode.Unreachable })
            .Where(IsNeededForJoin)
            .Select(other => other.Name)
            .ToList();
        if (unreachable.Count == 0)
        {
            return null;
        }

        var names = string.Join(", ", unreachable);
        return new(
            [Node.Name],
            $"{names} {(unreachable.Count == 1 ? "does" : "do")} not respond, "
                + "and a machine can join only while all control planes are reachable",
            "all other control planes respond",
            names,
            SuggestForUnreachable(unreachable)
        );
    }

    private ChangeRefusal? StillEtcdMember()
    {
        if (state.EtcdMember is not { } member)
        {
            return null;
        }

        return new(
            [Node.Name],
            "it is still a member of etcd, so it is not wiped",
            "etcd without this member",
            $"member {member.Id}",
            NextStep.Retry("run the same command again")
        );
    }

    private bool IsNeededForJoin(NodeSpec controlPlane)
    {
        if (state.Cluster.Etcd is not { Count: > 0 } members)
        {
            return true;
        }

        return Node.Role == NodeRole.ControlPlane && members.Any(member => member.IsOn(controlPlane));
    }

    private NextStep SuggestForUnreachable(List<string> controlPlanes)
    {
        var names = string.Join(", ", controlPlanes);
        var powerOn = new ManualStep.PowerOn(controlPlanes[0]);
        if (controlPlanes.Exists(MayBeSlow))
        {
            return NextStep.Do(powerOn, $"check the console of {names}; {LateAnswer.Hint}");
        }

        // Do not suggest starting an unreachable control plane while etcd has no quorum: it may be an old member that must stay off.
        if (!state.Cluster.HasEtcdMembers)
        {
            return new NextStep("first bring back etcd: see how with", AdvisedCommand.Status);
        }

        var remove = AdvisedCommand.RemoveDeadNode(string.Join(' ', controlPlanes.Prepend(Node.Name)), switchedOff: false);
        var removeAll = new NextStep("if it is gone for good, first", remove).Append(", then 'slipway node add'");
        return NextStep.Do(powerOn, $"start {names}").Or(removeAll);
    }

    private bool MayBeSlow(string name)
    {
        var hasTimedOut = Observed.Nodes[name].Failure?.IsLate == true;
        var hasLostKubelet = state.Cluster.Nodes?.Any(known => known.Name == name && known.IsKubeletSilent) == true;
        return hasTimedOut && !hasLostKubelet;
    }
}
