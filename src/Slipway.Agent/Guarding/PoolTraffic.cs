using Slipway.Xdp.Limits;

namespace Slipway.Agent.Guarding;

/// <summary>The current traffic of one pool. All rates are packets per second.</summary>
internal sealed record PoolTraffic
{
    /// <summary>Fewer rejected packets per second do not trouble a client, whatever the limits say.</summary>
    private const int MinRejectedRate = 5000;

    public required PoolId Pool { get; init; }

    /// <summary>The configured or default rate of the pool; null if it is unlimited.</summary>
    public required int? Limit { get; init; }

    /// <summary>Everything that was sent in the last second. This rate does not depend on what the filter drops.</summary>
    public required double Sent { get; init; }

    public required double Accepted { get; init; }

    /// <summary>The packets that the filter dropped or would drop.</summary>
    public required double Rejected { get; init; }

    /// <summary>The packets that got past the filter since the previous reading, less those that the node lost afterwards.</summary>
    public required double Handled { get; init; }

    /// <summary>The node's lost packets since the previous reading, per packet of this pool that got past the filter.</summary>
    public required double LossRatio { get; init; }

    /// <summary>True above half of the pool, which by default is the highest rate that the protocol expects.</summary>
    public bool IsAbnormallyHigh => Sent > NormalRate;

    /// <summary>
    /// True if most packets of senders other than peers are invalid or over a limit. Clients discard such traffic in their own queues,
    /// where the kernel sees no loss.
    /// </summary>
    public bool IsMostlyRejected => !Pool.IsOfPeers && Rejected > Math.Max(Accepted, MinRejectedRate);

    private double NormalRate
    {
        get
        {
            if (Limit is { } limit)
            {
                return (double)limit / LimitTable.Headroom;
            }

            // Without a pool, a flood must still activate the content rules and the per-source limits.
            var hasDefault = LimitTable.Roles.Contains(Pool.Role) && LimitTable.Groups.Contains(Pool.Group);
            return hasDefault ? LimitTable.HonestRate(Pool.Role, Pool.Group, LimitScope.Total) : double.PositiveInfinity;
        }
    }
}
