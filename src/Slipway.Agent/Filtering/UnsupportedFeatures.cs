using Slipway.Agent.Configuration;
using Slipway.Xdp.Loading;

namespace Slipway.Agent.Filtering;

/// <summary>Maps the filter's optional features to their keys in the agent's configuration.</summary>
internal static class UnsupportedFeatures
{
    private static readonly (OptionalFeatures Feature, string Key, Func<AgentConfig, bool> IsWanted, string Consequence)[] s_features =
    [
        (OptionalFeatures.Metadata, "marks.metadata", config => config.Marks.Metadata, "packets carry no metadata"),
        (OptionalFeatures.Samples, "audit", config => config.Audit is not null, "dropped packets are counted, not logged"),
        (
            OptionalFeatures.Quarantine,
            "quarantine",
            config => config.Quarantine is not null,
            "unknown senders over their limit are dropped"
        ),
    ];

    public static IReadOnlyList<string> Keys(OptionalFeatures unsupported) =>
        [.. s_features.Where(entry => unsupported.HasFlag(entry.Feature)).Select(entry => entry.Key)];

    /// <summary>One message for each configured feature that this kernel lacks.</summary>
    public static IEnumerable<string> Problems(IReadOnlyList<string> unsupported, AgentConfig config) =>
        s_features
            .Where(entry => unsupported.Contains(entry.Key) && entry.IsWanted(config))
            .Select(entry => $"{entry.Key}: this kernel does not support it; {entry.Consequence}");
}
