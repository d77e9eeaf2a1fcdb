namespace Slipway.Core.Spec;

/// <summary>Combines <c>policies.gossip</c> with the fixed ports of a node's <see cref="ClientBuild"/>.</summary>
internal static class ClientPorts
{
    /// <summary>Lists all UDP ports that a node's XDP filter inspects.</summary>
    public static IReadOnlyList<PortRange> ListFiltered(ClusterSpec spec, NodeSpec node) =>
        [spec.Policies.Gossip, .. ListBuildPorts([node], "udp", except: [spec.Policies.Gossip])];

    /// <summary>
    /// Lists the ports that these nodes open to everybody in addition to <c>policies.gossip</c>. The RPC ports and the ports in
    /// <c>policies.open</c> are left out, because they have their own lists of allowed sources.
    /// </summary>
    /// <param name="protocol">"udp" or "tcp".</param>
    public static IReadOnlyList<PortRange> ListAdditional(ClusterSpec spec, IEnumerable<NodeSpec> nodes, string protocol)
    {
        var named = PortOpening.All(spec.Policies).Where(opening => opening.Protocol == protocol).Select(opening => opening.Ports);
        PortRange[] rpc = protocol == "tcp" ? [spec.Policies.Rpc] : [];
        return [.. ListBuildPorts(nodes, protocol, except: [spec.Policies.Gossip, .. rpc, .. named.OfType<PortRange>()])];
    }

    private static IEnumerable<PortRange> ListBuildPorts(IEnumerable<NodeSpec> nodes, string protocol, IEnumerable<PortRange> except)
    {
        var builds = nodes.Select(node => ClientBuild.ForClient(node.Client)).Distinct();
        var ports = builds.SelectMany(build => protocol == "tcp" ? build.TcpPorts : build.UdpPorts);
        foreach (var taken in except)
        {
            ports = ports.SelectMany(range => range.Without(taken));
        }

        return ports;
    }
}
