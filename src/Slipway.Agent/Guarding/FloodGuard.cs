using Slipway.Xdp;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>
/// Decides whose packets mode guard drops, and how wide the pools of peers are. A client discards a flood in its own queues, where the
/// kernel sees no loss, so strangers far above their limits are dropped in any case. Peers are dropped only after a loss, and only their
/// own excess prolongs that: otherwise a cheap flood of strangers, or a trickle of junk, would keep their limits on.
/// </summary>
internal sealed class FloodGuard(Action<string> log, TimeProvider time)
{
    /// <summary>Time between two readings of the node's losses.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>An armed program without a heartbeat stops limiting after this time: nobody else would stand it down.</summary>
    public static readonly TimeSpan HeartbeatLimit = TimeSpan.FromSeconds(15);

    /// <summary>Fewer UDP receive errors in a second show no shortage, but stray packets to a socket not yet known as unread.</summary>
    private const int OverflowRate = 100;

    /// <summary>Fewer packets a second of strangers trouble no client, whatever the limits say.</summary>
    private const int StrangersRate = 5000;

    /// <summary>UDP receive errors of the readings of the last second.</summary>
    private readonly ulong[] _overflows = new ulong[(int)(TimeSpan.FromSeconds(1) / Interval)];

    private readonly Latch _strangers = new(time);
    private readonly Latch _peers = new(time);

    /// <summary>Set by a loss, in mode enforce too: a node that loses packets has no room for strangers beyond their own limits.</summary>
    private readonly Latch _caps = new(time);

    private readonly PoolFeedback _pools = new(time);
    private int _reading;
    private string? _strangersFlood;
    private (IReadOnlyList<CounterStatus> Counters, long At)? _counted;

    public GuardStatus Status { get; private set; } = new() { Armed = false };

    public Arming Arming => new(Status.Armed, Status.SparesPeers, _pools.Share) { CapsStrangers = _caps.IsSet };

    /// <param name="lost">Since the last call; null for nothing.</param>
    /// <param name="obstacle">Why it must not be armed; null when it may.</param>
    public void Update(FilterMode mode, LossStatus? lost, string? obstacle)
    {
        var shortage = FindShortage(lost)?.Describe();
        if ((mode == FilterMode.Guard ? obstacle : "the mode is no longer guard") is { } cause)
        {
            OpenLatches(cause);
        }
        else
        {
            if (shortage is not null && !_peers.IsSet)
            {
                _pools.MeetDemand();
            }

            var need = shortage ?? _strangersFlood;
            var (strangersEnd, peersEnd) = (_strangers.Update(need is not null), _peers.Update(shortage is not null));
            Report(shortage ?? peersEnd ?? strangersEnd ?? need);
        }

        if (Status.Armed || mode == FilterMode.Enforce)
        {
            _caps.Update(shortage is not null);
        }
        else
        {
            _caps.Open();
        }

        if (_peers.IsSet || mode == FilterMode.Enforce)
        {
            _pools.Update(
                shortage is null ? 0 : (double)lost!.UdpReceiveErrors + lost.SoftnetDrops + lost.NicMissed,
                mayExceedLimits: _peers.IsSet
            );
        }
        else
        {
            _pools.Reset();
        }
    }

    /// <param name="counters">The program's, about a second after the last call.</param>
    public void Count(IReadOnlyList<CounterStatus> counters, IReadOnlyList<LimitStatus> limits)
    {
        if (_counted is var (before, at) && time.GetElapsedTime(at).TotalSeconds is > 0 and var seconds)
        {
            var rates = CounterGrowth.Between(before, counters).Select(cell => new CounterRate(cell, cell.Packets / seconds)).ToList();
            var drops = rates.FindAll(one => one.Cell.Verdict is Verdict.Drop or Verdict.Quarantine);
            _strangers.CountDrops(drops.Sum(one => one.PerSecond));
            _peers.CountDrops(
                drops
                    .Where(one => one is { IsOfPeers: true, Cell.Reason: Reason.SourceLimit or Reason.ClassLimit })
                    .Sum(one => one.PerSecond)
            );
            _caps.CountDrops(
                drops.Where(one => one.Cell.Reason is Reason.SourceLimit or Reason.QuarantineSource).Sum(one => one.PerSecond)
            );
            _pools.Count(rates, limits);
            _strangersFlood = FindStrangersFlood(rates);
        }

        _counted = (counters, time.GetTimestamp());
    }

    public void StandDown(string cause)
    {
        OpenLatches(cause);
        _caps.Open();
        _pools.Reset();
    }

    /// <summary>Describes strangers who send the ports of a role over twice what the filter accepts; null when there are none.</summary>
    private static string? FindStrangersFlood(List<CounterRate> rates) =>
        (
            from one in rates
            where one.Cell.Group == PeerGroup.Unknown
            group one by one.Cell.Role into role
            let accepted = role.Where(one => one.Cell.Verdict == Verdict.Pass).Sum(one => one.PerSecond)
            let sent = role.Sum(one => one.PerSecond)
            where sent - accepted > Math.Max(accepted, StrangersRate)
            select $"strangers sent {(long)sent} packets a second to {EnumNames.Format(role.Key)}, and {(long)accepted} were acceptable"
        ).FirstOrDefault();

    /// <summary>The losses with the UDP receive errors of the last second; null for none, and for stray packets.</summary>
    private LossStatus? FindShortage(LossStatus? lost)
    {
        _reading = (_reading + 1) % _overflows.Length;
        _overflows[_reading] = lost?.UdpReceiveErrors ?? 0;
        var overflows = _overflows.Aggregate(0UL, (sum, errors) => sum + errors);
        return lost is null || (overflows < OverflowRate && lost is { SoftnetDrops: 0, NicMissed: 0 })
            ? null
            : lost with
            {
                UdpReceiveErrors = overflows,
            };
    }

    private void OpenLatches(string cause)
    {
        _strangers.Open();
        _peers.Open();
        Report(cause);
    }

    /// <summary>Brings the status up to the latches.</summary>
    /// <param name="cause">Why they changed, if they did.</param>
    private void Report(string? cause)
    {
        var (armed, sparesPeers) = (_strangers.IsSet || _peers.IsSet, _strangers.IsSet && !_peers.IsSet);
        if ((armed, sparesPeers) == (Status.Armed, Status.SparesPeers))
        {
            return;
        }

        var change = (Status.Armed, armed, sparesPeers) switch
        {
            (_, false, _) => "stood down",
            (_, true, false) => "armed",
            (false, true, true) => "armed against strangers",
            (true, true, true) => "stood down for peers",
        };
        log($"guard: {change}: {cause}");
        Status = new GuardStatus
        {
            Armed = armed,
            SparesPeers = sparesPeers,
            ChangedAt = time.GetUtcNow(),
            Cause = Status.Armed && sparesPeers ? _strangersFlood ?? "the filter still drops their packets" : cause,
            Arms = Status.Arms + (Status.Armed ? 0 : 1),
            ArmsByLoss = Status.ArmsByLoss + (armed && !sparesPeers ? 1 : 0),
            StandDowns = Status.StandDowns + (armed ? 0 : 1),
        };
    }
}

/// <summary>What the guard wants of the program.</summary>
/// <param name="PoolShare">The factor of the rate of the peers' pools, in mode enforce too.</param>
internal sealed record Arming(bool IsArmed, bool SparesPeers, double PoolShare)
{
    public static Arming None { get; } = new(IsArmed: false, SparesPeers: false, PoolShare: 1);

    public bool CapsStrangers { get; init; }

    public void ApplyTo(XdpFilter filter, FilterMode mode)
    {
        filter.CapStrangers(CapsStrangers);
        // In this order, no packet of a peer is dropped between the two steps.
        if (mode == FilterMode.Guard && !IsArmed)
        {
            filter.Mode = FilterMode.Observe;
            filter.TreatPeers(areSpared: false, PoolShare);
            return;
        }

        filter.TreatPeers(mode == FilterMode.Guard && SparesPeers, PoolShare);
        filter.Mode = mode == FilterMode.Guard ? FilterMode.Enforce : mode;
    }
}
