using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Spec;

/// <summary>The XDP filter on validator nodes.</summary>
public sealed record XdpSpec
{
    public FilterMode Mode { get; init; } = FilterMode.Off;

    /// <summary>Version of the extension on the nodes; null for whichever their installer has.</summary>
    public ReleaseVersion? Version { get; init; }

    /// <summary>Null: nobody's stake is known, and the filter may only observe.</summary>
    public StakeSpec? Stake { get; init; }
}

public enum FilterMode
{
    Off,

    /// <summary>Counts what it would drop and drops nothing.</summary>
    Observe,

    Enforce,
}

/// <summary>Where the filter's agents learn who has stake. Exactly one of the two.</summary>
public sealed record StakeSpec
{
    /// <summary>A Solana RPC: by https, or the validator's own on the node by http.</summary>
    public Uri? Rpc { get; init; }

    /// <summary>Path of a list, absolute or relative to cluster.yaml, that travels in the machine config.</summary>
    public string? File { get; init; }

    /// <summary>Line in the spec, for findings.</summary>
    public int FileLine { get; init; }
}
