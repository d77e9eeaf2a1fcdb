using Slipway.Xdp;
using Slipway.Xdp.Limits;

namespace Slipway.Agent.Configuration;

/// <summary>Reads the rate limits, which are set per peer group and can be overridden per port role.</summary>
internal static partial class ConfigReader
{
    private const int HighestBurst = 1_000_000;

    /// <summary>
    /// The highest configurable rate, in packets per second: the largest burst on each of the Talos kernel's 250 ticks per second.
    /// </summary>
    private const int HighestRate = 250 * HighestBurst;

    private static LimitsConfig Limits(ConfigSection section) =>
        new()
        {
            Overrides =
            [
                .. Overrides(section, role: null),
                .. section.Object<LimitOverride[]>("roles", [], roles =>
                    [.. LimitTable.Roles.SelectMany(role => roles.Object(EnumNames.Format(role), [], groups => Overrides(groups, role)))]
                ),
            ],
            IsWeighted = section.Boolean("weights") ?? true,
        };

    private static LimitOverride[] Overrides(ConfigSection groups, PortRole? role) =>
        [.. LimitTable.Groups.SelectMany(group => groups.Object(EnumNames.Format(group), [], scopes => Overrides(scopes, role, group)))];

    private static LimitOverride[] Overrides(ConfigSection scopes, PortRole? role, PeerGroup group)
    {
        List<LimitOverride> found = [];
        foreach (var scope in LimitTable.Scopes(group))
        {
            if (scopes.Find(EnumNames.Format(scope)) is { } value && TryRate(value, out var limit))
            {
                found.Add(new LimitOverride(role, group, scope, limit));
            }
        }

        return [.. found];
    }

    /// <summary>Parses a rate limit. "none" disables the limit, whereas an absent key selects the default.</summary>
    private static bool TryRate(ConfigValue value, out RateLimit? result)
    {
        result = null;
        if (value.Text == "none")
        {
            return true;
        }

        result = ConfigSection.Read<RateLimit?>(value, null, section =>
        {
            section.Require("packetsPerSecond");
            var packets = section.Integer("packetsPerSecond", 1, 1, HighestRate);
            // The burst is stored as a 32-bit count of 1/4096 packets (bpf/solana_xdp.h), so it cannot exceed 1,048,575.
            return new RateLimit(packets, section.Integer("burst", Math.Min(packets, HighestBurst), 1, HighestBurst));
        });
        return result is not null;
    }
}
