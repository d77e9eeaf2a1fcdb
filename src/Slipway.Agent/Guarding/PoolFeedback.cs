using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>
/// Fits the pools of peers to what the node bears. A full ring or socket loses anybody's packets, so reserves help only while the pools
/// let less through than that. Each reading with a loss cuts the pools in proportion, and each other one lets them grow a little.
/// </summary>
internal sealed class PoolFeedback(TimeProvider time)
{
    /// <summary>Losses may have a cause that no pool can mend. An eighth still carries the main cluster's usual traffic.</summary>
    public const double Least = 1.0 / 8;

    /// <summary>From further up, the cuts would take too long to meet a new flood.</summary>
    public const double Most = 8;

    private const double Growth = 0.01;

    /// <summary>A loss of 1 % cuts 16 %. Cuts and growth then balance when a lasting flood costs everybody 0.06 %.</summary>
    private const double CutPerLoss = 16;

    private const double DeepestCut = 0.5;

    /// <summary>What peers send to their busiest pool, as a multiple of its limit.</summary>
    private double _demand;

    private long _strainedAt;
    private double _packetsPerReading;
    private bool _isExhausted;

    /// <summary>The factor of the pools' rates.</summary>
    public double Share { get; private set; } = 1;

    /// <summary>Widens the pools to what peers send now. A guard begins there, so that one stall of the node costs them little.</summary>
    public void MeetDemand() => Share = Math.Clamp(_demand, 1, Most);

    public void Reset() => Share = 1;

    /// <param name="lost">Packets that the node has lost since the last reading.</param>
    /// <param name="mayExceedLimits">The pools go on growing while peers send more than their limits, and the node bears it.</param>
    public void Update(double lost, bool mayExceedLimits)
    {
        // While peers hardly use their pools, a cut would mend nothing, and leave too little for the next leader slot.
        var cuts = lost > 0 && _demand > Least;
        if (cuts || _isExhausted)
        {
            _strainedAt = time.GetTimestamp();
        }

        Share = Share switch
        {
            _ when cuts => Math.Max(Share * (1 - Math.Min(CutPerLoss * lost / _packetsPerReading, DeepestCut)), Least),
            _ when _isExhausted && mayExceedLimits => Math.Min(Share * (1 + Growth), Most),
            < 1 when time.GetElapsedTime(_strainedAt) < Latch.Calm => Math.Min(Share * (1 + Growth), 1),
            _ => mayExceedLimits ? Math.Max(Share, 1) : 1,
        };
    }

    public void Count(IReadOnlyList<CounterRate> rates, IReadOnlyList<LimitStatus> limits)
    {
        var pools = (
            from limit in limits
            let cells = rates.Where(one => one.IsOfPeers && (one.Cell.Role, one.Cell.Group) == (limit.Role, limit.Group)).ToList()
            let passed = cells.Where(one => one.Cell.Verdict == Verdict.Pass).Sum(one => one.PerSecond)
            let refused = cells.Where(one => one.Cell.Reason == Reason.ClassLimit).Sum(one => one.PerSecond)
            select (Demand: (passed + refused) / limit.TotalRate ?? 0, IsExhausted: refused >= Latch.FloodRate)
        ).ToList();
        _demand = pools.Select(pool => pool.Demand).DefaultIfEmpty().Max();
        _isExhausted = pools.Exists(pool => pool.IsExhausted);
        _packetsPerReading = rates.Sum(one => one.PerSecond) * FloodGuard.Interval.TotalSeconds;
    }
}
