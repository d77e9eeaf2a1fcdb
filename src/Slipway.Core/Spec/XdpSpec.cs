using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>The XDP filter on validator nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record XdpSpec
{
    public FilterMode Mode { get; init; } = FilterMode.Off;

    /// <summary>The required extension version on the nodes; null accepts the version in their installer.</summary>
    public ReleaseVersion? Version { get; init; }

    /// <summary>The stake source. If null, the agent asks the node's validator.</summary>
    public StakeSpec? Stake { get; init; }

    /// <summary>Networks that count as known senders although they are not in gossip, such as a feed of shreds.</summary>
    public IReadOnlyList<string> Known { get; init; } = [];

    /// <summary>Overrides for the rate limits; null keeps the agent's defaults.</summary>
    public LimitsSpec? Limits { get; init; }

    /// <summary>
    /// True to send excess packets from unknown senders to the <see cref="Layouts.NodeQuarantine"/> instead of dropping them at once.
    /// </summary>
    internal bool Quarantine { get; init; }

    /// <summary>The marks for accepted packets; null leaves packets unchanged.</summary>
    internal MarksSpec? Marks { get; init; }
}

/// <summary>
/// The marks that the filter sets on accepted packets. If one class of senders has a DSCP value, classes without a value get 0.
/// </summary>
internal sealed record MarksSpec
{
    public int? StakedDscp { get; init; }

    public int? KnownDscp { get; init; }

    public int? UnknownDscp { get; init; }

    public bool Metadata { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum FilterMode
{
    Off,

    /// <summary>The filter counts the packets that it would drop, but drops none.</summary>
    Observe,

    Enforce,

    /// <summary>
    /// Enforces during a flood, and observes otherwise. Packets from peers are dropped only after the node has lost packets.
    /// </summary>
    Guard,
}

internal static class FilterModes
{
    /// <summary>True for the modes in which the filter drops packets.</summary>
    public static bool MayDrop(this FilterMode mode) => mode is FilterMode.Guard or FilterMode.Enforce;
}

/// <summary>Changes to the filter's rate limits. Null keeps the default.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LimitsSpec
{
    public GroupLimitsSpec? Unknown { get; init; }

    public GroupLimitsSpec? Known { get; init; }

    public GroupLimitsSpec? Staked { get; init; }

    /// <summary>Rate limits for the ports of one role, such as <c>serve-repair</c>. Roles cannot be nested.</summary>
    public IReadOnlyDictionary<string, LimitsSpec>? Roles { get; init; }
}

/// <summary>The rate limits of one class of senders.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupLimitsSpec
{
    /// <summary>The rate limit for each sender.</summary>
    public RateSpec? Source { get; init; }

    /// <summary>The rate limit shared by all senders of the class.</summary>
    public RateSpec? Total { get; init; }

    /// <summary>The rate limit shared by all senders that the filter has not seen before. Applies only to unknown senders.</summary>
    public RateSpec? Newcomers { get; init; }
}

/// <summary>A token bucket.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RateSpec
{
    /// <summary>Null for no limit.</summary>
    public int? PacketsPerSecond { get; init; }

    /// <summary>The bucket's size; null means one second's worth of packets, but at most 1,000,000.</summary>
    public int? Burst { get; init; }
}

/// <summary>The source from which the filter's agents learn the stakes. Exactly one of RPC and file is set.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StakeSpec
{
    /// <summary>The URL of a Solana RPC: HTTPS, or HTTP for the validator on the same node.</summary>
    public Uri? Rpc { get; init; }

    /// <summary>The text of <see cref="Rpc"/> while it refers to variables.</summary>
    internal string? UnfilledRpc { get; init; }

    /// <summary>The path of a stake list, absolute or relative to cluster.yaml. The list is embedded in the machine config.</summary>
    public string? File { get; init; }

    /// <summary>The line of cluster.yaml that names the stake file, for findings.</summary>
    public int FileLine { get; init; }
}
