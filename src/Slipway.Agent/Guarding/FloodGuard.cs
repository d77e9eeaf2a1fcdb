using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>
/// Tracks which pools (groups of senders that share a rate limit) are flooded. Apart from bans, guard mode drops packets only in those
/// pools. Enforce mode uses the result to adapt their rate limits, and observe mode to predict what guard mode would drop.
/// </summary>
internal sealed class FloodGuard(Action<string> log, TimeProvider time)
{
    /// <summary>Time between two readings of the node's losses.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The time between readings when packet loss has just begun. Every moment until a flood is detected costs packets.</summary>
    public static readonly TimeSpan ShortInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The time without a heartbeat after which the XDP program stops rate limiting in guard mode. It is short, because only the agent can
    /// detect the end of a flood.
    /// </summary>
    public static readonly TimeSpan HeartbeatLimit = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The minimum number of lost packets per reading that counts as loss. Less is noise, such as stray packets to a send-only socket that
    /// has not been recognized as such yet.
    /// </summary>
    public const int MinLoss = 25;

    private readonly Dictionary<PoolId, Flood> _floods = [];
    private TrafficMeter _meter = new(time);

    public GuardStatus Status { get; private set; } = new() { Armed = false };

    /// <summary>The flooded pools, each with the factor that is applied to its rate.</summary>
    public IReadOnlyDictionary<PoolId, double> Shares => _floods.ToDictionary(flood => flood.Key, flood => flood.Value.Share);

    /// <summary>The flooded pools, each with its rate limits during the flood; null for a pool without rate limits.</summary>
    public IReadOnlyDictionary<PoolId, LimitStatus?> Limits => _floods.ToDictionary(flood => flood.Key, flood => flood.Value.Limits);

    public TimeSpan NextInterval => _meter.HasLossJustBegun ? ShortInterval : Interval;

    /// <param name="lost">The node's packet loss in the last interval.</param>
    /// <param name="socketDrops">The datagrams that the sockets of each role dropped in that interval.</param>
    /// <returns>The packets that guard mode dropped, or would have dropped, since the previous call.</returns>
    public IReadOnlyList<CounterStatus> Update(
        FilterMode mode,
        LossStatus lost,
        IReadOnlyDictionary<PortRole, ulong> socketDrops,
        IReadOnlyList<CounterStatus> counters,
        IReadOnlyList<LimitStatus> limits
    )
    {
        var growth = _meter.Add(counters, lost);
        var drops = growth.Where(cell => cell.Reason == Reason.Banned || IsRejectedInFlood(cell)).ToList();
        var hadLoss = HasFloodWithLoss();
        foreach (var pool in growth.Select(GetPool).Union(_floods.Keys).ToList())
        {
            UpdatePool(mode, _meter.Measure(pool, socketDrops.GetValueOrDefault(pool.Role), limits), lost);
        }

        if (mode == FilterMode.Guard && !hadLoss && HasFloodWithLoss())
        {
            Status = Status with { ArmsByLoss = Status.ArmsByLoss + 1 };
        }

        return drops;
    }

    /// <summary>Clears all floods, so that guard mode stops rate limiting.</summary>
    public void Reset(string cause)
    {
        _floods.Clear();
        _meter = new TrafficMeter(time);
        if (Status.Armed)
        {
            Report(cause);
        }
    }

    private static PoolId GetPool(CounterStatus cell) => new(cell.Role, cell.Group);

    private static string Describe(PoolId pool) => $"from {EnumNames.Format(pool.Group)} senders to {EnumNames.Format(pool.Role)} ports";

    private bool IsRejectedInFlood(CounterStatus cell) => cell.Verdict != Verdict.Pass && _floods.ContainsKey(GetPool(cell));

    private bool HasFloodWithLoss() => _floods.Values.Any(flood => flood.HasSeenLoss);

    private void UpdatePool(FilterMode mode, PoolTraffic traffic, LossStatus lost)
    {
        var pool = traffic.Pool;
        string? change = null;
        if (!_floods.TryGetValue(pool, out var flood))
        {
            if (!Flood.IsIndicatedBy(traffic))
            {
                return;
            }

            var evidence = traffic.HasLoss ? $"with {lost.Describe()}" : $"of which {(long)traffic.Accepted} are acceptable";
            change = $"{(long)traffic.Sent} packets per second {Describe(pool)}, {evidence}";
            flood = new Flood(change, time);
            _floods.Add(pool, flood);
        }

        // Loss at the sockets of another port role may be unrelated to this flood. Such loss keeps the pool's rate limit from growing above
        // the configured value, but does not lower it further.
        var hasOtherLoss = traffic.HasLoss && !traffic.HasOwnLoss;
        var mayExceedLimit = pool.IsOfPeers && LimitTable.WaitsForLoss(pool.Role) && mode != FilterMode.Enforce && !hasOtherLoss;
        flood.Update(traffic, mayExceedLimit ? Flood.MaxShare : 1);
        if (flood.IsOver)
        {
            // The packets that the flood's lower limits have rejected are no evidence of a new flood.
            _meter.Forget(pool);
            _floods.Remove(pool);
            change = $"the traffic {Describe(pool)} no longer counts as a flood";
        }

        if (change is not null && mode == FilterMode.Guard)
        {
            Report(change);
        }
    }

    /// <summary>Updates the status and the log after a flood has begun or ended.</summary>
    private void Report(string cause)
    {
        var isArmed = _floods.Count > 0;
        Status = Status with
        {
            SparesPeers = isArmed && !_floods.Keys.Any(pool => pool.IsOfPeers),
            Cause = isArmed ? string.Join("; ", _floods.Values.Select(flood => flood.Cause)) : cause,
        };
        if (isArmed == Status.Armed)
        {
            log($"guard: still armed: {cause}");
            return;
        }

        log($"guard: {(isArmed ? "armed" : "stood down")}: {cause}");
        Status = Status with
        {
            Armed = isArmed,
            ChangedAt = time.GetUtcNow(),
            Arms = Status.Arms + (isArmed ? 1 : 0),
            StandDowns = Status.StandDowns + (isArmed ? 0 : 1),
        };
    }
}
