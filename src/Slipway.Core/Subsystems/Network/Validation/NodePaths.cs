using System.Net;
using System.Net.Sockets;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>One address of a node, as an end of a path to another node.</summary>
internal sealed record PathEnd(NodeSpec Node, NodeNetwork Network, IPAddress Address)
{
    public bool IsPublic => Cidr.Host(Address) is { IsGlobal: true, IsPrivate: false };

    /// <summary>The link that has the address; null if the address comes from DHCP.</summary>
    public NetworkLink? Link => Network.LinkWith(Address);

    public override string ToString() => $"{Node.Name} ({Address})";
}

internal sealed record NodePath(PathEnd From, PathEnd To)
{
    /// <summary>The next hop of the source node; null if there is no gateway or DHCP provides it.</summary>
    public IPAddress? Gateway => From.Network.RouteTo(To.Address)?.Gateway;

    public bool IsPublic => From.IsPublic && To.IsPublic;

    public IReadOnlyList<string> Names => [From.Node.Name, To.Node.Name];

    /// <summary>The text for messages that says that the two addresses are not on the same L2 network.</summary>
    public string ThroughRouter =>
        Gateway is null ? $"{From} and {To} are not on one L2 network" : $"{From} reaches {To} through the router {Gateway}";
}

/// <summary>
/// The network paths between the nodes, derived from each node's network config and, for DHCP, from the addresses that the machines report.
/// </summary>
/// <param name="seen">The observed nodes by name; empty if no machine was queried.</param>
internal sealed class NodePaths(ClusterSpec spec, IReadOnlyDictionary<string, NodeObservation> seen)
{
    public IReadOnlyList<(NodeSpec Node, NodeNetwork Network)> Nodes { get; } =
    [.. spec.Nodes.Select(node => (node, spec.NetworkOf(node)))];

    /// <summary>Returns the paths between the node addresses that the kubelet and Cilium use.</summary>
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
    /// Returns the paths between the first address and each of the others, in both directions. Checking all pairs (250,000 paths for 500
    /// nodes) is unnecessary: nodes that share an L2 network with the first node also share it with each other.
    /// </summary>
    public static IEnumerable<NodePath> Between(IEnumerable<PathEnd> ends) =>
        ends.ToList() is [var first, .. var others] ? others.SelectMany(other => (NodePath[])[new(first, other), new(other, first)]) : [];

    /// <summary>True if the path leaves the L2 network; null if the node uses DHCP and has not reported its subnet.</summary>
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
        // Behind NAT, or before it moves to another network, a machine does not have the address in the spec.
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
