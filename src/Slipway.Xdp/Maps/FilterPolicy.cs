using System.Net;

namespace Slipway.Xdp.Maps;

/// <summary>
/// The filter's settings, apart from ports and peers. A policy is replaced atomically, so no packet sees a mix of two policies.
/// </summary>
public sealed record FilterPolicy
{
    /// <summary>A policy without addresses or rate limits, which passes all packets.</summary>
    public static FilterPolicy Empty { get; } = new();

    /// <summary>The node's addresses, at most 8 per family. Traffic to other addresses passes unfiltered.</summary>
    public IReadOnlyList<IPAddress> OwnAddresses { get; init; } = [];

    /// <summary>The cluster's shred version, from this node's entry in getClusterNodes; 0 disables the check.</summary>
    public ushort ShredVersion { get; init; }

    /// <summary>The validator's 32-byte identity; empty disables the check.</summary>
    public ReadOnlyMemory<byte> Identity { get; init; }

    /// <summary>The rate limits by role and group. Unlisted pairs and the Special group have no limit.</summary>
    public IReadOnlyDictionary<(PortRole Role, PeerGroup Group), RoleLimits> Limits { get; init; } =
        new Dictionary<(PortRole, PeerGroup), RoleLimits>();

    /// <summary>Whether passed packets get 4 bytes of XDP metadata. Off by default, because Cilium also reads that metadata.</summary>
    public bool MarkMetadata { get; init; }

    /// <summary>
    /// The DSCP value (0 to 63) to set on accepted packets, by group. Unlisted groups get 0. Null leaves all packets unchanged.
    /// </summary>
    public IReadOnlyDictionary<PeerGroup, byte>? MarkDscp { get; init; }

    /// <summary>
    /// Up to 8 CPUs that process packets from unknown senders over their rate limits. If empty, those packets are dropped.
    /// </summary>
    public IReadOnlyList<int> QuarantineCpus { get; init; } = [];

    /// <summary>The queue length, in packets, of each quarantine CPU. A full queue drops only quarantined packets.</summary>
    public int QuarantineQueue { get; init; } = 512;

    /// <summary>The policy's generation number, used only for status and metrics.</summary>
    public ulong Generation { get; init; }
}

/// <summary>
/// The rate limits of a role and group. The shared limit is needed in addition to the per-source limit, because each spoofed address gets a
/// fresh burst.
/// </summary>
/// <param name="Source">The limit for each source in the group. It doubles with each step of a staked peer's weight.</param>
/// <param name="Total">Limit for all sources of the group together.</param>
public readonly record struct RoleLimits(BucketLimit Source, BucketLimit Total)
{
    /// <summary>The shared limit for senders that have not been seen before. Applies only to the Unknown group.</summary>
    public BucketLimit Newcomers { get; init; }

    /// <summary>True to ignore peers' weights. Applies only to the Staked group.</summary>
    public bool IsFlat { get; init; }

    /// <summary>
    /// True if a sender may exceed <see cref="Source"/> while at least half of the burst of <see cref="Total"/> remains. Applies only to
    /// the Unknown group.
    /// </summary>
    internal bool IsSourceSoft { get; init; }

    /// <summary>The extra rate that peers may send after <see cref="Total"/> is exhausted. Each peer has a share of it.</summary>
    internal BucketLimit Reserves { get; init; }

    /// <summary>The minimum rate that a peer with a share of <see cref="Reserves"/> gets, however small its share is.</summary>
    internal BucketLimit LeastReserve { get; init; }

    /// <summary>
    /// True if a port with little traffic may exceed an exhausted <see cref="Total"/>. Must be the same for all groups of a role.
    /// </summary>
    internal bool ProtectsQuietPorts { get; init; }
}
