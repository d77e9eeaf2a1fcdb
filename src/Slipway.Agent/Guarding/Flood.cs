using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>
/// Tracks a flood in one pool (a group of senders that share a rate limit), and adapts that limit to the node's capacity. A full RX ring or
/// socket drops packets of every sender, so the rates reserved for individual peers help only while the node keeps up.
/// </summary>
internal sealed class Flood(string cause, TimeProvider time)
{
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

    /// <summary>
    /// The flood is over when the traffic has been normal for this time. Until then the pool keeps its limits, so that a flood gains
    /// nothing by pausing.
    /// </summary>
    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(90);

    /// <summary>
    /// A flood also ends when <see cref="IsIndicatedBy"/> has been false for this long, even if traffic stays high, because the node may be
    /// keeping up.
    /// </summary>
    private static readonly TimeSpan s_unconfirmed = TimeSpan.FromMinutes(10);

    private long _abnormalAt;
    private long _confirmedAt;
    private bool _hasBeenCut;
    private bool _hasFastSender;

    /// <summary>The rate that the node handled when it last lost packets, as a factor of the pool's rate.</summary>
    private double _capacity;

    /// <summary>Describes the traffic that triggered flood detection.</summary>
    public string Cause => cause;

    /// <summary>The factor that is applied to the pool's rate.</summary>
    public double Share { get; private set; } = 1;

    /// <summary>The pool's rate limits during the flood; null if it has none.</summary>
    public LimitStatus? Limits { get; private set; }

    public bool HasSeenLoss { get; private set; }

    public bool IsOver => time.GetElapsedTime(_abnormalAt) >= s_calm || time.GetElapsedTime(_confirmedAt) >= s_unconfirmed;

    /// <summary>Whether the traffic counts as a flood. Packet loss is evidence only if the pool's traffic is also abnormal.</summary>
    public static bool IsIndicatedBy(PoolTraffic traffic)
    {
        if (traffic.HasLoss)
        {
            return traffic.IsAbnormal;
        }

        // A validator client reads packets into its own queues, where the kernel counts no loss.
        var exceedsLimits = !LimitTable.WaitsForLoss(traffic.Pool.Role) && (traffic.HasFastSender || traffic.IsOverLimit);
        return exceedsLimits || (traffic.IsMostlyRejected && !traffic.Pool.IsOfPeers);
    }

    /// <param name="maxShare">The highest factor to which the pool's rate limit may grow while the node keeps up.</param>
    public void Update(PoolTraffic traffic, double maxShare)
    {
        traffic = ExcuseHeldSender(traffic);
        if (traffic.IsAbnormal)
        {
            _abnormalAt = time.GetTimestamp();
        }

        if (IsIndicatedBy(traffic))
        {
            _confirmedAt = time.GetTimestamp();
        }

        if (traffic.Limit is { } limit)
        {
            // The loss may have a cause that no rate limit can fix, so the pool keeps room for mainnet's steady traffic.
            Share = Math.Clamp(ChooseShare(traffic, limit), traffic.NormalRate / ProtocolRates.Peak / limit, maxShare);
        }

        HasSeenLoss |= traffic.HasLoss;
        _hasFastSender |= traffic.HasFastSender;
        Limits = traffic.Limits is { } usual ? FloodLimits.Create(usual, Share, _hasFastSender) : null;
    }

    /// <summary>
    /// Counts packets as accepted that the usual limit of one sender would have passed. Otherwise, a legitimate fast sender would keep the
    /// flood from ending.
    /// </summary>
    private PoolTraffic ExcuseHeldSender(PoolTraffic traffic)
    {
        var withheldRate = (traffic.Limits?.SourceRate - Limits?.SourceRate) ?? 0;
        var excused = Math.Min(traffic.OverSourceLimit, withheldRate);
        return traffic with
        {
            Accepted = traffic.Accepted + excused,
            Rejected = traffic.Rejected - excused,
            OverSourceLimit = traffic.OverSourceLimit - excused,
        };
    }

    private double ChooseShare(PoolTraffic traffic, int limit)
    {
        if (traffic.SentNow <= traffic.NormalRate)
        {
            // Normal traffic and its peaks always fit. The pool grows no further, because the flood may only pause.
            return Math.Max(Share, Math.Min(ProtocolRates.Peak * traffic.SentNow, traffic.NormalRate) / limit);
        }

        if (!traffic.HasOwnLoss || !traffic.IsAbnormallyHigh)
        {
            var isTooSmall = traffic.Rejected > traffic.Invalid && traffic.Sent > Share * limit;
            return isTooSmall ? Share * (1 + Growth) : Share;
        }

        // One reading may at most halve the estimate. It is too low if the node stalled, or if the overload ended within the interval.
        _capacity = Math.Max(traffic.Handled / limit, _capacity / 2);

        // The first loss may be a single stall, which is no reason to shrink the pool.
        return HasSeenLoss || traffic.FollowsLoss ? Cut(traffic.LossRatio) : Math.Max(_capacity, Share);
    }

    /// <summary>Lowers the limit below the rate that the node handles, so that its full queues can drain.</summary>
    private double Cut(double lossRatio)
    {
        var share = _capacity * (1 - Math.Min(CutPerLoss * lossRatio, MaxCut));
        if (_hasBeenCut)
        {
            return Math.Min(share, Share);
        }

        _hasBeenCut = true;
        return share;
    }
}
