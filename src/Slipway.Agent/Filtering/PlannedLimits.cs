using Slipway.Agent.Configuration;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>Applies the table of limits to a node: strangers are limited only as far as its stake table can tell who they are.</summary>
internal static class PlannedLimits
{
    /// <param name="config">A configured limit always applies.</param>
    /// <param name="ports">The node's, learnt and configured.</param>
    /// <param name="isOurs">
    /// The stake table has this node. Otherwise it is another cluster's, the validator does not run, or no source was asked yet: anybody
    /// may be a stakeholder then, and by default strangers have no limit.
    /// </param>
    /// <param name="isCurrent">The table is confirmed. Otherwise some strangers are new peers, and their pool is as large.</param>
    public static IReadOnlyList<LimitStatus> Create(LimitsConfig config, IReadOnlyList<PortStatus> ports, bool isOurs, bool isCurrent)
    {
        var roles = ports.Where(port => port.Protocol == "udp").Select(port => port.Role).ToList();
        var table = Index(config.Overrides, roles);
        var defaults = Index([], roles);
        return [.. LimitTable.Roles.SelectMany(_ => LimitTable.Groups, Status)];

        LimitStatus Status(PortRole role, PeerGroup group)
        {
            var source = InForce(role, group, LimitScope.Source);
            var total = InForce(role, group, LimitScope.Total);
            var newcomers = group == PeerGroup.Unknown ? InForce(role, group, LimitScope.Newcomers) : null;
            var reserves = PeerReserves.Beside(table[(role, group, LimitScope.Total)]);
            var isCapped = table[(role, group, LimitScope.Source)].IsConfigured;
            return new LimitStatus
            {
                Role = role,
                Group = group,
                SourceRate = source?.PacketsPerSecond,
                SourceBurst = source?.Burst,
                TotalRate = total?.PacketsPerSecond,
                TotalBurst = total?.Burst,
                NewcomerRate = newcomers?.PacketsPerSecond,
                NewcomerBurst = newcomers?.Burst,
                IsFlat = group == PeerGroup.Staked && !(config.IsWeighted && isCapped),
                IsSourceSoft = group == PeerGroup.Unknown && !isCapped && total is not null,
                ReservesRate = reserves?.Shared,
                LeastReserveRate = reserves?.Least,
            };
        }

        RateLimit? InForce(PortRole role, PeerGroup group, LimitScope scope) =>
            table[(role, group, scope)] switch
            {
                var entry when entry.IsConfigured || group != PeerGroup.Unknown => entry.Limit,
                _ when !isOurs => null,
                var entry when isCurrent || scope != LimitScope.Total => entry.Limit,
                _ => defaults[(role, PeerGroup.Known, scope)].Limit,
            };
    }

    private static Dictionary<(PortRole, PeerGroup, LimitScope), LimitEntry> Index(
        IReadOnlyList<LimitOverride> overrides,
        List<PortRole> roles
    ) => LimitTable.Create(overrides, roles).ToDictionary(entry => (entry.Role, entry.Group, entry.Scope));
}
