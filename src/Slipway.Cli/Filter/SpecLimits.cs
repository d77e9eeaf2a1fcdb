using Slipway.Core.Spec;
using Slipway.Xdp;
using Slipway.Xdp.Limits;

namespace Slipway.Cli.Filter;

/// <summary>Converts the spec's xdp.limits to the limit overrides that the agent derives from them.</summary>
internal static class SpecLimits
{
    public static IReadOnlyList<LimitOverride> ToOverrides(LimitsSpec? limits) =>
        [
            .. ForRole(limits, null),
            .. from named in limits?.Roles ?? new Dictionary<string, LimitsSpec>()
            let role = Enum.Parse<PortRole>(named.Key.Replace("-", "", StringComparison.Ordinal), ignoreCase: true)
            from one in ForRole(named.Value, role)
            select one,
        ];

    private static IEnumerable<LimitOverride> ForRole(LimitsSpec? limits, PortRole? role) =>
        [
            .. ForGroup(limits?.Unknown, role, PeerGroup.Unknown),
            .. ForGroup(limits?.Known, role, PeerGroup.Known),
            .. ForGroup(limits?.Staked, role, PeerGroup.Staked),
        ];

    private static IEnumerable<LimitOverride> ForGroup(GroupLimitsSpec? limits, PortRole? role, PeerGroup group)
    {
        foreach (var scope in LimitTable.Scopes(group))
        {
            var rate = scope switch
            {
                LimitScope.Source => limits?.Source,
                LimitScope.Total => limits?.Total,
                _ => limits?.Newcomers,
            };
            if (rate is not null)
            {
                yield return new(role, group, scope, rate.PacketsPerSecond is { } packets ? new(packets, rate.Burst ?? packets) : null);
            }
        }
    }
}
