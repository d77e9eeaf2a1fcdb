using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>A link of the machine, as its Cilium agent finds it.</summary>
/// <param name="IsDevice">True if Cilium uses the link as a device, which it does for every link with an address.</param>
/// <param name="Queues">The number of transmit queues.</param>
internal sealed record HostLink(string Name, bool IsDevice, int Queues)
{
    /// <summary>The default of the bonding driver's tx_queues.</summary>
    private const int BondQueues = 16;

    public bool IsVirtual { get; init; }

    /// <summary>Empty unless the link is a bond.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    public static IReadOnlyList<HostLink> List(RehearsedNode node)
    {
        var devices = NodeAddressing.Links(node).Select(link => link.Name).Append(NodeAddressing.FindMainLink(node)).ToHashSet();
        return
        [
            .. node.Info.Hardware.Links.Select(nic => Link(nic.Name, NodeLinks.Queues(node, nic.Name))),
            .. NodeLinks.Bonds(node).Select(bond => Link(bond.Name, BondQueues) with { IsVirtual = true, Members = bond.Members }),
            .. NodeLinks.Vlans(node).Select(vlan => Link(vlan.Name, 1) with { IsVirtual = true }),
        ];

        HostLink Link(string name, int queues) => new(name, devices.Contains(name), queues);
    }
}
