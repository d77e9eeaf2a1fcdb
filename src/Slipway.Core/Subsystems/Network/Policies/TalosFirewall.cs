using System.Net.Sockets;

namespace Slipway.Core.Policies;

/// <summary>
/// Decides what Talos' ingress firewall does on a node. The firewall is active from boot, whereas Cilium's policies protect a node only
/// once its agent has loaded them (measured: 27 s).
/// </summary>
internal static class TalosFirewall
{
    /// <summary>True if every node closes its <see cref="InternalPorts"/> and drops the denied networks, in either policy mode.</summary>
    public static bool IsOn(ClusterSpec spec) => spec.Policies.HostFirewall != false;

    /// <summary>
    /// True if the node also drops connections to every port that no rule opens. By default, that is part of enforcement on validator
    /// workers. Control planes are excluded, because load balancers connect from addresses that the spec does not list.
    /// </summary>
    public static bool Blocks(ClusterSpec spec, NodeSpec node) =>
        spec.Policies.HostFirewall ?? (IsEnforced(spec, node) && CanBlock(spec, node));

    /// <summary>
    /// Describes the risk of blocking on a node with an IPv6 address; null for other nodes. Talos then accepts only 5 ICMPv6 packets per
    /// second, including neighbor discovery, so anyone can make the node unreachable with pings.
    /// </summary>
    public static string? Ipv6Risk(NodeSpec node) =>
        NodeAddresses.Collect([node]).FirstOrDefault(IsIpv6) is { } address
            ? $"{node.Name} has the IPv6 address {address.Split('/')[0]}, "
                + "and with this firewall anyone can cut it off with 20 pings per second"
            : null;

    private static bool IsEnforced(ClusterSpec spec, NodeSpec node) =>
        spec.Policies is { Enabled: true, Audit: false } && node.Role == NodeRole.Worker && ValidatorNodes.Contains(node);

    /// <summary>Blocking restricts the Talos API, so it needs the IP addresses of the operators and of all nodes.</summary>
    private static bool CanBlock(ClusterSpec spec, NodeSpec node) =>
        spec.Network.OperatorCidrs.Count > 0 && spec.Nodes.All(other => Cidrs.Single(other.Address) is not null) && Ipv6Risk(node) is null;

    private static bool IsIpv6(string range) =>
        Cidrs.TryParse(range, out var network)
        && network.BaseAddress is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false };
}
