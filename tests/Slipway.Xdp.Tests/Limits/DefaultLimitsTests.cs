using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Limits;

/// <summary>The agent's default limits in the reference's buckets, by a simulated clock.</summary>
public sealed class DefaultLimitsTests
{
    private const int Hz = 250;
    private const int Stakeholders = 1100;
    private static readonly FilterTables s_tables = new()
    {
        Mode = FilterMode.Enforce,
        Own = new HashSet<PacketAddress>(),
        Hash = new SourceHash(Salt: 7, Factor: 0x9E3779B97F4A7C15, SourceMask: 0xFFFF),
        CreditShift = 9,
    };

    [Theory]
    [InlineData(PortRole.ServeRepair, PeerGroup.Unknown, 1, 2_799)]
    [InlineData(PortRole.ServeRepair, PeerGroup.Known, 1, 9_708)]
    [InlineData(PortRole.Repair, PeerGroup.Unknown, 1, 5_045)]
    [InlineData(PortRole.Repair, PeerGroup.Staked, 10, 3_200)]
    [InlineData(PortRole.Gossip, PeerGroup.Unknown, 1, 2_048)]
    [InlineData(PortRole.Gossip, PeerGroup.Staked, 2_000, 20)]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, 1, 18_000)]
    [InlineData(PortRole.Tvu, PeerGroup.Known, 2, 18_000)]
    [InlineData(PortRole.Tvu, PeerGroup.Unknown, 1, 18_000)]
    [InlineData(PortRole.Vote, PeerGroup.Staked, 2_000, 20)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Unknown, 1, 6_400)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Unknown, 500, 200)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Staked, 10, 40_000)]
    [InlineData(PortRole.Quic, PeerGroup.Staked, 2_000, 70)]
    public void Twice_the_highest_legitimate_rate_passes_whether_the_port_has_its_role_or_not(
        PortRole role,
        PeerGroup group,
        int senders,
        int each
    )
    {
        foreach (var node in new[] { new Node(role, group), new Node(PortRole.Guarded, group) })
        {
            var perSecond = 2 * senders * each;
            var (_, dropped) = node.Send(seconds: 1, (perSecond, number => number % senders)).Single();
            Assert.Equal(0, dropped);
            // A burst can hide a rate that is too low.
            Assert.InRange(perSecond, 0, node.Limit.TotalRate!.Value);
        }
    }

    [Theory]
    [InlineData(PortRole.TpuQuic)]
    [InlineData(PortRole.Guarded)]
    public void Twice_as_many_new_QUIC_clients_as_Agave_accepts_pass(PortRole role)
    {
        var node = new Node(role, PeerGroup.Unknown);

        Assert.All(Enumerable.Range(0, 2_000), client => Assert.True(node.Passes(client)));
        Assert.Equal(0, node.Send(seconds: 3, (5_000, number => 2_000 + number)).Single().Dropped);
    }

    [Fact]
    public void Random_sources_get_the_share_of_newcomers_and_take_nothing_from_a_stranger_that_was_heard_before()
    {
        var (node, random) = (new Node(PortRole.TpuQuic, PeerGroup.Unknown), new Random(1));
        Assert.True(node.Passes(0));

        var found = node.Send(seconds: 2, (300_000, _ => random.Next()), (400, _ => 0));

        Assert.InRange(found[0].Passed, 11_500, 12_500);
        Assert.Equal(0, found[1].Dropped);
    }

    [Fact]
    public void A_minute_of_random_sources_takes_nothing_from_strangers_that_send_every_five_seconds()
    {
        const int clients = 200;
        var (node, random) = (new Node(PortRole.TpuQuic, PeerGroup.Unknown), new Random(1));
        node.Send(seconds: 10, (clients / 5, number => number % clients));

        var found = node.Send(seconds: 60, (10_000, _ => random.Next()), (clients / 5, number => number % clients));

        Assert.InRange(found[0].Passed, 300_000, 305_000);
        Assert.Equal(0, found[1].Dropped);
    }

    [Fact]
    public void Random_sources_take_less_than_a_thousandth_from_a_whole_cluster_of_unknown_senders()
    {
        const int nodes = 5000;
        var (node, random) = (new Node(PortRole.Guarded, PeerGroup.Unknown), new Random(1));
        var addresses = Enumerable.Range(0, nodes).Select(_ => random.Next()).ToList();
        node.Send(seconds: 5, (nodes, number => addresses[number % nodes]));

        var found = node.Send(seconds: 20, (50_000, _ => random.Next()), (nodes, number => addresses[number % nodes]));

        Assert.InRange(found[1].Dropped, 0, found[1].Passed / 1000);
    }

    [Theory]
    [InlineData(PortRole.Guarded)]
    [InlineData(PortRole.Quic)]
    public void The_smallest_reserve_carries_Alpenglows_votes_on_two_ports(PortRole role)
    {
        var limit = new Node(role, PeerGroup.Staked).Limit;

        Assert.True(limit is { LeastReserveRate: >= 2 * 50, LeastReserveBurst: >= 2 * 20 });
    }

    [Theory]
    [InlineData(PortRole.Vote, 0, 700)]
    [InlineData(PortRole.Gossip, 0, 700)]
    [InlineData(PortRole.Tvu, 0, 1_200)]
    [InlineData(PortRole.Guarded, Stakeholders - 1, 100)]
    public void Forged_stakeholders_take_nothing_from_one_whose_rate_follows_its_stake(PortRole role, int honest, int perSecond)
    {
        var node = new Node(role, PeerGroup.Staked, Stakeholders, poolShare: 0.1);

        var found = node.Send(seconds: 3, (400_000, number => 1 + number % 1000), (perSecond, _ => honest));

        Assert.InRange(found[0].Dropped, 1, int.MaxValue);
        Assert.Equal(0, found[1].Dropped);
    }

    [Theory]
    [InlineData(PortRole.Guarded, PeerGroup.Staked, 80_000)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Known, 200_000)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Unknown, 20_000)]
    [InlineData(PortRole.Rpc, PeerGroup.Unknown, 2_000)]
    public void One_sender_of_transactions_or_requests_loses_nothing_while_its_pool_has_room(
        PortRole role,
        PeerGroup group,
        int perSecond
    ) => Assert.Equal(0, new Node(role, group).Send(seconds: 3, (perSecond, _ => 0)).Single().Dropped);

    [Fact]
    public void One_loud_stranger_is_held_to_its_own_limit()
    {
        var node = new Node(PortRole.Gossip, PeerGroup.Unknown);

        var found = node.Send(seconds: 3, (300_000, _ => 0), (10_000, number => 1 + number % 10));

        Assert.InRange(found[0].Passed, 3 * 4_096, 3 * 4_100 + node.Limit.SourceBurst!.Value);
        Assert.Equal(0, found[1].Dropped);
    }

    [Theory]
    [InlineData(4_400, 0UL, 40_000)]
    [InlineData(100_000, 0UL, 40_000)]
    [InlineData(100_000, 1UL, 40_000 + 4_000 * 64)]
    public void The_sum_of_the_reserves_is_bounded_however_many_peers_there_are(int peers, ulong lamports, int most)
    {
        var addresses = Enumerable.Range(1, peers).Select(number => StakedAddress.Create(new IPAddress((uint)number), lamports));
        var limit = new Node(PortRole.Gossip, lamports > 0 ? PeerGroup.Staked : PeerGroup.Known).Limit;

        var sum = new PlannedPeers([], [.. addresses])
            .ForTable()
            .Where(peer => peer.Part > 0)
            .Sum(peer => Math.Max(limit.ReservesRate!.Value * Math.Pow(peer.Part / 256.0, 2), limit.LeastReserveRate ?? 0));

        Assert.InRange(sum, 0, most);
    }

    [Fact]
    public void Ports_without_a_role_leave_room_for_shreds_only_until_their_port_is_learnt()
    {
        Assert.InRange(Guarded([]), 2 * 327_680, 3_000_000);
        Assert.InRange(Guarded(LimitTable.LearntRoles), 2 * 97_080, 500_000);

        static int Guarded(IEnumerable<PortRole> learnt) =>
            LimitTable
                .Create([], learnt)
                .Single(entry => entry is { Role: PortRole.Guarded, Group: PeerGroup.Staked, Scope: LimitScope.Total })
                .Limit!.PacketsPerSecond;
    }

    [Fact]
    public void A_configured_limit_of_a_role_goes_before_one_of_all_roles_and_keeps_its_released_meaning()
    {
        LimitOverride[] overrides =
        [
            new(PortRole.Vote, PeerGroup.Unknown, LimitScope.Total, new RateLimit(7, 8)),
            new(null, PeerGroup.Unknown, LimitScope.Total, null),
            new(PortRole.Vote, PeerGroup.Staked, LimitScope.Source, new RateLimit(5, 6)),
        ];

        var limits = PlannedLimits
            .Create(new LimitsConfig { Overrides = overrides }, [], isOurs: true, isCurrent: true)
            .ToDictionary(limit => (limit.Role, limit.Group));

        Assert.True(
            limits[(PortRole.Vote, PeerGroup.Unknown)] is { TotalRate: 7, NewcomerRate: 5_000, SourceRate: 20_000, IsSourceSoft: false }
        );
        Assert.True(limits[(PortRole.Tvu, PeerGroup.Unknown)] is { TotalRate: null, NewcomerRate: null, IsSourceSoft: false });
        Assert.True(limits[(PortRole.Vote, PeerGroup.Staked)] is { SourceRate: 5, IsFlat: false });
        Assert.True(limits[(PortRole.Tvu, PeerGroup.Staked)].IsFlat);
    }

    /// <summary>The buckets of one role and group.</summary>
    private sealed class Node
    {
        private readonly Buckets _buckets = new();
        private readonly FilterTables _tables;
        private readonly LimitPair _limits;
        private uint _tick = 1_000_000;

        /// <param name="stakeholders">So many senders have stake; the first has 3.6 % of 1,100.</param>
        public Node(PortRole role, PeerGroup group, int stakeholders = 0, double poolShare = 1)
        {
            var stakes = Enumerable
                .Range(0, stakeholders)
                .Select(rank => StakedAddress.Create(new IPAddress((uint)rank), (ulong)(7e16 / (rank + 5))));
            _tables = s_tables with
            {
                Peers = new PlannedPeers([], [.. stakes])
                    .ForTable()
                    .Index()
                    .ToDictionary(
                        one => PacketAddress.From(one.Item.Network.BaseAddress),
                        one => new PeerMeta(one.Item.Class) { Part = one.Item.Part, Number = one.Index }
                    ),
            };
            Limit = PlannedLimits
                .Create(new LimitsConfig(), [], isOurs: true, isCurrent: true)
                .Single(limit => limit.Role == role && limit.Group == group);
            _limits = AgentTablesReader.ReadLimits([Limit with { TotalRate = (int?)(Limit.TotalRate * poolShare) }], Hz)[(role, group)];
        }

        public LimitStatus Limit { get; }

        public bool Passes(int sender) =>
            _buckets.TakeTokens(_tables, PacketAddress.From(new IPAddress((uint)sender)), Limit.Role, Limit.Group, _limits, 1, _tick)
                is null;

        /// <summary>Within a tick, each stream sends all its packets before the next: the last is worst off.</summary>
        public (int Passed, int Dropped)[] Send(int seconds, params (int PerSecond, Func<int, int> Sender)[] streams)
        {
            var found = new (int Passed, int Dropped)[streams.Length];
            for (long tick = 1; tick <= seconds * Hz; tick++)
            {
                _tick++;
                foreach (var (at, stream) in streams.Index())
                {
                    for (var number = found[at].Passed + found[at].Dropped; number < tick * stream.PerSecond / Hz; number++)
                    {
                        (Passes(stream.Sender(number)) ? ref found[at].Passed : ref found[at].Dropped)++;
                    }
                }
            }

            return found;
        }
    }
}
