using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Guarding;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Agent.Guarding;

/// <summary>Runs the guard with the default limits in front of a client that reads every packet, so that the node loses none.</summary>
public sealed class FloodWithoutLossTests
{
    private const int ReadingsPerSecond = 4;

    private static readonly IReadOnlyList<LimitStatus> s_limits = PlannedLimits.Create(
        new LimitsConfig(),
        [
            .. LimitTable.LearntRoles.Select(role => new PortStatus
            {
                Protocol = "udp",
                First = 8000,
                Last = 8000,
                Role = role,
            }),
        ],
        isOurs: true,
        isCurrent: true
    );

    private readonly FakeTimeProvider _time = new();
    private readonly FloodGuard _guard;
    private readonly Dictionary<Reason, double> _counts = [];

    public FloodWithoutLossTests() => _guard = new(_ => { }, _time);

    [Theory]
    [InlineData(PortRole.Tvu, PeerGroup.Unknown, 1, 95_000, 18_000)]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, 1, 55_000, 18_000)]
    [InlineData(PortRole.Gossip, PeerGroup.Unknown, 1, 95_000, 2_048)]
    [InlineData(PortRole.Gossip, PeerGroup.Staked, 1, 55_000, 16_623)]
    [InlineData(PortRole.Vote, PeerGroup.Staked, 1, 55_000, 10_000)]
    [InlineData(PortRole.Guarded, PeerGroup.Staked, 10, 22_000, 60_000)]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, 1_000, 220, 72_000)]
    public void A_flood_is_held_to_its_limit(PortRole role, PeerGroup group, int senders, int each, int passed)
    {
        Assert.Equal(passed, Send(new(role, group), senders, each, seconds: 2), tolerance: 1);
        Assert.True(_guard.Status is { Armed: true, ArmsByLoss: 0 });
    }

    /// <summary>Three times mainnet's rates.</summary>
    [Theory]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, 2, 27_000)]
    [InlineData(PortRole.Tvu, PeerGroup.Unknown, 1, 27_000)]
    [InlineData(PortRole.Guarded, PeerGroup.Staked, 1_100, 194)]
    [InlineData(PortRole.Guarded, PeerGroup.Staked, 1, 9_708)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Known, 1, 1_000_000)]
    public void Legitimate_fast_senders_are_no_flood(PortRole role, PeerGroup group, int senders, int each)
    {
        Send(new(role, group), senders, each, seconds: 10);

        Assert.Equal(0, _guard.Status.Arms);
    }

    [Theory]
    [InlineData(PeerGroup.Staked)]
    [InlineData(PeerGroup.Unknown)]
    public void A_legitimate_fast_sender_does_not_keep_a_flood_from_ending(PeerGroup group)
    {
        Send(new(PortRole.Tvu, group), senders: 1, each: 95_000, seconds: 2);

        Assert.Equal(27_000, Send(new(PortRole.Tvu, group), senders: 1, each: 27_000, seconds: 95));
        Assert.True(_guard.Status is { Armed: false, Arms: 1 });
    }

    [Fact]
    public void A_fast_sender_stays_held_while_its_flood_pauses()
    {
        var pool = new PoolId(PortRole.Tvu, PeerGroup.Staked);
        Send(pool, senders: 1, each: 95_000, seconds: 2);

        Send(pool, senders: 1, each: 100, seconds: 60);

        Assert.True(_guard.Limits[pool] is { SourceRate: 18_000, SourceBurst: 1_125 });
    }

    [Theory]
    [InlineData(41_000, false)]
    [InlineData(42_000, true)]
    public void A_sender_is_a_flood_only_far_above_its_limit(int each, bool isFlood)
    {
        Send(new(PortRole.Tvu, PeerGroup.Staked), senders: 1, each, seconds: 5);

        Assert.Equal(isFlood, _guard.Status.Armed);
    }

    [Theory]
    [InlineData(77, false)]
    [InlineData(78, true)]
    public void Many_senders_are_a_flood_only_far_above_their_pool(int each, bool isFlood)
    {
        Send(new(PortRole.Tvu, PeerGroup.Staked), senders: 1_000, each, seconds: 5);

        Assert.Equal(isFlood, _guard.Status.Armed);
    }

    [Fact]
    public void The_reading_in_which_a_fast_sender_is_stopped_leaves_room_for_the_others()
    {
        var flood = new Flood("a fast sender", _time);
        var overloaded = new PoolTraffic
        {
            Pool = new(PortRole.Tvu, PeerGroup.Staked),
            Limits = s_limits.Single(limit => limit is { Role: PortRole.Tvu, Group: PeerGroup.Staked }),
            Sent = 250_000,
            SentNow = 250_000,
            Accepted = 66_000,
            Rejected = 184_000,
            OverSourceLimit = 184_000,
            Invalid = 0,
            Handled = 125_000,
            HasLoss = true,
            FollowsLoss = false,
            OwnLoss = 12_500,
            LossRatio = 0.5,
        };

        flood.Update(overloaded, maxShare: 1);
        flood.Update(overloaded with { Handled = 25_000, FollowsLoss = true }, maxShare: 1);

        Assert.Equal(56_250, flood.Limits!.TotalRate!.Value, tolerance: 1);
    }

    [Fact]
    public void A_soft_limit_shrinks_to_that_of_an_ordinary_sender_in_a_flood()
    {
        var usual = s_limits.Single(limit => limit is { Role: PortRole.TpuQuic, Group: PeerGroup.Unknown });

        Assert.Equal(2_048, FloodLimits.Create(usual, share: 1, hasFastSender: false).SourceRate);
    }

    [Fact]
    public void Everything_that_bypasses_a_pool_shrinks_with_it()
    {
        var usual = s_limits.Single(limit => limit is { Role: PortRole.Guarded, Group: PeerGroup.Staked });

        var shrunk = FloodLimits.Create(usual, share: 48_000.0 / usual.TotalRate!.Value, hasFastSender: false);

        Assert.True(
            shrunk is { TotalBurst: 3_000, ReservesRate: 24_000, ReservesBurst: 1_500, LeastReserveRate: 64, LeastReserveBurst: 20 }
        );
    }

    /// <summary>Models the limits as rates without bursts.</summary>
    /// <returns>The packets per second that reach the client at the end.</returns>
    private double Send(PoolId pool, int senders, int each, int seconds)
    {
        var usual = s_limits.Single(limit => limit.Role == pool.Role && limit.Group == pool.Group);
        var sent = (double)senders * each;
        var passed = sent;
        for (var reading = 0; reading < seconds * ReadingsPerSecond; reading++)
        {
            var limits = _guard.Limits.GetValueOrDefault(pool);
            var withinOwn = (double)senders * Math.Min(each, (limits ?? usual).SourceRate ?? each);
            var accepted = Math.Min(withinOwn, (limits ?? usual).TotalRate!.Value);
            passed = limits is null ? sent : accepted;
            Count(Reason.Accepted, accepted);
            Count(Reason.SourceLimit, sent - withinOwn);
            Count(Reason.ClassLimit, withinOwn - accepted);
            var counters = _counts.Select(count => new CounterStatus
            {
                Role = pool.Role,
                Group = pool.Group,
                Verdict = count.Key == Reason.Accepted ? Verdict.Pass : Verdict.WouldDrop,
                Reason = count.Key,
                Packets = (ulong)count.Value,
                Bytes = 0,
            });
            _time.Advance(FloodGuard.Interval);
            _guard.Update(FilterMode.Guard, new LossStatus(), new Dictionary<PortRole, ulong>(), [.. counters], s_limits);
        }

        return passed;

        void Count(Reason reason, double rate) => _counts[reason] = _counts.GetValueOrDefault(reason) + rate / ReadingsPerSecond;
    }
}
