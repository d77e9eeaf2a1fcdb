using Slipway.Agent.Configuration;
using Slipway.Xdp;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>Converts a plan to the policy that is written into the program's tables.</summary>
internal static class PlannedPolicy
{
    public static FilterPolicy Create(FilterPlan plan, AgentConfig config) =>
        new()
        {
            OwnAddresses = plan.OwnAddresses,
            ShredVersion = plan.ShredVersion,
            // Leave the validator's identity unset. Agave's set-identity command can change it at any time, and the filter would then drop
            // repair requests for the new identity until the next stake refresh.
            Limits = Limits(plan, config),
            MarkMetadata = config.Marks.Metadata,
            MarkDscp = config.Marks.Dscp.Count == 0 ? null : config.Marks.Dscp.ToDictionary(entry => entry.Key, entry => (byte)entry.Value),
            QuarantineCpus = config.Quarantine?.Cpus ?? [],
            QuarantineQueue = config.Quarantine?.Queue ?? FilterPolicy.Empty.QuarantineQueue,
        };

    public static RoleLimits Convert(LimitStatus limit) =>
        new(Bucket(limit.SourceRate, limit.SourceBurst), Bucket(limit.TotalRate, limit.TotalBurst))
        {
            Newcomers = Bucket(limit.NewcomerRate, limit.NewcomerBurst),
            IsFlat = limit.IsFlat,
            IsSourceSoft = limit.IsSourceSoft,
            ProtectsQuietPorts = limit.ProtectsQuietPorts,
            Reserves = Bucket(limit.ReservesRate, limit.ReservesBurst),
            LeastReserve = Bucket(limit.LeastReserveRate, limit.LeastReserveBurst),
        };

    private static Dictionary<(PortRole, PeerGroup), RoleLimits> Limits(FilterPlan plan, AgentConfig config)
    {
        var limits = plan.Limits.ToDictionary(limit => (limit.Role, limit.Group), Convert);
        if (config.Quarantine?.PacketsPerSecond is { } rate)
        {
            // The program reads the quarantine's rate limit from this entry. The burst is small so that it cannot fill a socket buffer.
            limits[(PortRole.None, PeerGroup.Unknown)] = new RoleLimits(BucketLimit.None, Bucket(rate, burst: rate / 10));
        }

        return limits;
    }

    private static BucketLimit Bucket(int? rate, int? burst) =>
        rate is { } packets ? BucketLimit.Create(packets, burst ?? packets) : BucketLimit.None;
}
