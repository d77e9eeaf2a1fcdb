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

    /// <summary>Null if the UUID of the Node or of the machine is unknown.</summary>
    public bool? HasSameUuid => NameRules.HasSameUuid(Registered, node, machine);

    /// <summary>
    /// The address at which the machine responds. A machine at a DHCP lease does not prove that the node's own address is free. The lease
    /// of an unconfirmed machine is ignored, because that machine gets no config anyway.
    /// </summary>
    public string MachineAddress => machine is { Mode: NodeMode.Maintenance, Lease: { } lease } ? lease : node.Address;

    /// <summary>True if the Node has addresses, and the machine has none of them.</summary>
    public bool HasOtherAddresses =>
        Registered is { InternalAddresses: [_, ..] addresses } && !ListMachineAddresses().Any(addresses.Contains);

    /// <summary>The Node with this name, if both its UUID and its addresses are those of another machine.</summary>
    public KubernetesNode? ForeignNode => HasSameUuid == false && HasOtherAddresses ? Registered : null;

    /// <summary>The etcd member with this name, if its ID is not the machine's. Without an ID, the address decides.</summary>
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

    /// <summary>Returns a refusal if a drain, or the deletion of the Node or the member, would affect another machine.</summary>
    public ChangeRefusal? FindRefusal()
    {
        if (ForeignMember is { } member)
        {
            return new(
                [node.Name],
                $"the etcd member {node.Name} is at {member.PeerUrls[0]}, and does not belong to the machine at {node.Address}",
                $"{node.Name} at {node.Address}",
                $"{node.Name} at {member.PeerUrls[0]}",
                $"if {node.Name} was replaced, use the current spec, and switch off the machine at {node.Address}. Only if no machine runs "
                    + $"that member, remove it with 'talosctl -n CONTROL_PLANE etcd remove-member {member.Id}', and run this command again"
            );
        }

        // A successor keeps the private address, and some boards have no UUID. So one sign is enough for a Node that is Ready,
        // if its boot ID confirms that another machine reports it.
        var hasForeignSign = HasSameUuid == false || (HasSameUuid is null && HasOtherAddresses);
        var isOtherBoot = machine.BootId is not null && Registered?.BootId is { } boot && boot != machine.BootId;
        if (Registered is { Ready: true } ready && hasForeignSign && isOtherBoot)
        {
            return Refuse(ready);
        }

        return ForeignNode is { } foreign ? Refuse(foreign) : null;
    }

    /// <summary>Returns a refusal if two running machines have the node's name. Their kubelets then take turns at one Node.</summary>
    public ChangeRefusal? FindSecondMachine() => ForeignNode is { Ready: true } foreign ? Refuse(foreign) : null;

    private ChangeRefusal Refuse(KubernetesNode foreign)
    {
        var other = HasOtherAddresses ? $"at {foreign.InternalAddresses[0]}" : $"with the UUID {foreign.SystemUuid}";
        var release = foreign.Ready
            ? $"switch off the machine {other}, and wipe its system disk before it starts again"
            : $"keep the machine {other} off, and run 'kubectl delete node {node.Name}'";
        return new(
            [node.Name],
            $"a second machine {other} has the Kubernetes Node {node.Name}, besides the machine in the spec at {node.Address}",
            $"{node.Name} at {node.Address}",
            $"{node.Name} on the machine {other}",
            $"if the spec is current, {release}. Otherwise use the current spec, and switch off the machine at {node.Address}"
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
