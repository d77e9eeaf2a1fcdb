using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>Turns readings of the filter's counters into the packet rates of each pool.</summary>
internal sealed class TrafficMeter(TimeProvider time)
{
    /// <summary>Rates are averaged over at least this time, so that a legitimate burst does not look like a flood.</summary>
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(1);

    /// <summary>The readings that cover the window, oldest first.</summary>
    private readonly List<Reading> _readings = [];

    /// <summary>True if the node loses packets now, but did not at the start of the window.</summary>
    public bool HasLossJustBegun => _readings is [{ HasLoss: false }, .., { HasLoss: true }];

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

    /// <param name="socketDrops">The datagrams that the sockets of the pool's role dropped since the previous reading.</param>
    public PoolTraffic Measure(PoolId pool, ulong socketDrops, IReadOnlyList<LimitStatus> limits)
    {
        var seconds = Math.Max(_readings.Sum(reading => reading.Seconds), s_window.TotalSeconds);
        var accepted = _readings.Sum(reading => reading.Count(pool, cell => cell.Verdict == Verdict.Pass));
        var rejected = _readings.Sum(reading => reading.Count(pool, cell => cell.Verdict != Verdict.Pass));

        var withMissed = 1 + EstimateMissed(accepted + rejected);
        var last = _readings[^1];
        var interval = Math.Max(last.Seconds, FloodGuard.ShortInterval.TotalSeconds);
        var delivered = last.Count(pool, cell => cell.Verdict != Verdict.Drop);
        var lostBehindFilter = (double)Math.Min(socketDrops, last.Lost.UdpReceiveErrors) + last.Lost.SoftnetDrops;
        var ownLoss = lostBehindFilter + last.Lost.NicMissed;
        return new PoolTraffic
        {
            Pool = pool,
            Limits = limits.FirstOrDefault(limit => limit.Role == pool.Role && limit.Group == pool.Group),
            Sent = (accepted + rejected) * withMissed / seconds,
            SentNow = last.Count(pool, _ => true) * withMissed / interval,
            Accepted = accepted / seconds,
            Rejected = rejected / seconds,
            OverSourceLimit =
                _readings.Sum(reading => reading.Count(pool, cell => cell.Reason is Reason.SourceLimit or Reason.QuarantineSource))
                / seconds,
            Invalid = _readings.Sum(reading => reading.Count(pool, IsInvalid)) / seconds,
            Handled = (delivered - lostBehindFilter) / interval,
            HasLoss = last.HasLoss,
            FollowsLoss = _readings is [.., { HasLoss: true }, _],
            OwnLoss = ownLoss,
            LossRatio = ownLoss / Math.Max(delivered, 1),
        };
    }

    /// <summary>Forgets a pool's traffic so far.</summary>
    public void Forget(PoolId pool) =>
        _readings.ForEach(reading => reading.Growth.RemoveAll(cell => cell.Role == pool.Role && cell.Group == pool.Group));

    public static bool IsInvalid(CounterStatus cell) =>
        cell.Reason.IsDrop() && cell.Reason is not (Reason.SourceLimit or Reason.ClassLimit);

    /// <summary>False for packets that pass without using a pool, such as those of established TCP connections.</summary>
    private static bool IsSubjectToLimits(CounterStatus cell) =>
        cell.Verdict != Verdict.Pass
        || cell is { Reason: Reason.Accepted } or { Reason: Reason.Established, Role: PortRole.TpuQuic or PortRole.Quic };

    /// <summary>
    /// Estimates how many of a pool's packets were lost in a full RX ring for each one that the filter counted. A flood may fill only one
    /// of many rings, so the loss is attributed only to a pool that has most of the node's traffic.
    /// </summary>
    private double EstimateMissed(double countedInPool)
    {
        var counted = _readings.Sum(reading => reading.TotalPackets);
        var missed = _readings.Sum(reading => (double)reading.Lost.NicMissed);
        return countedInPool > counted / 2 ? missed / counted : 0;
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
        public bool HasLoss => Lost.UdpReceiveErrors + Lost.SoftnetDrops + Lost.NicMissed >= FloodGuard.MinLoss;

        public double TotalPackets { get; } = Growth.Sum(cell => (double)cell.Packets);

        public double Count(PoolId pool, Func<CounterStatus, bool> matches) =>
            Growth
                .Where(IsSubjectToLimits)
                .Where(cell => cell.Role == pool.Role && cell.Group == pool.Group && matches(cell))
                .Sum(cell => (double)cell.Packets);
    }
}
