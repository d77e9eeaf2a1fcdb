using Slipway.Core.Guard;

namespace Slipway.Core.Leaving;

/// <summary>The state of a leaving node according to one snapshot of the cluster. Create a new value after each observation.</summary>
internal sealed record DepartureState(Departure Departure, ObservedState Observed)
{
    public NodeSpec Node => Departure.Node;

    public ClusterObservation Cluster => Observed.Cluster;

    /// <summary>The machine at the node's address; null if it was not observed.</summary>
    public NodeObservation? Machine => Observed.Nodes.GetValueOrDefault(Node.Name);

    public bool IsBlank => Machine is { IsBlank: true };

    public bool IsConfigured => Machine is { Mode: NodeMode.Configured };

    /// <summary>True for a running control plane that the current etcd cluster no longer lists.</summary>
    public bool IsStaleMember => Cluster.StaleMembers.Contains(Node.Name);

    /// <summary>True if another node responds at the address. That machine must not be touched.</summary>
    public bool HasLostAddress => DataLossRules.IsCalledOtherwise(Node, Machine);

    /// <summary>
    /// True if the node that is to rejoin already runs at its address, and must not be wiped. Either an earlier run has configured the
    /// wiped or new machine, or the replacement is the original machine at a new address.
    /// </summary>
    public bool HasRejoined => Departure.Returns && IsConfigured && (Departure.IsDead || Observed.Local.Wiped.Contains(Node.Name));

    /// <summary>True if this removal has wiped the machine and powered it off.</summary>
    public bool IsPoweredOff => Departure.IsRemoved && Observed.WasPoweredOff(Node.Name);

    /// <summary>True if there is a machine to drain and wipe. An unreachable machine counts, because it may still run.</summary>
    public bool NeedsWipe => !Departure.IsDead && !HasRejoined && !HasLostAddress && !IsBlank && !IsPoweredOff;

    /// <summary>True if the machine does not respond, although the operator has not declared it dead.</summary>
    public bool IsUnexpectedlyUnreachable => !Departure.IsDead && Machine is { Mode: NodeMode.Unreachable } && !IsBlank && !IsPoweredOff;

    /// <summary>True if the machine may run pods that can be evicted.</summary>
    /// <remarks>A stale member's kubelet may report to the previous cluster, so it would never confirm an eviction.</remarks>
    public bool MayHavePods => NeedsWipe && RegisteredNode is not null && !IsStaleMember;

    public bool NeedsDrain => MayHavePods && !Departure.SkipsDrain;

    /// <summary>True if the departure wipes a machine or removes an etcd member.</summary>
    public bool DestroysData => NeedsWipe || EtcdMember is not null;

    /// <summary>
    /// True if an operator must confirm that the old machine is powered off. An unreachable validator may still run, and two validators
    /// would then vote with the same identity.
    /// </summary>
    public bool MustBeOff => Departure.IsDead && NameRules.MayVote(Node, Observed) && !HasRejoined;

    /// <summary>The etcd member to remove; null if there is none, or if the node has rejoined.</summary>
    public EtcdMember? EtcdMember => HasRejoined ? null : FindEtcdMember();

    /// <summary>The Kubernetes Node object of the leaving machine; null if there is none, or if the node has rejoined.</summary>
    public KubernetesNode? RegisteredNode => HasRejoined ? null : FindRegisteredNode();

    /// <summary>
    /// True if the Node object is kept, with its labels, taints and cordon, for a machine that rejoins immediately. Restoring those later
    /// would be too late for the pods that start with the node, and a killed run would never restore them.
    /// </summary>
    public bool KeepsRegisteredNode =>
        Departure is { Returns: true, IsDead: false }
        && RegisteredNode is { } registered
        && (registered.HasForeignCordon || CanReuse(registered));

    /// <summary>The Node object that the departure deletes; null if there is none, or if it is kept.</summary>
    public KubernetesNode? NodeToDelete => KeepsRegisteredNode ? null : RegisteredNode;

    private EtcdMember? FindEtcdMember()
    {
        var members = Cluster.Etcd ?? [];
        var byName = members.FirstOrDefault(member => member.Hostname == Node.Name);
        if (HasLostAddress)
        {
            // A renamed machine's member keeps the previous name until etcd restarts. It belongs to the node that the machine is now.
            return byName?.Id == Machine!.EtcdMemberId ? null : byName;
        }

        if (byName is not null)
        {
            return byName;
        }

        // Another control plane may have the address by now, so the member must also have this machine's etcd member ID, or no hostname
        // yet.
        return members
            .Where(member => member.IsOn(Node))
            .FirstOrDefault(member => member.Id == Machine?.EtcdMemberId || member.Hostname.Length == 0);
    }

    private KubernetesNode? FindRegisteredNode()
    {
        if (Cluster.Nodes?.FirstOrDefault(registered => registered.Name == Node.Name) is { } byName)
        {
            return byName;
        }

        // A match by address counts only while the node's machine may still run there.
        return NeedsWipe ? Cluster.NodeFor(Node) : null;
    }

    private bool CanReuse(KubernetesNode registered)
    {
        // A worker is not allowed to remove the control plane label from its Node.
        var becomesWorker = registered.IsControlPlane && Node.Role == NodeRole.Worker;

        // A kubelet that cannot read the mainboard's UUID reports a different UUID. Do not keep such a Node: NameRules would treat the
        // wiped machine as a different machine and refuse to give it the node name.
        var hasOtherUuid = NameRules.HasSameUuid(registered, Node, Machine?.Machine) == false;
        return registered.Name == Node.Name && !becomesWorker && !hasOtherUuid;
    }
}
