using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>Turns readings of the filter's counters into the packet rates of each pool.</summary>
internal sealed class TrafficMeter(TimeProvider time)
{
    /// <summary>Rates are averaged over at least this time, so that an honest burst does not look like a flood.</summary>
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(1);

    /// <summary>The readings that cover the window, oldest first.</summary>
    private readonly List<Reading> _readings = [];

    /// <summary>True if the last reading is a whole window old.</summary>
    public bool IsDue => _readings.Count == 0 || time.GetElapsedTime(_readings[^1].At) >= s_window;

    /// <param name="lost">The node's packet loss since the previous reading.</param>
    /// <returns>The growth of the counters since the previous reading.</returns>
    public IReadOnlyList<CounterStatus> Add(IReadOnlyList<CounterStatus> counters, LossStatus lost)
    {
        var previous = _readings.LastOrDefault();
        var now = time.GetTimestamp();
        var growth = CounterGrowth.Between(previous?.Counters ?? counters, counters).ToList();
        _readings.RemoveAll(reading => time.GetElapsedTime(reading.At, now) >= s_window);
        _readings.Add(new Reading(now, time.GetElapsedTime(previous?.At ?? now, now).TotalSeconds, counters, growth, lost));
        return growth;
    }

    public PoolTraffic Measure(PoolId pool, IReadOnlyList<LimitStatus> limits)
    {
        var seconds = Math.Max(_readings.Sum(reading => reading.Seconds), s_window.TotalSeconds);
        var accepted = _readings.Sum(reading => reading.Count(pool, verdict => verdict == Verdict.Pass));
        var rejected = _readings.Sum(reading => reading.Count(pool, verdict => verdict != Verdict.Pass));

        var last = _readings[^1];
        var delivered = last.Count(pool, verdict => verdict != Verdict.Drop);
        var lostBehindFilter = (double)last.Lost.UdpReceiveErrors + last.Lost.SoftnetDrops;
        return new PoolTraffic
        {
            Pool = pool,
            Limit = limits.FirstOrDefault(limit => limit.Role == pool.Role && limit.Group == pool.Group)?.TotalRate,
            Sent = (accepted + rejected) * EstimateSentPerCounted() / seconds,
            Accepted = accepted / seconds,
            Rejected = rejected / seconds,
            Handled = (delivered - lostBehindFilter) / Math.Max(last.Seconds, FloodGuard.Interval.TotalSeconds),
            LossRatio = (lostBehindFilter + last.Lost.NicMissed) / Math.Max(delivered, 1),
        };
    }

    /// <summary>The filter never counts what a full NIC ring loses. Each pool is assumed to lose the same share there.</summary>
    private double EstimateSentPerCounted()
    {
        var counted = _readings.SelectMany(reading => reading.Growth).Sum(cell => (double)cell.Packets);
        var missed = _readings.Sum(reading => (double)reading.Lost.NicMissed);
        return 1 + missed / Math.Max(counted, 1);
    }

    /// <param name="Seconds">The time since the previous reading.</param>
    private sealed record Reading(
        long At,
        double Seconds,
        IReadOnlyList<CounterStatus> Counters,
        List<CounterStatus> Growth,
        LossStatus Lost
    )
    {
        /// <summary>Packets that pass without a role are for unguarded ports, and belong to no pool.</summary>
        public double Count(PoolId pool, Func<Verdict, bool> hasVerdict) =>
            Growth
                .Where(cell => cell is not { Role: PortRole.None, Verdict: Verdict.Pass })
                .Where(cell => cell.Role == pool.Role && cell.Group == pool.Group && hasVerdict(cell.Verdict))
                .Sum(cell => (double)cell.Packets);
    }
}
