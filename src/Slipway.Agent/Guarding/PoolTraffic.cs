using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>The current traffic of one pool (a group of senders that share a rate limit). All rates are packets per second.</summary>
internal sealed record PoolTraffic
{
    /// <summary>
    /// The rejected packets per second above which traffic can count as abnormal. A validator client can handle a lower rate without the
    /// filter.
    /// </summary>
    private const int MinRejectedRate = 5000;

    /// <summary>
    /// The highest rate that counts as normal in any pool. On mainnet, the busiest pool has about 71,000 packets per second: Alpenglow's
    /// votes at their highest rate, and repair after a restart.
    /// </summary>
    private const int MaxNormalRate = 80_000;

    public required PoolId Pool { get; init; }

    /// <summary>The configured or default rate limits of the pool; null for a role or group without rate limits.</summary>
    public required LimitStatus? Limits { get; init; }

    /// <summary>The pool's rate; null if it is unlimited.</summary>
    public int? Limit => Limits?.TotalRate;

    /// <summary>All packets sent to this pool in the last second, including those that the filter drops.</summary>
    public required double Sent { get; init; }

    /// <summary>Like <see cref="Sent"/>, but only since the previous reading.</summary>
    public required double SentNow { get; init; }

    public required double Accepted { get; init; }

    /// <summary>The packets that the filter dropped or would drop.</summary>
    public required double Rejected { get; init; }

    /// <summary>The part of <see cref="Rejected"/> that exceeded the rate limit of a single sender.</summary>
    public required double OverSourceLimit { get; init; }

    /// <summary>The part of <see cref="Rejected"/> that broke a rule other than a rate limit.</summary>
    public required double Invalid { get; init; }

    /// <summary>The rate of packets that passed the filter since the previous reading, minus those lost after the filter.</summary>
    public required double Handled { get; init; }

    /// <summary>True if the node lost packets anywhere since the previous reading.</summary>
    public required bool HasLoss { get; init; }

    /// <summary>True if the previous reading showed packet loss.</summary>
    public required bool FollowsLoss { get; init; }

    /// <summary>
    /// The packets lost since the previous reading in places that this pool can overload: NIC rings, CPU backlogs and the sockets of its
    /// role.
    /// </summary>
    public required double OwnLoss { get; init; }

    /// <summary><see cref="OwnLoss"/> divided by the number of the pool's packets that passed the filter.</summary>
    public required double LossRatio { get; init; }

    public bool HasOwnLoss => OwnLoss >= FloodGuard.MinLoss;

    public bool IsAbnormallyHigh => Sent > NormalRate;

    /// <summary>True if senders stay far above their own rate limit. A soft limit is no measure of that.</summary>
    public bool HasFastSender => Limits is { IsSourceSoft: false } && OverSourceLimit > MinRejectedRate;

    /// <summary>True if the traffic has used up the pool's burst, and stays above its rate.</summary>
    public bool IsOverLimit => Sent > Limit && Rejected - Invalid > MinRejectedRate;

    /// <summary>
    /// True if the filter rejects most of the pool's packets. For staked and known peers, only invalid packets count, because those peers
    /// may legitimately exceed their rate limits.
    /// </summary>
    public bool IsMostlyRejected => (Pool.IsOfPeers ? Invalid : Rejected) > Math.Max(Accepted, MinRejectedRate);

    public bool IsAbnormal => IsAbnormallyHigh || IsMostlyRejected || HasFastSender;

    /// <summary>
    /// Half of the pool's rate, because a default rate is twice the highest rate of legitimate senders. An unlimited pool has the
    /// threshold of its default.
    /// </summary>
    public double NormalRate
    {
        get
        {
            if (Limit is { } limit)
            {
                return Math.Min((double)limit / LimitTable.Headroom, MaxNormalRate);
            }

            // An unlimited pool needs a threshold too, because a flood must activate the payload checks and the per-source limits.
            var hasDefault = LimitTable.Roles.Contains(Pool.Role) && LimitTable.Groups.Contains(Pool.Group);
            return hasDefault
                ? Math.Min(LimitTable.HonestRate(Pool.Role, Pool.Group, LimitScope.Total), MaxNormalRate)
                : double.PositiveInfinity;
        }
    }
}
