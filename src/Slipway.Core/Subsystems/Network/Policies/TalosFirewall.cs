using System.ComponentModel;
using System.Net.Sockets;

namespace Slipway.Core.Policies;

/// <summary>
/// Decides which nodes enable Talos' ingress firewall. The firewall is active from boot, whereas Cilium's policies protect a node only once
/// its agent has loaded them (measured: 27 s).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TalosFirewall
{
    /// <summary>
    /// True if the firewall is enabled on the node. By default, it is enabled only on nodes where Cilium also enforces policies, and it
    /// opens the same host ports as those policies. In audit mode it is therefore off by default, and Cilium's audit reports show in
    /// advance which traffic both would block.
    /// </summary>
    public static bool IsOn(ClusterSpec spec, NodeSpec node) =>
        spec.Policies.HostFirewall ?? (HasGap(spec, node) && Obstacle(spec, node) is null);

    /// <summary>
    /// Returns why validator nodes are unprotected between a reboot and the start of Cilium's agent; null if they are protected.
    /// </summary>
    public static string? WhyOpen(ClusterSpec spec) =>
        spec.Policies.HostFirewall is null
            ? spec.Nodes.Where(node => HasGap(spec, node)).Select(node => Obstacle(spec, node)).FirstOrDefault(reason => reason is not null)
            : null;

    /// <summary>
    /// Describes the firewall's risk for a node with an IPv6 address; null for other nodes. Talos accepts only 5 ICMPv6 packets per second,
    /// including neighbor discovery, so anyone can make the node unreachable with pings.
    /// </summary>
    public static string? Ipv6Risk(NodeSpec node) =>
        NodeAddresses.Collect([node]).FirstOrDefault(IsIpv6) is { } address
            ? $"{node.Name} has the IPv6 address {address.Split('/')[0]}, "
                + "and with this firewall anyone can cut it off with 20 pings per second"
            : null;

    /// <summary>
    /// True for a validator worker with enforced policies, which is unprotected from boot until Cilium starts. Control planes are excluded,
    /// because load balancers must reach them and the spec does not list the load balancers' addresses.
    /// </summary>
    private static bool HasGap(ClusterSpec spec, NodeSpec node) =>
        spec.Policies is { Enabled: true, Audit: false } && node.Role == NodeRole.Worker && ValidatorNodes.Contains(node);

    /// <summary>
    /// Returns why the firewall cannot be enabled by default, or null. The firewall identifies operators and nodes only by IP address.
    /// </summary>
    private static string? Obstacle(ClusterSpec spec, NodeSpec node) =>
        spec.Network.OperatorCidrs.Count == 0 ? "network.operatorCIDRs is empty"
        : spec.Nodes.FirstOrDefault(other => Cidrs.Single(other.Address) is null) is { } named
            ? $"the address of {named.Name} is the DNS name {named.Address}"
        : Ipv6Risk(node);

    private static bool IsIpv6(string range) =>
        Cidrs.TryParse(range, out var network)
        && network.BaseAddress is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false };
}
