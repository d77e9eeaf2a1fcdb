using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Chooses the tunnel, its encryption and the load balancer mode from the networks that the machines report.</summary>
internal static class DraftRouting
{
    public static void WriteTunnel(CommentedYamlBuilder lines, IReadOnlyList<DraftNode> nodes)
    {
        if (FindRoutedPair(DraftNetwork.Choose(nodes, []).Select(machine => machine.Cluster)) is var (first, other))
        {
            lines.Comment(2, $"{first} and {other} are not on one L2 network, so their pods need a tunnel.");
            lines.Append(2, "tunnel: vxlan");
        }
        else
        {
            lines.Default(2, "network", "tunnel");
        }
    }

    public static void WriteCilium(CommentedYamlBuilder lines, IReadOnlyList<DraftNode> nodes, MasqueradeProfile masquerade)
    {
        var machines = DraftNetwork.Choose(nodes, []);
        var hasTunnel = FindRoutedPair(machines.Select(machine => machine.Cluster)) is not null;
        lines.Append(2, $"masquerade: {masquerade.ToString().ToLowerInvariant()}");
        lines.Append(2, "hostRouting: auto");
        if (hasTunnel && machines.Any(machine => Address(machine.Cluster) is { } own && !Cidr.Host(own.Address).IsPrivate))
        {
            lines.Comment(2, "The tunnel crosses public networks, so WireGuard encrypts the traffic between pods.");
            lines.Append(2, "values: {encryption: {enabled: true, type: wireguard}}");
        }
        else if (!hasTunnel && FindRoutedPair(machines.Select(machine => machine.Main)) is not null)
        {
            lines.Comment(
                2,
                "The private network needs no tunnel. Services use SNAT because the routers on the public links would drop the replies "
                    + "of direct server return (DSR)."
            );
            lines.Append(2, "values: {loadBalancer: {mode: snat}}");
        }
    }

    /// <summary>Finds the addresses of two links with a router between them. Links without a known address are ignored.</summary>
    private static (Cidr First, Cidr Other)? FindRoutedPair(IEnumerable<NetworkLink?> links)
    {
        var addressed = links.OfType<NetworkLink>().Where(link => Address(link) is not null).ToList();
        if (addressed is not [var first, .. var others])
        {
            return null;
        }

        var routed = others.Find(other => !first.IsNeighbor(Address(other)!.Address) || !other.IsNeighbor(Address(first)!.Address));
        return routed is null ? null : (Address(first)!, Address(routed)!);
    }

    private static Cidr? Address(NetworkLink? link) => DraftNetwork.Ipv4(link) is { IsGlobal: true } own ? own : null;
}
