using Slipway.Core.Refusals;

namespace Slipway.Core.Guard;

/// <summary>
/// Decides whether the Kubernetes Node and the etcd member with a node's name belong to one machine. A name proves nothing: a replaced
/// machine keeps its name, and so does its entry in an older spec.
/// </summary>
/// <param name="machine">The machine at the node's address in the spec.</param>
internal sealed class NodeBinding(NodeSpec node, NodeObservation machine, ClusterObservation cluster)
{
    /// <summary>The Node with the node's name, whichever machine it belongs to.</summary>
    public KubernetesNode? Registered => cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);

    /// <summary>Whether the Node and the machine have the same UUID; null if either UUID is unknown.</summary>
    public bool? HasSameUuid => NameRules.HasSameUuid(Registered, node, machine);

    /// <summary>
    /// The address at which the machine responds: its DHCP lease if it was found there in maintenance mode, and otherwise the node's
    /// address. The lease of a machine with an unconfirmed fingerprint is ignored, because that machine gets no config.
    /// </summary>
    public string MachineAddress => machine is { Mode: NodeMode.Maintenance, Lease: { } lease } ? lease : node.Address;

    /// <summary>True if the Node has addresses, and the machine has none of them.</summary>
    public bool HasOtherAddresses =>
        Registered is { InternalAddresses: [_, ..] addresses } && !ListMachineAddresses().Any(addresses.Contains);

    /// <summary>The Node with this name, if both its UUID and its addresses are those of another machine.</summary>
    public KubernetesNode? ForeignNode => HasSameUuid == false && HasOtherAddresses ? Registered : null;

    /// <summary>
    /// The etcd member with the node's name, if it belongs to another machine. Compares member IDs, or addresses if the machine has no
    /// member ID.
    /// </summary>
    public EtcdMember? ForeignMember
    {
        get
        {
            var member = cluster.Etcd?.FirstOrDefault(member => member.Hostname == node.Name);
            if (member is not { PeerUrls.Count: > 0 })
            {
                return null;
            }

            var isThisMachine = machine.EtcdMemberId is { } id ? member.Id == id : ListMachineAddresses().Any(member.IsAt);
            return isThisMachine ? null : member;
        }
    }

    /// <summary>
    /// Returns a refusal to treat a node as dead if its address in the spec is unreachable, but the cluster lists the node at another
    /// address. The machine at that other address may be a replacement that is only down for a moment.
    /// </summary>
    public static ChangeRefusal? FindRefusalForDead(ClusterSpec spec, NodeSpec node, ClusterObservation cluster)
    {
        var registered = cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);
        var member = cluster.Etcd?.FirstOrDefault(known => known.Hostname == node.Name);
        List<string> addresses = [.. registered?.InternalAddresses ?? [], .. member?.PeerAddresses ?? []];
        var inSpec = spec.Nodes.SelectMany(NodeAddresses.List).ToList();

        // Compare addresses only if the cluster uses the spec's addresses at all. Behind a NAT or a tunnel, it uses none of them.
        var ofKubelets = (cluster.Nodes ?? []).SelectMany(known => known.InternalAddresses);
        var ofMembers = (cluster.Etcd ?? []).SelectMany(known => known.PeerAddresses);
        var usesSpecAddresses = ofKubelets.Concat(ofMembers).Intersect(inSpec).Any();
        var isElsewhere = addresses.Count > 0 && usesSpecAddresses && !addresses.Intersect(inSpec).Any();
        if (!isElsewhere || NameRules.HasSameUuid(registered, node, seen: null) == true)
        {
            return null;
        }

        return new(
            [node.Name],
            $"the cluster has {node.Name} at {addresses[0]}, and not on the machine at {node.Address} that the spec names",
            $"{node.Name} at {node.Address}",
            $"{node.Name} at {addresses[0]}",
            NextStep.Do(
                new ManualStep.EditSpec(node.Name, "address", addresses[0]),
                $"if {node.Name} was replaced, use the current spec; otherwise set its address to {addresses[0]} in the spec"
            )
        );
    }

    /// <summary>
    /// Returns a refusal if an etcd member with a control plane's name would keep running on another machine after a restore.
    /// </summary>
    public static ChangeRefusal? FindRefusalForRestore(ClusterSpec spec, ObservedState observed)
    {
        return spec.ControlPlanes.Select(Find).FirstOrDefault(refusal => refusal is not null);

        ChangeRefusal? Find(NodeSpec node) =>
            observed.Nodes.GetValueOrDefault(node.Name) switch
            {
                { Mode: NodeMode.Configured } machine => new NodeBinding(node, machine, observed.Cluster).FindMemberElsewhere(),
                { IsBlank: true } => null,
                _ => observed.Cluster.HasEtcdMembers ? FindRefusalForDead(spec, node, observed.Cluster) : null,
            };
    }

    /// <summary>Returns a refusal if a drain, or the deletion of the Node or the member, would affect another machine.</summary>
    public ChangeRefusal? FindRefusal()
    {
        if (ForeignMember is { } member)
        {
            return Refuse(member);
        }

        return FindSecondMachine() ?? (ForeignNode is { } foreign ? Refuse(foreign) : null);
    }

    /// <summary>
    /// Returns a refusal if two running machines have the node's name. Their kubelets then overwrite each other's status in the same Node.
    /// </summary>
    public ChangeRefusal? FindSecondMachine()
    {
        if (Registered is not { Ready: true } ready)
        {
            return null;
        }

        // If the boot IDs differ, a different UUID is enough to prove a second machine, because a replacement keeps the private address. If
        // a UUID is unknown, as on some boards, different addresses are enough.
        var hasForeignSign = HasSameUuid == false || (HasSameUuid is null && HasOtherAddresses);
        var isOtherBoot = machine.BootId is not null && ready.BootId is not null && ready.BootId != machine.BootId;
        return ForeignNode is not null || (hasForeignSign && isOtherBoot) ? Refuse(ready) : null;
    }

    /// <summary>
    /// Returns a refusal if the node's etcd member belongs to a machine at another address. A different member ID at the machine's own
    /// address is accepted, because an interrupted restore leaves that state.
    /// </summary>
    private ChangeRefusal? FindMemberElsewhere() =>
        ForeignMember is { } member && !ListMachineAddresses().Any(member.IsAt) ? Refuse(member) : null;

    private ChangeRefusal Refuse(EtcdMember foreign) =>
        new(
            [node.Name],
            $"the etcd member {node.Name} is at {foreign.PeerUrls[0]}, and does not belong to the machine at {node.Address}",
            $"{node.Name} at {node.Address}",
            $"{node.Name} at {foreign.PeerUrls[0]}",
            $"if {node.Name} was replaced, use the current spec, and switch off the machine at {node.Address}. Only if no machine runs "
                + $"that member, remove it with 'talosctl -n CONTROL_PLANE etcd remove-member {foreign.Id}', and run this command again"
        );

    private ChangeRefusal Refuse(KubernetesNode foreign)
    {
        var other = HasOtherAddresses ? $"at {foreign.InternalAddresses[0]}" : $"with the UUID {foreign.SystemUuid}";
        var release = foreign.Ready
            ? $"if the spec is current, switch off the machine {other}, and wipe its system disk before it starts again"
            : $"if the spec is current, keep the machine {other} off, and run 'kubectl delete node {node.Name}'";
        var step =
            foreign.Ready && HasOtherAddresses ? NextStep.Do(new ManualStep.SwitchOff(foreign.InternalAddresses[0]), release) : release;
        return new(
            [node.Name],
            $"a second machine {other} has the Kubernetes Node {node.Name}, besides the machine in the spec at {node.Address}",
            $"{node.Name} at {node.Address}",
            $"{node.Name} on the machine {other}",
            step.Append($". Otherwise use the current spec, and switch off the machine at {node.Address}")
        );
    }

    /// <summary>
    /// Lists the machine's addresses. The node's other addresses in the spec count only if the UUID matches too. Neither is proof alone:
    /// some boards share a UUID, and a node keeps its private address when its machine is replaced.
    /// </summary>
    private IEnumerable<string> ListMachineAddresses()
    {
        var reported = machine.Links.SelectMany(link => link.Addresses).Select(cidr => cidr.Split('/')[0]).Prepend(MachineAddress);
        return HasSameUuid == true ? reported.Concat(NodeAddresses.List(node)) : reported;
    }
}
