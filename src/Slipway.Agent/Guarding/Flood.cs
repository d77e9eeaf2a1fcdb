namespace Slipway.Agent.Guarding;

/// <summary>
/// Tracks a flood in one pool (a group of senders that share a rate limit), and adapts that limit to the node's capacity. A full RX ring or
/// socket drops packets of every sender, so the rates reserved for individual peers help only while the node keeps up.
/// </summary>
internal sealed class Flood(string cause, TimeProvider time)
{
    /// <summary>
    /// The lowest factor (<see cref="Share"/>) applied to a pool's rate limit. A minimum is needed because the packet loss may have a cause
    /// that no rate limit can fix. One eighth still allows normal mainnet traffic.
    /// </summary>
    public const double MinShare = 1.0 / 8;

    /// <summary>
    /// The highest factor (<see cref="Share"/>) applied to a pool's rate limit. A higher limit would take too long to shrink when the flood
    /// grows.
    /// </summary>
    public const double MaxShare = 8;

    private const double Growth = 0.01;

    /// <summary>
    /// The factor from loss ratio to rate limit reduction: a loss of 0.1 % lowers the limit by 1.6 %. Reduction and growth then balance at
    /// a loss below 0.1 %.
    /// </summary>
    private const double CutPerLoss = 16;

    private const double MaxCut = 0.1;

    /// <summary>The flood is over when the traffic has been normal for this time.</summary>
    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A flood also ends when <see cref="IsIndicatedBy"/> has been false for this long, even if traffic stays high, because the node may be
    /// keeping up.
    /// </summary>
    private static readonly TimeSpan s_unconfirmed = TimeSpan.FromMinutes(10);

    private long _abnormalAt;
    private long _confirmedAt;

    /// <summary>Describes the traffic that triggered flood detection.</summary>
    public string Cause => cause;

    /// <summary>The factor that is applied to the pool's rate.</summary>
    public double Share { get; private set; } = 1;

    public bool HasSeenLoss { get; private set; }

    public bool IsOver => time.GetElapsedTime(_abnormalAt) >= s_calm || time.GetElapsedTime(_confirmedAt) >= s_unconfirmed;

    /// <summary>Whether the traffic counts as a flood. Packet loss is evidence only if the pool's traffic is also abnormal.</summary>
    public static bool IsIndicatedBy(PoolTraffic traffic)
    {
        if (traffic.HasLoss)
        {
            return traffic.IsAbnormal;
        }

        // Mostly rejected traffic from unknown senders is a flood even without measured loss: a validator client can discard packets in its
        // own queues, which the kernel does not count.
        return traffic.IsMostlyRejected && !traffic.Pool.IsOfPeers;
    }

    /// <param name="maxShare">The highest factor to which the pool's rate limit may grow while the node keeps up.</param>
    public void Update(PoolTraffic traffic, double maxShare)
    {
        if (traffic.IsAbnormal)
        {
            _abnormalAt = time.GetTimestamp();
        }

        if (IsIndicatedBy(traffic))
        {
            _confirmedAt = time.GetTimestamp();
        }

        Share = Math.Clamp(ChooseShare(traffic), MinShare, maxShare);
        HasSeenLoss |= traffic.HasLoss;
    }

    private double ChooseShare(PoolTraffic traffic)
    {
        // Normal traffic always gets the full rate limit, so a reduced limit ends with the flood.
        if (!traffic.IsAbnormallyHigh || traffic.Limit is not { } limit)
        {
            return 1;
        }

        if (!traffic.HasOwnLoss)
        {
            // Grow beyond the configured limit only while the pool still rejects packets.
            var grown = Share * (1 + Growth);
            return traffic.Rejected > 0 ? grown : Math.Min(grown, Math.Max(Share, 1));
        }

        var handledShare = traffic.Handled / limit;
        var share = HasSeenLoss ? Share : Math.Max(handledShare, 1);
        if (!HasSeenLoss && !traffic.FollowsLoss)
        {
            // The first loss may be a single stall, which is no reason to shrink the pool.
            return share;
        }

        // Lower the limit below the rate that the node handles, so that its full queues can drain. A limit that is already that low is left
        // unchanged, because the remaining loss comes from a burst that has not ended yet.
        var cut = Math.Min(CutPerLoss * traffic.LossRatio, MaxCut);
        return Math.Min(Math.Max(handledShare, share / 2) * (1 - cut), share);
    }
}
