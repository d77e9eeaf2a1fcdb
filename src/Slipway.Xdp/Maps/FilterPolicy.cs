using System.Net;

namespace Slipway.Xdp.Maps;

/// <summary>The filter's settings, apart from ports and peers. It is swapped whole: no packet is judged by half of it.</summary>
public sealed record FilterPolicy
{
    /// <summary>Nothing is ours, nothing is limited: everything passes.</summary>
    public static FilterPolicy Empty { get; } = new();

    /// <summary>The node's addresses, at most 8 of each family; traffic to others passes at once.</summary>
    public IReadOnlyList<IPAddress> OwnAddresses { get; init; } = [];

    /// <summary>The cluster's shred version (getClusterNodes of the own entry); 0 is not checked.</summary>
    public ushort ShredVersion { get; init; }

    /// <summary>The validator's identity, 32 bytes; empty is not checked.</summary>
    public ReadOnlyMemory<byte> Identity { get; init; }

    /// <summary>By role and group; unlisted pairs have no limit. Group special has none.</summary>
    public IReadOnlyDictionary<(PortRole Role, PeerGroup Group), RoleLimits> Limits { get; init; } =
        new Dictionary<(PortRole, PeerGroup), RoleLimits>();

    /// <summary>Lets pass verdicts write 4 bytes of metadata before the packet. Off by default: Cilium reads metadata.</summary>
    public bool MarkMetadata { get; init; }

    /// <summary>
    /// The DSCP (0 to 63) that accepted packets get by their group, 0 where none is named; null leaves all packets as they came.
    /// </summary>
    public IReadOnlyDictionary<PeerGroup, byte>? MarkDscp { get; init; }

    /// <summary>CPUs (at most 8) that take what unknown sources send beyond their limits; empty: it is dropped.</summary>
    public IReadOnlyList<int> QuarantineCpus { get; init; } = [];

    /// <summary>Packets that may wait on each of them; a full queue drops quarantined packets only.</summary>
    public int QuarantineQueue { get; init; } = 512;

    /// <summary>A number for people and metrics.</summary>
    public ulong Generation { get; init; }
}

/// <summary>The limits of a role and group. Both are needed: a source of its own has a fresh burst each time it is forged.</summary>
/// <param name="Source">Limit for each source of the group; doubled by each step of a stakeholder's weight.</param>
/// <param name="Total">Limit for all sources of the group together.</param>
public readonly record struct RoleLimits(BucketLimit Source, BucketLimit Total)
{
    /// <summary>Group unknown only: limit for all strangers together that were not heard before.</summary>
    public BucketLimit Newcomers { get; init; }

    /// <summary>Group staked only: weight does not count.</summary>
    public bool IsFlat { get; init; }

    /// <summary>Group unknown only: a stranger may exceed <see cref="Source"/> while half of <see cref="Total"/> is left.</summary>
    internal bool IsSourceSoft { get; init; }

    /// <summary>What the peers may send beside an exhausted <see cref="Total"/>. Each has its part of it.</summary>
    internal BucketLimit Reserves { get; init; }

    /// <summary>The least reserve of a peer that has a part.</summary>
    internal BucketLimit LeastReserve { get; init; }

    /// <summary>A quiet port may overdraw an exhausted <see cref="Total"/>. All groups of a role must agree on this.</summary>
    internal bool ProtectsQuietPorts { get; init; }
}
