using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Guarding;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Agent.Guarding;

/// <summary>Runs the guard against a model of pools that wait for packet loss, and of a node with a fixed capacity.</summary>
public sealed class FloodGuardTests
{
    private const int Limit = 200_000;
    private const int MinRate = 40_000;
    private const int ReadingsPerSecond = 4;

    private static readonly PoolId s_staked = new(PortRole.TpuQuic, PeerGroup.Staked);
    private static readonly PoolId s_unknown = new(PortRole.TpuQuic, PeerGroup.Unknown);

    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _log = [];
    private readonly FloodGuard _guard;
    private readonly Dictionary<PoolId, int> _sent = [];
    private readonly Dictionary<(PoolId Pool, Verdict Verdict), double> _counters = [];
    private FilterMode _mode = FilterMode.Guard;
    private int? _limit = Limit;
    private int _capacity = int.MaxValue;
    private LossStatus _otherLoss = new();
    private PortRole _losingRole = PortRole.TpuQuic;
    private Reason _rejectReason = Reason.ClassLimit;
    private Reason _passReason = Reason.Accepted;
    private double _acceptableShare = 1;
    private bool _hasEndlessBurst;
    private double _overflowed;
    private double _reportedDrops;

    public FloodGuardTests()
    {
        _guard = new FloodGuard(_log.Add, _time);
        Read();
    }

    [Theory]
    [InlineData(FilterMode.Guard)]
    [InlineData(FilterMode.Enforce)]
    [InlineData(FilterMode.Observe)]
    public void Lasting_loss_is_no_flood_while_each_pool_gets_normal_traffic(FilterMode mode)
    {
        _mode = mode;
        _sent[s_staked] = 79_000;
        _sent[s_unknown] = 79_000;
        _capacity = 10_000;

        Assert.All(Run(seconds: 60), Assert.Empty);
    }

    [Theory]
    [InlineData(24, false)]
    [InlineData(25, true)]
    public void High_traffic_of_peers_is_a_flood_only_with_more_than_stray_losses(ulong lostPerReading, bool isArmed)
    {
        _sent[s_staked] = 5 * Limit;
        _otherLoss = new LossStatus { SoftnetDrops = lostPerReading };

        Run(seconds: 10);

        Assert.Equal(isArmed, _guard.Status.Armed);
    }

    [Fact]
    public void A_flood_affects_only_its_own_pool()
    {
        _sent[s_staked] = 2 * Limit;
        _sent[s_unknown] = 20_000;
        _sent[s_staked with { Role = PortRole.Tvu }] = 45_000;
        _capacity = 100_000;

        Assert.Equal([s_staked], Run(seconds: 30).SelectMany(shares => shares.Keys).Distinct());
        Assert.True(_guard.Status is { Armed: true, SparesPeers: false, Arms: 1, ArmsByLoss: 1 });
    }

    [Theory]
    [InlineData(FilterMode.Guard, PeerGroup.Staked, 0.3)]
    [InlineData(FilterMode.Guard, PeerGroup.Staked, 2.5)]
    [InlineData(FilterMode.Guard, PeerGroup.Unknown, 0.3)]
    [InlineData(FilterMode.Enforce, PeerGroup.Known, 0.3)]
    public void A_flooded_pool_follows_the_capacity_and_the_node_loses_less_than_a_thousandth(
        FilterMode mode,
        PeerGroup group,
        double capacity
    )
    {
        var pool = s_staked with { Group = group };
        _mode = mode;
        _sent[pool] = 5 * Limit;
        _capacity = (int)(capacity * Limit);
        Run(seconds: 5);
        _overflowed = 0;

        Assert.All(Run(seconds: 900), shares => Assert.InRange(shares[pool], 0.89 * capacity, 1.02 * capacity));
        Assert.InRange(_overflowed / (900.0 * _capacity), 0, 0.001);
    }

    [Theory]
    [InlineData(PeerGroup.Staked)]
    [InlineData(PeerGroup.Unknown)]
    public void Neither_its_own_drops_nor_lasting_loss_keep_a_pool_small_after_the_flood(PeerGroup group)
    {
        var pool = s_staked with { Group = group };
        _sent[pool] = 5 * Limit;
        _otherLoss = new LossStatus { UdpReceiveErrors = 100 };
        Assert.Equal((double)MinRate / Limit, Run(seconds: 60)[^1][pool]);

        // The small pool rejects a part of this at first.
        _sent[pool] = 70_000;

        Assert.InRange(Read()[pool] * Limit, 70_000, Limit);
        Assert.Empty(Run(seconds: 91)[^1]);
        Assert.True(_guard.Status is { Armed: false, Arms: 1, StandDowns: 1 });
    }

    [Fact]
    public void A_single_stall_costs_busy_peers_little_and_is_forgotten_after_ten_minutes()
    {
        _sent[s_staked] = 2 * Limit;
        Run(seconds: 3);
        _otherLoss = new LossStatus { UdpReceiveErrors = 100 };
        Read();
        _otherLoss = new LossStatus();

        Assert.All(Run(seconds: 599), shares => Assert.InRange(shares[s_staked], 1.99, 2.2));
        Assert.Empty(Run(seconds: 1)[^1]);
    }

    [Fact]
    public void A_flood_that_has_already_caused_loss_is_cut_to_the_capacity_as_soon_as_it_is_detected()
    {
        _sent[s_staked] = 20_000;
        _capacity = 125_000;
        Run(seconds: 10);
        _sent[s_staked] = 250_000;

        Assert.Empty(Read());

        Assert.InRange(Read()[s_staked] * Limit, 0.89 * _capacity, _capacity);
    }

    [Fact]
    public void The_pool_stays_at_the_capacity_while_a_flood_pauses_for_a_minute()
    {
        _sent[s_staked] = 1_000_000;
        _capacity = 125_000;
        Run(seconds: 2);
        _sent[s_staked] = 30_000;
        Run(seconds: 60);
        _overflowed = 0;

        _sent[s_staked] = 1_000_000;
        Run(seconds: 1);

        Assert.InRange(_overflowed, 0, 0.01 * _capacity);
    }

    [Fact]
    public void A_pool_is_not_cut_again_while_only_its_burst_overloads_the_node()
    {
        _sent[s_staked] = 250_000;
        _capacity = 125_000;
        _hasEndlessBurst = true;

        Assert.InRange(Run(seconds: 3)[^1][s_staked] * Limit, 0.89 * _capacity, _capacity);
    }

    [Fact]
    public void The_guard_reads_faster_only_in_the_first_second_of_a_loss()
    {
        Run(seconds: 2);
        Assert.Equal(FloodGuard.Interval, _guard.NextInterval);

        _otherLoss = new LossStatus { SoftnetDrops = 100 };
        Read();
        Assert.Equal(FloodGuard.ShortInterval, _guard.NextInterval);

        Run(seconds: 1);
        Assert.Equal(FloodGuard.Interval, _guard.NextInterval);
    }

    [Theory]
    [InlineData(FilterMode.Enforce, PeerGroup.Staked, 1)]
    [InlineData(FilterMode.Guard, PeerGroup.Unknown, 1)]
    [InlineData(FilterMode.Guard, PeerGroup.Staked, Flood.MaxShare)]
    public void Only_peers_in_mode_guard_get_more_than_the_limit(FilterMode mode, PeerGroup group, double share)
    {
        _mode = mode;
        _sent[s_staked with { Group = group }] = 20 * Limit;
        _capacity = Limit / 2;
        Run(seconds: 5);
        _capacity = int.MaxValue;

        Assert.Equal(share, Assert.Single(Run(seconds: 120)[^1]).Value);
    }

    [Theory]
    [InlineData(PortRole.Rpc, Reason.Established, false)]
    [InlineData(PortRole.None, Reason.NotGuarded, false)]
    [InlineData(PortRole.TpuQuic, Reason.Established, true)]
    public void Only_packets_that_use_a_pool_can_flood_it(PortRole role, Reason reason, bool isArmed)
    {
        _sent[s_unknown with { Role = role }] = Limit;
        _passReason = reason;
        _capacity = 10_000;

        Run(seconds: 3);

        Assert.Equal(isArmed, _guard.Status.Armed);
    }

    [Theory]
    [InlineData(PortRole.None, Reason.IpHeader, true)]
    [InlineData(PortRole.Gossip, Reason.GossipTag, true)]
    [InlineData(PortRole.TpuQuic, Reason.ClassLimit, false)]
    public void Invalid_packets_of_peers_are_a_flood_once_the_node_loses_packets(PortRole role, Reason reason, bool isArmed)
    {
        _sent[s_staked with { Role = role }] = 20_000;
        _rejectReason = reason;
        _acceptableShare = 0.1;
        Assert.Empty(Run(seconds: 3)[^1]);

        _capacity = 5_000;
        Run(seconds: 30);

        Assert.Equal(isArmed, _guard.Status.Armed);
        Assert.Equal(0, _guard.Status.StandDowns);
    }

    [Theory]
    [InlineData(110_000)]
    [InlineData(900_000)]
    public void A_slow_socket_of_another_role_holds_a_busy_pool_at_its_limit(int sent)
    {
        _sent[s_staked] = sent;
        _losingRole = PortRole.ServeRepair;
        _otherLoss = new LossStatus { UdpReceiveErrors = 100 };
        Run(seconds: 1);

        Assert.All(Run(seconds: 30), shares => Assert.Equal(1, shares[s_staked]));
    }

    [Fact]
    public void A_ring_that_a_flood_overflows_does_not_make_other_pools_look_flooded()
    {
        _sent[s_staked] = 1_000_000;
        _sent[s_unknown] = 45_000;
        _otherLoss = new LossStatus { NicMissed = 500_000 };

        Assert.Equal([s_staked], Run(seconds: 5)[^1].Keys);
    }

    [Fact]
    public void Packets_that_the_NIC_missed_count_as_sent()
    {
        _sent[s_staked] = 60_000;
        _otherLoss = new LossStatus { NicMissed = 15_000 };

        Run(seconds: 2);
        _guard.Reset("no table");

        Assert.Equal(
            [
                "guard: armed: 90000 packets per second from staked senders to tpu-quic ports, with 15000 packets missed by the NIC",
                "guard: stood down: no table",
            ],
            _log
        );
    }

    [Theory]
    [InlineData(79_000, false)]
    [InlineData(90_000, true)]
    public void Without_a_pool_the_rate_of_the_protocol_is_normal(int sent, bool isArmed)
    {
        _limit = null;
        _sent[s_staked] = sent;
        _capacity = 10_000;

        Run(seconds: 3);

        Assert.Equal(isArmed, _guard.Status.Armed);
    }

    [Theory]
    [InlineData(PeerGroup.Unknown, 90_000, 0.45, true)]
    [InlineData(PeerGroup.Unknown, 90_000, 0.55, false)]
    [InlineData(PeerGroup.Unknown, 5_000, 0, false)]
    [InlineData(PeerGroup.Special, 90_000, 0, true)]
    [InlineData(PeerGroup.Staked, 90_000, 0, false)]
    public void Mostly_rejected_traffic_is_a_flood_without_loss_unless_peers_send_it(
        PeerGroup group,
        int sent,
        double acceptable,
        bool isArmed
    )
    {
        _sent[s_staked with { Group = group }] = sent;
        _acceptableShare = acceptable;

        Run(seconds: 2);
        Assert.Equal(isArmed, _guard.Status.SparesPeers);

        Run(seconds: 700);
        Assert.Equal(isArmed, _guard.Status.Armed);
        Assert.True(_guard.Status is { StandDowns: 0, ArmsByLoss: 0 });
    }

    [Fact]
    public void Mode_observe_predicts_no_drops_without_a_flood_and_at_least_the_excess_during_one()
    {
        _mode = FilterMode.Observe;
        _sent[s_staked] = 300_000;
        Run(seconds: 10);
        Assert.Equal(0, _reportedDrops);

        _capacity = 100_000;
        Run(seconds: 10);

        Assert.InRange(_reportedDrops / 10, 300_000 - _capacity, 300_000 - MinRate);
        Assert.Equal(new GuardStatus { Armed = false }, _guard.Status);
    }

    /// <returns>The flooded pools after each reading.</returns>
    private List<IReadOnlyDictionary<PoolId, double>> Run(int seconds) =>
        [.. Enumerable.Range(0, seconds * ReadingsPerSecond).Select(_ => Read())];

    private IReadOnlyDictionary<PoolId, double> Read()
    {
        _time.Advance(FloodGuard.Interval);
        var overflow = Math.Max(_sent.Keys.Sum(Filter) - _capacity, 0) / ReadingsPerSecond;
        _overflowed += overflow;
        var lost = _otherLoss with { UdpReceiveErrors = _otherLoss.UdpReceiveErrors + (ulong)overflow };
        var counters = _counters.Select(cell => new CounterStatus
        {
            Role = cell.Key.Pool.Role,
            Group = cell.Key.Pool.Group,
            Verdict = cell.Key.Verdict,
            Reason = cell.Key.Verdict == Verdict.Pass ? _passReason : _rejectReason,
            Packets = (ulong)cell.Value,
            Bytes = 0,
        });
        var limits = _sent.Keys.Select(pool => new LimitStatus
        {
            Role = pool.Role,
            Group = pool.Group,
            TotalRate = _limit,
        });
        var socketDrops = new Dictionary<PortRole, ulong> { [_losingRole] = lost.UdpReceiveErrors };
        _reportedDrops += _guard.Update(_mode, lost, socketDrops, [.. counters], [.. limits]).Sum(cell => (double)cell.Packets);
        return _guard.Shares;
    }

    /// <summary>Counts one interval of a pool's traffic, and returns the rate that gets past the filter.</summary>
    private double Filter(PoolId pool)
    {
        var poolRate = _hasEndlessBurst ? null : _limit * _guard.Shares.GetValueOrDefault(pool, 1);
        var accepted = Math.Min(_sent[pool] * _acceptableShare, poolRate ?? int.MaxValue);
        var isEnforced = _mode == FilterMode.Enforce || (_mode == FilterMode.Guard && _guard.Shares.ContainsKey(pool));
        Count(Verdict.Pass, accepted);
        Count(isEnforced ? Verdict.Drop : Verdict.WouldDrop, _sent[pool] - accepted);
        return isEnforced ? accepted : _sent[pool];

        void Count(Verdict verdict, double rate) =>
            _counters[(pool, verdict)] = _counters.GetValueOrDefault((pool, verdict)) + rate / ReadingsPerSecond;
    }
}
