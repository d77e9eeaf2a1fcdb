using System.ComponentModel;
using System.Net.Sockets;

namespace Slipway.Core.Policies;

/// <summary>
/// On which nodes Talos' own firewall is on. It works from boot on; Cilium's policies on a node do so only when its agent has them, which
/// was measured as 27 s.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TalosFirewall
{
    /// <summary>
    /// Where the spec does not decide, the firewall is on where Cilium drops packets too, and opens whatever Cilium's policies open to a
    /// service of the node. So audit mode drops nothing, and its reports tell beforehand who would be cut off.
    /// </summary>
    public static bool IsOn(ClusterSpec spec, NodeSpec node) =>
        spec.Policies.HostFirewall ?? (HasGap(spec, node) && Obstacle(spec, node) is null);

    /// <summary>Why validator nodes are open after a reboot until Cilium's agent has its rules; null when they are not.</summary>
    public static string? WhyOpen(ClusterSpec spec) =>
        spec.Policies.HostFirewall is null
            ? spec.Nodes.Where(node => HasGap(spec, node)).Select(node => Obstacle(spec, node)).FirstOrDefault(reason => reason is not null)
            : null;

    /// <summary>
    /// Talos takes 5 ICMPv6 packets a second, and neighbours find each other by those: anybody's pings keep all others from a node. Null
    /// for nodes without addresses of IPv6.
    /// </summary>
    public static string? Ipv6Risk(NodeSpec node) =>
        NodeAddresses.Collect([node]).FirstOrDefault(IsIpv6) is { } address
            ? $"{node.Name} has the IPv6 address {address.Split('/')[0]}, "
                + "and with this firewall anyone can cut it off with 20 pings per second"
            : null;

    /// <summary>Control planes are left out: load balancers must reach them, and no spec names those.</summary>
    private static bool HasGap(ClusterSpec spec, NodeSpec node) =>
        spec.Policies is { Enabled: true, Audit: false } && node.Role == NodeRole.Worker && ValidatorNodes.Contains(node);

    /// <summary>It knows people and nodes by their addresses alone.</summary>
    private static string? Obstacle(ClusterSpec spec, NodeSpec node) =>
        spec.Network.OperatorCidrs.Count == 0 ? "network.operatorCIDRs is empty"
        : spec.Nodes.FirstOrDefault(other => Cidrs.Single(other.Address) is null) is { } named
            ? $"the address of {named.Name} is the DNS name {named.Address}"
        : Ipv6Risk(node);

    private static bool IsIpv6(string range) =>
        Cidrs.TryParse(range, out var network)
        && network.BaseAddress is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false };
}
