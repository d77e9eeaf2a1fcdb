namespace Slipway.Agent.Guarding;

/// <summary>
/// Follows the flood of one pool, and fits the pool to the node's capacity. A full ring or socket loses any sender's packets, so the
/// reserves of peers help only while the pool passes less than the node can handle.
/// </summary>
internal sealed class Flood(string cause, TimeProvider time)
{
    /// <summary>The loss may have a cause that no pool can fix. An eighth still carries the usual traffic of mainnet.</summary>
    public const double MinShare = 1.0 / 8;

    /// <summary>From a larger share, the cuts would take too long when the flood grows.</summary>
    public const double MaxShare = 8;

    private const double Growth = 0.01;

    /// <summary>A loss of 0.1 % cuts the pool by 1.6 %. Cuts and growth then balance at a loss below 0.1 %.</summary>
    private const double CutPerLoss = 16;

    private const double MaxCut = 0.1;

    /// <summary>The flood is over when the traffic has been normal for this time.</summary>
    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(10);

    /// <summary>The flood is also over when nothing has confirmed it for this time, because the node may keep up with it by now.</summary>
    private static readonly TimeSpan s_unconfirmed = TimeSpan.FromMinutes(10);

    private long _abnormalAt;
    private long _confirmedAt;

    /// <summary>Describes the traffic that began the flood.</summary>
    public string Cause => cause;

    /// <summary>The factor that is applied to the pool's rate.</summary>
    public double Share { get; private set; } = 1;

    public bool HasSeenLoss { get; private set; }

    public bool IsOver => time.GetElapsedTime(_abnormalAt) >= s_calm || time.GetElapsedTime(_confirmedAt) >= s_unconfirmed;

    /// <summary>The rule that decides what a flood is. Packet loss counts only against traffic that is itself abnormal.</summary>
    public static bool IsIndicatedBy(PoolTraffic traffic)
    {
        if (traffic.HasLoss)
        {
            return traffic.IsAbnormal;
        }

        // Clients also discard a flood in their own queues, where the kernel sees no loss.
        return traffic.IsMostlyRejected && !traffic.Pool.IsOfPeers;
    }

    /// <param name="maxShare">How far the pool may grow beyond its limit while the node keeps up.</param>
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
        // Normal traffic always gets the whole pool, so a smaller pool cannot outlast the flood.
        if (!traffic.IsAbnormallyHigh || traffic.Limit is not { } limit)
        {
            return 1;
        }

        if (!traffic.HasOwnLoss)
        {
            // Beyond its limit, a pool grows only while it still rejects packets.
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

        // The cut goes below the handled rate, so that the node's full queues can drain. A pool that is already that small stays as it
        // is: the node then loses packets only because a burst has not ended yet.
        var cut = Math.Min(CutPerLoss * traffic.LossRatio, MaxCut);
        return Math.Min(Math.Max(handledShare, share / 2) * (1 - cut), share);
    }
}
