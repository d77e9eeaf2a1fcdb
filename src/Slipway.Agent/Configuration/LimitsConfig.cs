using Slipway.Xdp.Limits;

namespace Slipway.Agent.Configuration;

/// <summary>The limits that the file sets; <see cref="LimitTable"/> has the defaults for all others.</summary>
internal sealed record LimitsConfig
{
    public IReadOnlyList<LimitOverride> Overrides { get; init; } = [];

    /// <summary>
    /// Whether a configured per-peer limit doubles with each step of the peer's stake weight. Files that Slipway generates set this to
    /// false.
    /// </summary>
    public bool IsWeighted { get; init; } = true;
}
