using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Guarding;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Tests.Agent.Guarding;

public sealed class FloodGuardTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _log = [];
    private readonly FloodGuard _guard;
    private readonly Dictionary<(PeerGroup Group, Verdict Verdict), ulong> _counted = [];
    private Reason _refusal = Reason.ClassLimit;
    private int _readings;

    public FloodGuardTests() => _guard = new FloodGuard(_log.Add, _time);

    [Fact]
    public void A_flood_of_peers_that_the_node_bears_does_not_arm_it()
    {
        Run(seconds: 3600, flood: 100_000, overloads: false);

        Assert.Equal(new GuardStatus { Armed = false }, _guard.Status);
    }

    [Fact]
    public void It_stays_armed_while_it_drops_a_flood_and_stands_down_after_it_despite_noise()
    {
        Run(seconds: 590, flood: 100_000, overloads: true);
        Run(seconds: 9, flood: 5, overloads: false);
        Assert.Equal((true, 1, 0), (_guard.Status.Armed, _guard.Status.Arms, _guard.Status.StandDowns));

        Run(seconds: 1, flood: 5, overloads: false);

        Assert.Equal(["guard: armed: 300 UDP receive errors", "guard: stood down: no loss and no flood for 10 s"], _log);
    }

    [Fact]
    public void Under_a_flood_of_a_whole_day_the_trials_become_rare()
    {
        Run(seconds: 86_400, flood: 100_000, overloads: true);

        // After 10, 20, 40, 80 and 160 minutes, and then every 320.
        Assert.Equal((true, 8), (_guard.Status.Armed, _guard.Status.StandDowns));
    }

    [Fact]
    public void Drops_that_the_node_could_bear_do_not_keep_it_armed_for_ever()
    {
        Run(seconds: 1, flood: 500, overloads: true);
        Run(seconds: 600, flood: 500, overloads: false);

        Assert.False(_guard.Status.Armed);
    }

    [Fact]
    public void A_flood_in_pulses_soon_finds_it_armed()
    {
        for (var pulse = 0; pulse < 10; pulse++)
        {
            Run(seconds: 2, flood: 100_000, overloads: true);
            Run(seconds: 30, flood: 0, overloads: false);
        }

        Assert.Equal(3, _guard.Status.Arms);
    }

    [Theory]
    [InlineData(24, false)]
    [InlineData(25, true)]
    public void Stray_packets_to_an_unread_socket_neither_arm_it_nor_keep_it_armed(ulong perReading, bool isArmed)
    {
        Overflow(readings: 4);
        Assert.Equal(isArmed, _guard.Status.Armed);

        _guard.Update(FilterMode.Guard, new LossStatus { SoftnetDrops = 1 }, null);
        Assert.True(_guard.Status.Armed);
        Overflow(readings: 60);
        Assert.Equal(isArmed, _guard.Status.Armed);

        void Overflow(int readings)
        {
            for (var reading = 0; reading < readings; reading++)
            {
                _time.Advance(FloodGuard.Interval);
                _guard.Update(FilterMode.Guard, new LossStatus { UdpReceiveErrors = perReading }, null);
            }
        }
    }

    [Fact]
    public void An_obstacle_stands_it_down_and_keeps_it_down()
    {
        var lost = new LossStatus { NicMissed = 1 };
        _guard.Update(FilterMode.Guard, lost, null);
        _guard.Update(FilterMode.Guard, lost, "no table");
        _guard.Update(FilterMode.Guard, lost, "no table");

        Assert.Equal(["guard: armed: 1 packets missed by the NIC", "guard: stood down: no table"], _log);
    }

    [Theory]
    [InlineData(100_000, 2_184, true)]
    [InlineData(90_000, 41_558, true)]
    [InlineData(80_000, 41_558, false)]
    [InlineData(5_000, 1, false)]
    public void Strangers_far_above_their_limits_arm_it_against_them_within_two_seconds(ulong sent, ulong limit, bool isArmed)
    {
        for (var reading = 0; reading < 8; reading++)
        {
            Read(PeerGroup.Unknown, passed: limit / 4, refused: (sent - limit) / 4, lost: null);
        }

        Assert.Equal(new Arming(isArmed, SparesPeers: isArmed, PoolShare: 1), _guard.Arming);
    }

    [Fact]
    public void A_flood_of_strangers_does_not_keep_it_armed_against_peers_and_has_no_trials()
    {
        Read(PeerGroup.Unknown, passed: 500, refused: 25_000, new LossStatus { NicMissed = 1 });
        for (var reading = 0; reading < 4 * 3600; reading++)
        {
            Read(PeerGroup.Unknown, passed: 500, refused: 25_000, lost: null);
        }

        Assert.Equal(["guard: armed: 1 packets missed by the NIC", "guard: stood down for peers: no loss and no flood for 10 s"], _log);
        Assert.StartsWith("strangers sent 102000 packets a second to gossip", _guard.Status.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(FilterMode.Guard, 0.3)]
    [InlineData(FilterMode.Guard, 2.5)]
    [InlineData(FilterMode.Enforce, 0.3)]
    public void The_pools_follow_what_the_node_bears_and_it_loses_less_than_a_thousandth(FilterMode mode, double bearable)
    {
        var shares = FloodPools(mode, sent: 5, bearable, seconds: 120)[240..];

        Assert.All(shares, share => Assert.InRange(share, 0.9 * bearable, 1.03 * bearable));
        Assert.InRange(shares.Average(share => Math.Max(share - bearable, 0) / 5), 0, 0.001);
    }

    [Fact]
    public void A_trickle_of_junk_from_the_address_of_a_peer_does_not_keep_it_armed_against_peers()
    {
        _refusal = Reason.GossipTag;

        Run(seconds: 1, flood: 40, overloads: true);
        Run(seconds: 10, flood: 40, overloads: false);

        Assert.Equal((true, 1), (_guard.Status.SparesPeers, _guard.Status.ArmsByLoss));
    }

    [Theory]
    [InlineData(FilterMode.Guard)]
    [InlineData(FilterMode.Enforce)]
    public void After_a_loss_a_loud_stranger_is_held_to_its_own_limit_until_it_is_quiet(FilterMode mode)
    {
        _refusal = Reason.SourceLimit;

        Assert.False(IsCappedAfter(refused: 100_000, lost: null));
        Assert.True(IsCappedAfter(refused: 100_000, new LossStatus { NicMissed = 1 }));
        Assert.False(IsCappedAfter(refused: 0, lost: null));

        bool IsCappedAfter(ulong refused, LossStatus? lost)
        {
            for (var reading = 0; reading < 4 * 30; reading++)
            {
                Read(PeerGroup.Unknown, passed: 1000, refused, reading == 0 ? lost : null, mode);
            }

            return _guard.Arming.CapsStrangers;
        }
    }

    [Fact]
    public void One_short_stall_in_a_flood_that_the_node_bears_costs_peers_little()
    {
        FloodPools(FilterMode.Guard, sent: 2, bearable: 3, seconds: 3);

        Read(PeerGroup.Staked, passed: 50_000, refused: 50_000, new LossStatus { NicMissed = 100 });

        Assert.InRange(_guard.Arming.PoolShare, 1.95, 2);
    }

    [Fact]
    public void After_one_loss_the_pools_grow_until_a_bearable_flood_passes_and_it_stands_down()
    {
        Read(PeerGroup.Staked, passed: 1000, refused: 0, new LossStatus { NicMissed = 1 });

        FloodPools(FilterMode.Guard, sent: 1.5, bearable: 2, seconds: 45);

        Assert.Equal((Arming.None, 1), (_guard.Arming, _guard.Status.Arms));
    }

    [Theory]
    [InlineData(FilterMode.Enforce, 0.5, PoolFeedback.Least)]
    [InlineData(FilterMode.Enforce, 0.1, 1)]
    [InlineData(FilterMode.Observe, 0.5, 1)]
    public void Losses_cut_only_busy_pools_and_leave_an_eighth_and_they_are_whole_soon_after(FilterMode mode, double sent, double least)
    {
        Assert.Equal(least, FloodPools(mode, sent, bearable: 0, seconds: 60).Min());
        Assert.Equal(1, FloodPools(mode, sent: 0.1, bearable: 1, seconds: 12)[^1]);
        Assert.Equal(1, FloodPools(mode, sent: 5, bearable: 5, seconds: 60).Max());
    }

    /// <summary>Peers flood a node. Both rates are multiples of the pool's limit.</summary>
    /// <returns>The pools' share after each reading.</returns>
    private List<double> FloodPools(FilterMode mode, double sent, double bearable, int seconds)
    {
        const int pool = 50_000;
        List<double> shares = [];
        for (var reading = 0; reading < 4 * seconds; reading++)
        {
            var passed = Math.Min(sent, _guard.Arming.PoolShare);
            var arrived = _guard.Status.Armed || mode == FilterMode.Enforce ? passed : sent;
            var lost = arrived > bearable ? new LossStatus { NicMissed = 1 + (ulong)(pool * (arrived - bearable)) } : null;
            Read(PeerGroup.Staked, (ulong)(pool * passed), (ulong)(pool * (sent - passed)), lost, mode);
            shares.Add(_guard.Arming.PoolShare);
        }

        return shares;
    }

    /// <param name="flood">Packets a second of peers that an armed filter drops.</param>
    /// <param name="overloads">Whether the node loses packets while the filter is not armed.</param>
    private void Run(int seconds, ulong flood, bool overloads)
    {
        for (var second = 0; second < seconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            Add(PeerGroup.Staked, _guard.Status.Armed ? Verdict.Drop : Verdict.WouldDrop, flood);
            _guard.Update(FilterMode.Guard, overloads && !_guard.Status.Armed ? new LossStatus { UdpReceiveErrors = 300 } : null, null);
            Count();
        }
    }

    /// <summary>One reading of the agent, which reads the counters at every fourth.</summary>
    private void Read(PeerGroup group, ulong passed, ulong refused, LossStatus? lost, FilterMode mode = FilterMode.Guard)
    {
        _time.Advance(FloodGuard.Interval);
        Add(group, Verdict.Pass, passed);
        Add(group, _guard.Status.Armed || mode == FilterMode.Enforce ? Verdict.Drop : Verdict.WouldDrop, refused);
        _guard.Update(mode, lost, null);
        if (_readings++ % 4 == 0)
        {
            Count();
        }
    }

    private void Add(PeerGroup group, Verdict verdict, ulong packets) =>
        _counted[(group, verdict)] = _counted.GetValueOrDefault((group, verdict)) + packets;

    private void Count() =>
        _guard.Count(
            [
                .. _counted.Select(cell => new CounterStatus
                {
                    Role = PortRole.Gossip,
                    Group = cell.Key.Group,
                    Verdict = cell.Key.Verdict,
                    Reason = cell.Key.Verdict == Verdict.Pass ? Reason.Accepted : _refusal,
                    Packets = cell.Value,
                    Bytes = 0,
                }),
            ],
            [
                new LimitStatus
                {
                    Role = PortRole.Gossip,
                    Group = PeerGroup.Staked,
                    TotalRate = 200_000,
                },
            ]
        );
}
