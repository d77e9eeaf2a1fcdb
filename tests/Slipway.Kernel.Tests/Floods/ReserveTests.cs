using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Maps;

namespace Slipway.Kernel.Tests.Floods;

/// <summary>
/// The reserves of peers, with the agent's plan, the loader and the program in the kernel. Nothing refills, as if all packets came in one
/// instant, so the verdicts do not depend on this machine's speed. A reserve then holds only its burst.
/// </summary>
public sealed class ReserveTests
{
    private const int Stakeholders = 1100,
        Unstaked = 4000,
        Pool = 10_000;

    /// <summary>The packets that pass beside an empty pool before their ports stop counting as quiet.</summary>
    private const int Quiet = Pool / 32;

    private const ushort Vxlan = 8472;
    private const uint XdpPass = 2;

    private static readonly ushort[] s_ports = [8000, 8004, 8011];
    private static readonly IPAddress s_node = IPAddress.Parse("10.77.0.1");
    private static readonly IPAddress s_spare = IPAddress.Parse("10.77.0.2");
    private static readonly IPAddress s_feed = IPAddress.Parse("203.0.113.1");

    /// <summary>With 16 buckets, every peer shares its bucket with forged addresses.</summary>
    [Theory]
    [InlineData(1, 16)]
    [InlineData(2, 16)]
    [InlineData(3, 1 << 16)]
    public void Whatever_other_addresses_send_a_peer_within_its_reserve_loses_nothing(int seed, int buckets)
    {
        var random = new Random(seed);
        var stakes = Stakes(random);
        using var filter = Guard(stakes, buckets);
        var peers = stakes.Where(peer => !peer.Address.Equals(s_node)).ToArray();
        random.Shuffle(peers);
        var (honest, forged) = (peers[..300], peers[300..][..random.Next(1, peers.Length - 300)]);
        var allStake = stakes.Sum(peer => (double)peer.Lamports);
        var flood = Enumerable
            .Range(0, 150_000)
            .Select(_ => (Peer: forged[random.Next(forged.Length)], Port: s_ports[random.Next(3)]))
            .ToList();
        var votes = from peer in honest from _ in Enumerable.Range(0, Promised(peer)) select (Peer: peer, Port: s_ports[random.Next(3)]);
        var mixed = flood[100_000..].Concat(votes).ToArray();
        random.Shuffle(mixed);

        var dropped = PinnedThread.Run(0, () =>
            flood[..100_000]
                .Concat(mixed)
                .Where(packet => !Passes(filter, packet.Peer.Address, packet.Port))
                .Select(packet => packet.Peer)
                .ToList()
        );

        Assert.Empty(dropped.Intersect(honest));
        Assert.InRange(dropped.Count, 10_000, flood.Count);

        // Beside so small a pool the reserves are half of it. Rounding a part down costs less than half of that part.
        int Promised(StakedAddress peer) =>
            peer.Lamports == 0 ? 1 : Math.Max(PeerReserves.Votes, (int)(Pool / 2 * (peer.Lamports / allStake) / 2));
    }

    [Fact]
    public void All_peers_on_all_ports_together_get_no_more_than_their_pools_and_the_bounded_sum_of_their_reserves()
    {
        var stakes = Stakes(new Random(1));
        using var filter = Guard(stakes);

        var passed = PinnedThread.Run(0, () =>
            stakes
                .SelectMany(peer => Enumerable.Repeat(peer, peer.Lamports > 0 ? 100 : 10))
                .Where((peer, number) => Passes(filter, peer.Address, (ushort)(8000 + number % 31)))
                .CountBy(peer => peer.Lamports > 0)
                .ToDictionary()
        );

        Assert.InRange(passed[true], Stakeholders * PeerReserves.Votes, Pool + Quiet + Pool / 2 + Stakeholders * PeerReserves.Votes);
        Assert.InRange(passed[false], Pool + 1, Pool + Quiet + Pool / 2);
    }

    [Theory]
    [InlineData(0UL, PeerGroup.Known)]
    [InlineData(1UL, PeerGroup.Staked)]
    public void A_node_of_the_cluster_is_a_peer_on_the_validators_ports_and_is_never_dropped_on_a_tunnels(ulong lamports, PeerGroup group)
    {
        using var filter = Guard(StakeTable.Sorted([.. Stakes(new Random(1)), StakedAddress.Create(s_spare, lamports)]));

        var passed = PinnedThread.Run(0, () =>
            new[] { s_ports[0], Vxlan }.Select(port => Enumerable.Range(0, 2 * Pool).Count(_ => Passes(filter, s_spare, port))).ToList()
        );

        Assert.Equal([Pool + Quiet + (lamports > 0 ? PeerReserves.Votes : 1), 2 * Pool], passed);
        Assert.Equal(group, Assert.Single(filter.Counters(), cell => cell.Verdict == Verdict.Drop).Group);
    }

    [Fact]
    public void The_networks_of_the_configuration_have_reserves_although_gossip_lacks_them()
    {
        var stakes = Stakes(new Random(1));
        using var filter = Guard(stakes);

        var passed = PinnedThread.Run(0, () =>
        {
            Assert.Contains(false, Enumerable.Range(0, 2 * Pool).Select(_ => Passes(filter, stakes[^1].Address, s_ports[0])));
            return new[] { s_spare, s_feed }
                .Select(named => Enumerable.Range(0, Pool).Count(_ => Passes(filter, named, s_ports[0])))
                .ToList();
        });

        Assert.All(passed, count => Assert.InRange(count, 0.95 * Pool / 4, Pool / 4));
    }

    [Fact]
    public void A_cap_holds_although_pool_and_reserve_have_room()
    {
        var stakes = Stakes(new Random(1));
        using var filter = Guard(stakes, cap: new(PacketsPerSecond: 1, Burst: 10));

        Assert.Equal(10, PinnedThread.Run(0, () => Enumerable.Range(0, 100).Count(_ => Passes(filter, stakes[0].Address, s_ports[0]))));
    }

    /// <summary>The largest stakeholder has 3.6 %, as on the main cluster.</summary>
    private static IReadOnlyList<StakedAddress> Stakes(Random random)
    {
        var addresses = Enumerable
            .Range(0, Stakeholders + Unstaked)
            .Select(number => new IPAddress([11, (byte)random.Next(256), (byte)(number >> 8), (byte)number]));
        return StakeTable.Sorted([
            .. addresses.Select((address, rank) => StakedAddress.Create(address, rank < Stakeholders ? (ulong)(7e16 / (rank + 5)) : 0)),
            StakedAddress.Create(s_node, lamports: 0),
        ]);
    }

    private static bool Passes(XdpFilter filter, IPAddress source, ushort port) =>
        filter.Run(ProgramVariant.Frags, Frames.Udp(source, s_node, 5000, port, Frames.Tagged(4, 132))) == XdpPass;

    private static XdpFilter Guard(IReadOnlyList<StakedAddress> stakes, int buckets = 1 << 16, RateLimit? cap = null)
    {
        Root.Require();
        LimitOverride[] limits =
        [
            new(null, PeerGroup.Staked, LimitScope.Total, new(Pool, Pool)),
            new(null, PeerGroup.Known, LimitScope.Total, new(Pool, Pool)),
            new(null, PeerGroup.Staked, LimitScope.Source, cap),
        ];
        var config = AgentConfig.Default with
        {
            OwnAddresses = [s_node],
            ClusterNodes = [IPNetwork.Parse("10.77.0.0/24")],
            Known = [new(s_feed, 32)],
            Ports = [new() { Ports = new(TransportProtocol.Udp, 8000, 10_000), Role = PortRole.Guarded }],
            Limits = new() { Overrides = limits, IsWeighted = false },
        };
        var plan = FilterPlan.Create(config, StakeTable.Empty with { Stakes = stakes, IsCurrent = true }, []);
        var policy = PlannedPolicy.Create(plan, config);
        var filter = XdpFilter.Load(TheFilter.Object, [ProgramVariant.Frags], FilterSizes.Default with { SourceBuckets = buckets });
        filter.SetPorts(PortRoles.Create(plan.Ports));
        filter.SetPeers(plan.Peers.ForTable());
        filter.SetPolicy(
            policy with
            {
                Limits = policy.Limits.ToDictionary(entry => entry.Key, entry => FloodTests.WithoutRefill(entry.Value)),
            }
        );
        filter.Mode = FilterMode.Enforce;
        return filter;
    }
}
