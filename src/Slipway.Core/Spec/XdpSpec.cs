using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>The XDP filter on validator nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record XdpSpec
{
    public FilterMode Mode { get; init; } = FilterMode.Off;

    /// <summary>Version of the extension on the nodes; null for whichever their installer has.</summary>
    public ReleaseVersion? Version { get; init; }

    /// <summary>Null: nobody's stake is known, so no sender has priority.</summary>
    public StakeSpec? Stake { get; init; }

    /// <summary>Networks that count as known senders although they are not in gossip, such as a feed of shreds.</summary>
    public IReadOnlyList<string> Known { get; init; } = [];

    /// <summary>Null: the agent's defaults.</summary>
    public LimitsSpec? Limits { get; init; }

    /// <summary>Strangers' excess goes into the <see cref="Layouts.NodeQuarantine"/>, and is not dropped at once.</summary>
    internal bool Quarantine { get; init; }

    /// <summary>Null: packets pass unchanged.</summary>
    internal MarksSpec? Marks { get; init; }
}

/// <summary>The filter puts these marks on the packets that it passes. Once one group has a DSCP, the others get 0.</summary>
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

    /// <summary>Counts what it would drop and drops nothing.</summary>
    Observe,

    Enforce,

    /// <summary>Enforces in a flood, and observes otherwise. Peers are dropped only after the node has lost packets.</summary>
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

    /// <summary>Limits for ports of one role, such as <c>serve-repair</c>; they have no roles of their own.</summary>
    public IReadOnlyDictionary<string, LimitsSpec>? Roles { get; init; }
}

/// <summary>The limits of one group of senders.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupLimitsSpec
{
    /// <summary>For each sender.</summary>
    public RateSpec? Source { get; init; }

    /// <summary>For all senders of the group together.</summary>
    public RateSpec? Total { get; init; }

    /// <summary>Strangers only: for all of them together that were not heard before.</summary>
    public RateSpec? Newcomers { get; init; }
}

/// <summary>A token bucket.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RateSpec
{
    /// <summary>Null for no limit.</summary>
    public int? PacketsPerSecond { get; init; }

    /// <summary>Null for the packets of one second.</summary>
    public int? Burst { get; init; }
}

/// <summary>Where the filter's agents learn who has stake. Exactly one of the two.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StakeSpec
{
    /// <summary>A Solana RPC: by https, or the validator's own on the node by http.</summary>
    public Uri? Rpc { get; init; }

    /// <summary>Path of a list, absolute or relative to cluster.yaml, that travels in the machine config.</summary>
    public string? File { get; init; }

    /// <summary>Line in the spec, for findings.</summary>
    public int FileLine { get; init; }
}
