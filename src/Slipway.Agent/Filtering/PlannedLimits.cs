using Slipway.Agent.Configuration;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// Computes a node's effective rate limits. Validators that are missing from the stake table count as unknown senders, so while the table
/// may be incomplete, the limits for unknown senders must allow all of the protocol's traffic.
/// </summary>
internal static class PlannedLimits
{
    /// <param name="ports">The node's learned and configured ports.</param>
    /// <param name="isOurs">
    /// True if the stake table contains this node. False if there is no table, it belongs to another cluster, or the validator is not
    /// running.
    /// </param>
    /// <param name="isCurrent">True if the stake table is up to date. Otherwise some unknown senders may be new peers.</param>
    /// <param name="awaitsTable">
    /// True if the configured limits assume a stake table that is currently missing. Limits that are too low for validators are then
    /// suspended, because the guard would mistake normal traffic for a flood.
    /// </param>
    public static IReadOnlyList<LimitStatus> Create(
        LimitsConfig config,
        IReadOnlyList<PortStatus> ports,
        bool isOurs,
        bool isCurrent,
        bool awaitsTable = false
    )
    {
        var udp = ports.Where(port => port.Protocol == "udp").ToLookup(port => port.Role);

        // A validator that has named its ports has no other role on this node: Agave 4.5 has no port for votes over UDP, and a relayer
        // takes over the ports for transactions.
        List<PortRole> roles = [.. udp.Select(role => role.Key), .. ports.Any(port => port.Learnt) ? LimitTable.LearntRoles : []];
        var table = Index(config.Overrides, roles);
        var defaults = Index([], roles);
        return [.. LimitTable.Roles.SelectMany(_ => LimitTable.Groups, Status)];

        LimitStatus Status(PortRole role, PeerGroup group)
        {
            var cap = Choose(role, group, LimitScope.Source);
            var pool = Choose(role, group, LimitScope.Total);
            var newcomers = group == PeerGroup.Unknown ? Choose(role, group, LimitScope.Newcomers).Limit : null;
            var reserves = PeerReserves.Beside(pool);
            // Without a current stake table, unknown senders may be validators, for which the default limit of one sender is too low. That
            // limit is then soft: a sender may exceed it while the pool has room.
            var mayBeValidator = !isOurs || !isCurrent;
            var isDefaultForUnknown = group == PeerGroup.Unknown && !cap.IsConfigured;
            var isSourceSoft = isDefaultForUnknown && pool.Limit is not null && (mayBeValidator || LimitTable.WaitsForLoss(role));
            var source = isDefaultForUnknown && !isOurs && !isSourceSoft ? null : cap.Limit;
            return new LimitStatus
            {
                Role = role,
                Group = group,
                SourceRate = source?.PacketsPerSecond,
                SourceBurst = source?.Burst,
                TotalRate = pool.Limit?.PacketsPerSecond,
                TotalBurst = pool.Limit?.Burst,
                NewcomerRate = newcomers?.PacketsPerSecond,
                NewcomerBurst = newcomers?.Burst,
                IsFlat = group == PeerGroup.Staked && !(config.IsWeighted && cap.IsConfigured),
                IsSourceSoft = isSourceSoft,
                ReservesRate = reserves?.Shared,
                LeastReserveRate = reserves?.Least,
                LeastReserveBurst = reserves is null ? null : PeerReserves.FindLeast(role, group)?.Burst,
                ProtectsQuietPorts = udp[role].Sum(range => range.Last - range.First + 1) > 1,
            };
        }

        LimitEntry Choose(PortRole role, PeerGroup group, LimitScope scope)
        {
            var entry = table[(role, group, scope)];
            if (group != PeerGroup.Unknown || role is PortRole.Rpc or PortRole.Fragment)
            {
                return entry;
            }

            var isSuspended = awaitsTable && entry.Limit?.PacketsPerSecond < LimitTable.HonestRate(role, PeerGroup.Known, scope);
            return entry.IsConfigured && !isSuspended ? entry : ChooseDefaultForUnknown(role, scope);
        }

        LimitEntry ChooseDefaultForUnknown(PortRole role, LimitScope scope)
        {
            var usual = defaults[(role, PeerGroup.Unknown, scope)];
            return scope switch
            {
                LimitScope.Total when !isOurs || !isCurrent => usual with { Limit = defaults[(role, PeerGroup.Known, scope)].Limit },
                LimitScope.Newcomers when !isOurs => usual with { Limit = usual.Limit! with { Burst = LimitTable.ClusterBurst } },
                _ => usual,
            };
        }
    }

    private static Dictionary<(PortRole, PeerGroup, LimitScope), LimitEntry> Index(
        IReadOnlyList<LimitOverride> overrides,
        List<PortRole> roles
    ) => LimitTable.Create(overrides, roles).ToDictionary(entry => (entry.Role, entry.Group, entry.Scope));
}
