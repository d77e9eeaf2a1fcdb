namespace Slipway.Core.Spec;

/// <summary>Combines <c>policies.gossip</c> with the fixed UDP ports of a node's <see cref="ClientBuild"/>.</summary>
internal static class ValidatorUdpPorts
{
    /// <summary>Lists all UDP ports that a node's XDP filter inspects.</summary>
    public static IReadOnlyList<PortRange> ListFiltered(ClusterSpec spec, NodeSpec node) =>
        [spec.Policies.Gossip, .. ListBuildPorts([node], except: [spec.Policies.Gossip])];

    /// <summary>
    /// Lists the ports that these nodes open to everybody in addition to <c>policies.gossip</c>. A port that <c>policies.open</c> names
    /// keeps the sources of that entry.
    /// </summary>
    public static IReadOnlyList<PortRange> ListAdditional(ClusterSpec spec, IEnumerable<NodeSpec> nodes)
    {
        var named = Opening.All(spec.Policies).Where(opening => opening.Protocol == "udp").Select(opening => opening.Ports);
        return [.. ListBuildPorts(nodes, except: [spec.Policies.Gossip, .. named.OfType<PortRange>()])];
    }

    private static IEnumerable<PortRange> ListBuildPorts(IEnumerable<NodeSpec> nodes, IEnumerable<PortRange> except)
    {
        var builds = nodes.Select(node => ClientBuild.ForClient(node.Client)).Distinct();
        var ports = builds.SelectMany(build => build.UdpPorts);
        foreach (var taken in except)
        {
            ports = ports.SelectMany(range => range.Without(taken));
        }

        return ports;
    }
}
