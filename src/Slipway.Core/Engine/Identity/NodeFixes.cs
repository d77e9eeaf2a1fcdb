using Slipway.Core.Guard;
using Slipway.Core.Identity;

namespace Slipway.Core.Observing;

/// <summary>Suggests the commands that repair a node, each with the flags that this node requires.</summary>
internal sealed record NodeFixes(ClusterSpec Spec, NodeSpec Node, ObservedState Observed)
{
    public const string WithFingerprint = "read the fingerprint on the machine's console, then run";

    private bool IsControlPlane => Node.Role == NodeRole.ControlPlane;

    private bool GetsKeys => Spec.GetsKeys(Node);

    /// <summary>True for a control plane that the current etcd does not list.</summary>
    public bool IsUnlisted =>
        IsControlPlane && Observed.Cluster.Etcd is { Count: > 0 } members && !members.Any(member => member.IsOn(Node));

    private ManualStep.EditSpec CorrectAddress => new(Node.Name, "address", Value: null);

    /// <summary>The upgrade after which the node has not been seen running again; null if there is none.</summary>
    public UpgradeMark? UnfinishedUpgrade
    {
        get
        {
            // The upgrade counts as unfinished only while Slipway's cordon remains. If the node had come back with its previous system, a
            // later run would have uncordoned it.
            var isDrained = Observed.Cluster.NodeFor(Node)?.IsCordonedByUs ?? true;
            var marks = Observed.Nodes.GetValueOrDefault(Node.Name) is { } seen ? Observed.Local.FindMarks(seen) : [];
            return isDrained && marks.MaxBy(mark => mark.Revision) is { IsWritten: true, New: null, IsLeft: false } last ? last : null;
        }
    }

    private bool MayVote => NameRules.MayVote(Node, Observed);

    /// <summary>The advice for a control plane whose loss has cost etcd its quorum.</summary>
    public NextStep RestoreEtcd => new QuorumRecovery(Spec, Observed).Suggest();

    /// <summary>True if the node is a control plane and etcd has no quorum. The node can then be neither removed nor replaced.</summary>
    public bool LacksQuorum => IsControlPlane && Observed.Cluster is { Etcd: null or [], ApiReady: false } && !Observed.Local.IsDayZero;

    public NextStep Reprovision => new(GetsKeys ? WithFingerprint : "run", AdvisedCommand.Reprovision(Node.Name, GetsKeys));

    /// <summary>The advice for a node whose machine is permanently lost.</summary>
    public NextStep WayOut
    {
        get
        {
            var condition = $"if {Node.Name} is gone for good";
            if (LacksQuorum)
            {
                return new QuorumRecovery(Spec, Observed).SuggestRestore($"{condition}, ");
            }

            var replace = Replace(condition, "ADDRESS");
            var leavesControlPlane = Spec.ControlPlanes.Any(other => other.Name != Node.Name);
            return leavesControlPlane && Spec.ValidatorOn(Node.Name) is null && !Observed.Local.IsDayZero
                ? replace.Or(new("or, if you have no replacement, run", AdvisedCommand.RemoveDeadNode(Node.Name, MayVote)), ", ")
                : replace;
        }
    }

    public NextStep AcceptStranger =>
        Replace($"if it is meant to replace {Node.Name}", address: null)
            .Or(NextStep.Do(CorrectAddress, "otherwise correct the address in the spec"));

    public NextStep KeepRole =>
        $"set its role back in the spec; to change the role, then run 'slipway node remove {Node.Name} --reboot' and 'slipway node add'";

    public NextStep CorrectEntry =>
        NextStep.Do(
            CorrectAddress,
            $"correct the address or the identity of {Node.Name} in the spec: 'kubectl get nodes -o wide' shows the addresses"
        );

    /// <summary>Returns the step that installs a new node in a running cluster.</summary>
    public NextStep Install(bool isConfirmed)
    {
        if (IsControlPlane && Leftovers.FindDeadMemberStep(Spec, Observed.Cluster) is { } leftover)
        {
            return leftover.After("etcd accepts a new member only while all its members run");
        }

        // Suggest 'up' for this node alone if a run for the whole cluster would stop before installing it. That happens if another machine
        // is unconfirmed, or if a control plane cannot reboot until etcd has three members.
        var pinned = Spec.Nodes.Where(other => Spec.GetsKeys(other) || other.MaintenanceFingerprint is not null);
        var hasUnconfirmed = BlankMachineCheck.Find(Spec, pinned, Observed).Any(machine => machine.Node.Name != Node.Name);
        var isThird = IsControlPlane && Observed.Cluster.Etcd is { Count: 2 };
        var up = hasUnconfirmed || isThird ? AdvisedCommand.UpNode(Node.Name) : AdvisedCommand.Up;
        return isConfirmed ? NextStep.Run(up) : new(WithFingerprint, up.Trusting(Node.Name));
    }

    /// <summary>Returns the step for a node that has joined the cluster on another machine than the spec describes.</summary>
    public NextStep AcceptSuccessor(string address) =>
        address != Node.Address && Observed.Cluster.Etcd?.Any(member => member.Hostname == Node.Name && member.IsAt(Node.Address)) == true
            ? NextStep.Do(
                new ManualStep.SwitchOff(address),
                $"switch off the machine at {address}: etcd has {Node.Name} at {Node.Address}, so that machine was replaced earlier"
            )
            : new("use the current spec, or finish an interrupted replacement with", Follow(address));

    /// <summary>Returns the step for a node that runs at another address than the spec says.</summary>
    public NextStep FollowTo(string address)
    {
        if (Spec.Nodes.FirstOrDefault(other => other.Address == address) is { } owner)
        {
            // Two nodes cannot share an address in the spec, so no command can move just this node. Suggest swapping both addresses in one
            // edit.
            return SwapAddresses(owner);
        }

        return MaintenanceAddressCheck.HasStaticAddress(Spec, Node)
            ? MaintenanceAddressCheck.SuggestReinstall(Node, address)
            : new("if it shall stay there, change only its address with", Follow(address));
    }

    /// <summary>Returns the options after a timeout, which does not show whether the machine is slow, off or behind a firewall.</summary>
    public NextStep AfterTimeout(bool hasCluster)
    {
        const string Slow = "if the machine is only slow, try again with a larger --request-timeout";
        var check = $"check the console and the network of {Node.Name}";
        // Without a quorum, Kubernetes will never report the node as lost.
        var step = hasCluster && (LacksQuorum || IsUnlisted || UnfinishedUpgrade is not null) ? BringBack(check) : PowerOn(check);
        return step.Append($"; {Slow}");
    }

    /// <summary>Returns the options for an unreachable node if nothing shows whether its cluster has ever run.</summary>
    public NextStep SuggestWithoutHistory()
    {
        var check = PowerOn($"check the console and the network of {Node.Name}, and its address in the spec");
        if (!IsControlPlane)
        {
            return check;
        }

        if (!Observed.Local.HasSecrets)
        {
            var copy = NextStep.Do(new ManualStep.RestoreSecrets(), $"copy {Spec.SecretsFile} from a backup");
            return check.Or(copy, "; if the cluster has run before, ");
        }

        if (Spec.ControlPlanes.Count() == 1)
        {
            var replace = Replace($"if {Node.Name} is gone for good", "ADDRESS");
            return check.Or(replace).Append("; 'slipway etcd restore SNAPSHOT' then loads the data of a cluster that has run before");
        }

        var recovery = new QuorumRecovery(Spec, Observed);
        return check.Or(recovery.SuggestRestore("if the cluster has run before, and all unreachable control planes are gone for good, "));
    }

    public AdvisedCommand Follow(string address) =>
        AdvisedCommand.ReplaceNode(Node.Name, address, switchedOff: false, needsFingerprint: false);

    /// <summary>
    /// Returns the options for an unreachable node. It never advises powering on a control plane that etcd does not list.
    /// </summary>
    /// <param name="powerOn">The instruction that asks the operator to start the machine.</param>
    public NextStep BringBack(string powerOn)
    {
        if (UnfinishedUpgrade is { } upgrade && !IsUnlisted)
        {
            var chooseEntry =
                $"check the console of {Node.Name}. If the image of its last upgrade does not boot, choose the previous system "
                + $"(Talos {upgrade.Former.Talos}) in the boot menu, and run 'slipway status' again";
            return PowerOn(chooseEntry).Or(LacksQuorum ? RestoreEtcd : WayOut);
        }

        if (LacksQuorum)
        {
            return RestoreEtcd;
        }

        if (!IsUnlisted || Observed.Local.IsDayZero || Observed.Local.Wiped.Contains(Node.Name))
        {
            return PowerOn(powerOn).Or(WayOut);
        }

        return Observed.Local.InProgress.Contains(Node.Name)
            ? NextStep.Do(new ManualStep.Wait(), $"check again in a few minutes: a recent run may have rebooted {Node.Name}").Or(WayOut)
            : WayOut.After($"etcd does not list {Node.Name}: if its machine was a member, keep it off until its system disk is wiped");
    }

    /// <summary>Returns a step that asks the operator to power on the node's machine, with the given text.</summary>
    public NextStep PowerOn(string text) =>
        Observed.WasPoweredOff(Node.Name)
            ? new($"an interrupted removal has wiped {Node.Name} and powered it off; finish it with", AdvisedCommand.RemoveNode(Node.Name))
            : NextStep.Do(new ManualStep.PowerOn(Node.Name), text);

    /// <summary>Returns the edit that exchanges the addresses of two nodes, which keeps the spec valid.</summary>
    public NextStep SwapAddresses(NodeSpec other)
    {
        var edit = $"set the address of {Node.Name} in the spec to {other.Address}, and that of {other.Name} to {Node.Address}";
        string? endpoint = null;
        if (Node.Role != other.Role && NodeEndpoints.IsAddressOf(IsControlPlane ? Node : other, Spec.Endpoint))
        {
            // The endpoint must move with its control plane, because a worker runs no API server.
            endpoint = NodeEndpoints.Format(IsControlPlane ? other : Node);
            edit += $"; set endpoint to {endpoint}";
        }

        return NextStep.Do(new ManualStep.SwapAddresses(Node.Name, other.Name, endpoint), $"{edit}, then run", AdvisedCommand.Status);
    }

    private NextStep Replace(string condition, string? address) =>
        new(
            $"{condition}, {(MayVote ? "switch the old machine off and " : "")}{(GetsKeys ? WithFingerprint : "run")}",
            AdvisedCommand.ReplaceNode(Node.Name, address, MayVote, GetsKeys)
        );
}
