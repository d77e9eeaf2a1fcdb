using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Reference;

/// <summary>
/// All that a verdict rests on apart from the packet and the buckets: what the loader writes into the program's maps, in the
/// shapes that a person would write it down in.
/// </summary>
public sealed record FilterTables
{
    /// <summary>Selects how drops are handled.</summary>
    public required FilterMode Mode { get; init; }

    /// <summary>The node's own addresses: everything else is none of the filter's business.</summary>
    public required IReadOnlySet<PacketAddress> Own { get; init; }

    /// <summary>Roles of the node's UDP ports; ports that are not named have no role.</summary>
    public IReadOnlyDictionary<ushort, PortRole> UdpRoles { get; init; } = new Dictionary<ushort, PortRole>();

    /// <summary>Roles of the node's TCP ports; ports that are not named have no role.</summary>
    public IReadOnlyDictionary<ushort, PortRole> TcpRoles { get; init; } = new Dictionary<ushort, PortRole>();

    /// <summary>Addresses that are listed by themselves, the node's own among them.</summary>
    public IReadOnlyDictionary<PacketAddress, PeerMeta> Peers { get; init; } = new Dictionary<PacketAddress, PeerMeta>();

    /// <summary>Networks, in any order: the longest that fits counts.</summary>
    public IReadOnlyList<PrefixRule> Prefixes { get; init; } = [];

    /// <summary>The cluster's shred version (getClusterNodes); 0 when it is not to be checked.</summary>
    public ushort ShredVersion { get; init; }

    /// <summary>The validator's identity, 32 bytes; empty or all zero when recipients are not to be checked.</summary>
    public ReadOnlyMemory<byte> Identity { get; init; }

    /// <summary>Limits by role and group; unlisted pairs have no limit.</summary>
    public IReadOnlyDictionary<(PortRole Role, PeerGroup Group), LimitPair> Limits { get; init; } =
        new Dictionary<(PortRole, PeerGroup), LimitPair>();

    /// <summary>CPUs that take what unknown sources send beyond their limits; empty when it is dropped.</summary>
    public IReadOnlyList<uint> QuarantineCpus { get; init; } = [];

    /// <summary>The agent's last sign of life is older than allowed: drops that depend on its tables are suspended.</summary>
    public bool AgentIsSilent { get; init; }

    /// <summary>The pools whose packets pass in mode enforce too, unless their sender is banned.</summary>
    internal IReadOnlyList<PoolId> Spared { get; init; } = [];

    /// <summary>By which sources share buckets; of no matter when no buckets are given.</summary>
    public SourceHash Hash { get; init; }

    /// <summary>
    /// A CPU pays at most burst >> this ahead into a peer's bucket: 3 + log2 of the CPUs, so that all of them pay an eighth.
    /// </summary>
    public int CreditShift { get; init; } = 3;

    /// <summary>Classifies an address: listed by itself, or by the longest prefix, or unknown.</summary>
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
    /// <summary>Group unknown only: limit for all strangers together that were not heard before.</summary>
    public Limit Newcomers { get; init; }

    /// <summary>Group staked only: weight does not count.</summary>
    public bool IsFlat { get; init; }

    /// <summary>Group unknown only: a stranger may exceed <see cref="Source"/> while half of <see cref="Total"/> is left.</summary>
    internal bool IsSourceSoft { get; init; }

    /// <summary>What the peers may send beside an exhausted <see cref="Total"/>. Each has its part of it.</summary>
    internal Limit Reserves { get; init; }

    /// <summary>The least reserve of a peer that has a part.</summary>
    internal Limit LeastReserve { get; init; }

    /// <summary>A quiet port may overdraw an exhausted <see cref="Total"/>. All groups of a role must agree on this.</summary>
    internal bool ProtectsQuietPorts { get; init; }
}

/// <summary>A network of the operator's list; asked only for addresses that are not listed by themselves.</summary>
/// <param name="Network">Its bits beyond the length do not matter.</param>
/// <param name="Length">0 to 32, or to 128.</param>
/// <param name="Meta">The classification of its addresses.</param>
public sealed record PrefixRule(PacketAddress Network, int Length, PeerMeta Meta);
