namespace Slipway.Core.Policies;

/// <summary>The source addresses of a cluster's machines, as CIDRs.</summary>
/// <param name="Nodes">The addresses of all machines, including the control planes.</param>
internal sealed record MemberAddresses(IReadOnlySet<string> Nodes, IReadOnlySet<string> ControlPlanes)
{
    public static MemberAddresses None { get; } = new(new HashSet<string>(), new HashSet<string>());

    public bool IsEmpty => Nodes.Count == 0 && ControlPlanes.Count == 0;

    /// <summary>These addresses without the networks among them.</summary>
    public MemberAddresses SingleAddresses => Where(Cidrs.IsSingle);

    /// <summary>Returns the addresses that the spec gives these nodes. A virtual IP counts, because an IPv6 one becomes a source.</summary>
    public static MemberAddresses FromSpec(ClusterSpec spec, IEnumerable<NodeSpec> nodes) =>
        Combine(
            from node in nodes
            let network = spec.NetworkOf(node)
            select Create(network.Sources.Concat(network.VirtualIps.Select(address => $"{address}")), node.Role == NodeRole.ControlPlane)
        );

    /// <param name="addresses">The IP addresses or CIDRs of one machine. Other text is ignored.</param>
    public static MemberAddresses Create(IEnumerable<string> addresses, bool isControlPlane)
    {
        var ranges = Cidrs.ParseAll(addresses).Select(range => $"{range}").ToHashSet();
        return new(ranges, isControlPlane ? ranges : None.ControlPlanes);
    }

    public static MemberAddresses Combine(params IEnumerable<MemberAddresses> parts)
    {
        var all = parts.ToList();
        return new(all.SelectMany(part => part.Nodes).ToHashSet(), all.SelectMany(part => part.ControlPlanes).ToHashSet());
    }

    public MemberAddresses Except(MemberAddresses other) =>
        new(Nodes.Except(other.Nodes).ToHashSet(), ControlPlanes.Except(other.ControlPlanes).ToHashSet());

    public MemberAddresses Where(Func<string, bool> keeps) => new(Nodes.Where(keeps).ToHashSet(), ControlPlanes.Where(keeps).ToHashSet());

    /// <summary>Lists the addresses of a group in numerical order.</summary>
    public IEnumerable<string> Select(NodeGroup group) =>
        (
            group switch
            {
                NodeGroup.All => Nodes.Union(ControlPlanes),
                NodeGroup.ControlPlanes => ControlPlanes,
                _ => [],
            }
        ).OrderBy(range => Cidrs.SortKey(range.Split('/')[0]) + range, StringComparer.Ordinal);
}
