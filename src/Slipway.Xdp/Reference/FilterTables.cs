using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Reference;

/// <summary>
/// All inputs to a verdict other than the packet and the buckets. This is a readable form of what the loader writes into the program's
/// maps.
/// </summary>
public sealed record FilterTables
{
    /// <summary>Selects how drops are handled.</summary>
    public required FilterMode Mode { get; init; }

    /// <summary>The node's own addresses. Traffic to other addresses is not filtered.</summary>
    public required IReadOnlySet<PacketAddress> Own { get; init; }

    /// <summary>Roles of the node's UDP ports; ports that are not named have no role.</summary>
    public IReadOnlyDictionary<ushort, PortRole> UdpRoles { get; init; } = new Dictionary<ushort, PortRole>();

    /// <summary>Roles of the node's TCP ports; ports that are not named have no role.</summary>
    public IReadOnlyDictionary<ushort, PortRole> TcpRoles { get; init; } = new Dictionary<ushort, PortRole>();

    /// <summary>The individually listed addresses, including the node's own.</summary>
    public IReadOnlyDictionary<PacketAddress, PeerMeta> Peers { get; init; } = new Dictionary<PacketAddress, PeerMeta>();

    /// <summary>The prefix rules, in any order. The longest matching prefix wins.</summary>
    public IReadOnlyList<PrefixRule> Prefixes { get; init; } = [];

    /// <summary>The cluster's shred version (getClusterNodes); 0 when it is not to be checked.</summary>
    public ushort ShredVersion { get; init; }

    /// <summary>The validator's identity, 32 bytes; empty or all zero when recipients are not to be checked.</summary>
    public ReadOnlyMemory<byte> Identity { get; init; }

    /// <summary>Limits by role and group; unlisted pairs have no limit.</summary>
    public IReadOnlyDictionary<(PortRole Role, PeerGroup Group), LimitPair> Limits { get; init; } =
        new Dictionary<(PortRole, PeerGroup), LimitPair>();

    /// <summary>The CPUs that process packets from unknown senders over their rate limits. If empty, those packets are dropped.</summary>
    public IReadOnlyList<uint> QuarantineCpus { get; init; } = [];

    /// <summary>True if the agent's heartbeat has expired, which suspends the drops that depend on the agent's data.</summary>
    public bool AgentIsSilent { get; init; }

    /// <summary>The role and sender group pairs whose packets pass even in enforce mode, unless the sender is banned.</summary>
    internal IReadOnlyList<PoolId> Spared { get; init; } = [];

    /// <summary>The hash that assigns sources to buckets. Unused if no buckets are given.</summary>
    public SourceHash Hash { get; init; }

    /// <summary>
    /// The right shift that, applied to a burst size, gives the most tokens that one CPU may take in advance for a peer. It is 3 +
    /// log2(CPUs), so all CPUs together hold at most an eighth of the burst.
    /// </summary>
    public int CreditShift { get; init; } = 3;

    /// <summary>Classifies an address by its own entry, else by the longest matching prefix, else as unknown.</summary>
    public PeerMeta Find(PacketAddress address)
    {
        if (Peers.TryGetValue(address, out var listed))
        {
            return listed;
        }

        var longest = -1;
        var meta = default(PeerMeta);
        foreach (var rule in Prefixes)
        {
            if (rule.Length > longest && address.IsIn(rule.Network, rule.Length))
            {
                longest = rule.Length;
                meta = rule.Meta;
            }
        }

        return meta;
    }
}

/// <summary>The limits of a role and group.</summary>
/// <param name="Source">Limit for each source of the group.</param>
/// <param name="Total">Limit for all sources of the group together.</param>
public readonly record struct LimitPair(Limit Source, Limit Total)
{
    /// <summary>The shared limit for senders that have not been seen before. Applies only to the Unknown group.</summary>
    public Limit Newcomers { get; init; }

    /// <summary>True to ignore peers' weights. Applies only to the Staked group.</summary>
    public bool IsFlat { get; init; }

    /// <summary>
    /// True if a sender may exceed <see cref="Source"/> while at least half of the burst of <see cref="Total"/> remains. Applies only to
    /// the Unknown group.
    /// </summary>
    internal bool IsSourceSoft { get; init; }

    /// <summary>The extra rate that peers may send after <see cref="Total"/> is exhausted. Each peer has a share of it.</summary>
    internal Limit Reserves { get; init; }

    /// <summary>The minimum rate that a peer with a share of <see cref="Reserves"/> gets, however small its share is.</summary>
    internal Limit LeastReserve { get; init; }

    /// <summary>
    /// True if a port with little traffic may exceed an exhausted <see cref="Total"/>. Must be the same for all groups of a role.
    /// </summary>
    internal bool ProtectsQuietPorts { get; init; }
}

/// <summary>A network from the operator's list. It applies only to addresses that are not listed individually.</summary>
/// <param name="Network">The network address. Bits beyond the prefix length are ignored.</param>
/// <param name="Length">The prefix length: up to 32 for IPv4 and 128 for IPv6.</param>
/// <param name="Meta">The classification of its addresses.</param>
public sealed record PrefixRule(PacketAddress Network, int Length, PeerMeta Meta);
