using System.Net;
using System.Net.Sockets;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>One address of a node, as an end of a path to another node.</summary>
internal sealed record PathEnd(NodeSpec Node, NodeNetwork Network, IPAddress Address)
{
    public bool IsPublic => Cidr.Host(Address) is { IsGlobal: true, IsPrivate: false };

    /// <summary>Null when the address is a lease.</summary>
    public NetworkLink? Link => Network.LinkWith(Address);

    public override string ToString() => $"{Node.Name} ({Address})";
}

internal sealed record NodePath(PathEnd From, PathEnd To)
{
    /// <summary>The router that the first node sends to; null when there is none, or DHCP names it.</summary>
    public IPAddress? Gateway => From.Network.RouteTo(To.Address)?.Gateway;

    public bool IsPublic => From.IsPublic && To.IsPublic;

    public IReadOnlyList<string> Names => [From.Node.Name, To.Node.Name];

    /// <summary>A sentence for a path that is not on one L2 network.</summary>
    public string ThroughRouter =>
        Gateway is null ? $"{From} and {To} are not on one L2 network" : $"{From} reaches {To} through the router {Gateway}";
}

/// <summary>The paths between the nodes of a spec, by each node's network and by what the machines report where DHCP decides.</summary>
/// <param name="seen">By node name; empty when no machine was asked.</param>
internal sealed class NodePaths(ClusterSpec spec, IReadOnlyDictionary<string, NodeObservation> seen)
{
    public IReadOnlyList<(NodeSpec Node, NodeNetwork Network)> Nodes { get; } =
    [.. spec.Nodes.Select(node => (node, spec.NetworkOf(node)))];

    /// <summary>Between the addresses that kubelet and Cilium use.</summary>
    public IEnumerable<NodePath> InCluster(AddressFamily family) =>
        Between(
            from entry in Nodes
            from address in entry.Network.KubeletAddresses
            where address.AddressFamily == family
            select new PathEnd(entry.Node, entry.Network, address)
        );

    /// <summary>The IPv4 address with which each node reaches the Internet, as far as it is known.</summary>
    public IEnumerable<PathEnd> Uplinks =>
        from entry in Nodes
        let address = Uplink(entry.Node, entry.Network)
        where address is not null
        select new PathEnd(entry.Node, entry.Network, address);

    /// <summary>
    /// From the first end to each other one, and back. Nodes that share an L2 network with the first share it with each other, so 500
    /// nodes need no 250,000 paths.
    /// </summary>
    public static IEnumerable<NodePath> Between(IEnumerable<PathEnd> ends) =>
        ends.ToList() is [var first, .. var others] ? others.SelectMany(other => (NodePath[])[new(first, other), new(other, first)]) : [];

    /// <summary>True when the path leaves the L2 network; null when DHCP decides and the machine has not told.</summary>
    public bool? IsRouted(NodePath path)
    {
        if (path.From.Network.IsOnLink(path.To.Address) is { } isOnLink)
        {
            return !isOnLink;
        }

        var own = (seen.GetValueOrDefault(path.From.Node.Name)?.Links ?? [])
            .SelectMany(link => link.Addresses)
            .Select(NetworkSettings.ParseRange)
            .OfType<Cidr>()
            .ToList();
        // Behind a NAT, or before it moves to another network, a machine has other addresses than the spec knows.
        return own.Exists(cidr => cidr.Address.Equals(path.From.Address)) ? !own.Exists(cidr => cidr.Contains(path.To.Address)) : null;
    }

    private static IPAddress? Uplink(NodeSpec node, NodeNetwork network)
    {
        var uplink = network.Links.FirstOrDefault(link =>
            link.Routes.Any(route => route is { IsDefault: true, Destination.IsIpv6: false })
        );
        if (uplink is not null)
        {
            return uplink.Addresses.FirstOrDefault(own => !own.IsIpv6)?.Address;
        }

        if (network.UsesDhcp && NetworkSettings.ParseRange(node.Address) is { IsGlobal: true, IsIpv6: false } leased)
        {
            return leased.Address;
        }

        return null;
    }
}
