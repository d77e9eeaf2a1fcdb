using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Limits;

/// <summary>
/// The 31 ports of a validator share one pool, here at its smallest size. The default limits run in the reference's buckets, by a
/// simulated clock.
/// </summary>
public sealed class SharedPoolTests
{
    private const int Hz = 250;
    private const int Seconds = 2;
    private const int Ports = 31;
    private const int Stakeholders = 1100;
    private const int FloodRate = 700_000;

    [Theory]
    [InlineData(PeerGroup.Staked, 1000)]
    [InlineData(PeerGroup.Unknown, 1000)]
    [InlineData(PeerGroup.Unknown, 1)]
    public void A_flood_gains_nothing_by_varying_the_port(PeerGroup group, int sources)
    {
        var (toOnePort, _) = Play(group, sources, floodedPorts: 1, honestRate: 0);
        var (toAllPorts, _) = Play(group, sources, Ports, honestRate: 0);

        Assert.InRange(toOnePort, 0.4, 0.7);
        Assert.InRange(toAllPorts, toOnePort - 0.01, toOnePort + 0.01);
    }

    /// <summary>The honest sender is a leader with little stake, whose shreds far exceed its reserve.</summary>
    [Theory]
    [InlineData(PeerGroup.Staked, 1)]
    [InlineData(PeerGroup.Staked, 3)]
    [InlineData(PeerGroup.Unknown, 1)]
    [InlineData(PeerGroup.Unknown, 3)]
    public void A_flood_to_a_few_ports_takes_nothing_from_another_port(PeerGroup group, int floodedPorts)
    {
        var (flood, honest) = Play(group, sources: 1000, floodedPorts, honestRate: 40_000);

        Assert.InRange(flood, 0.6, 0.7);
        Assert.Equal(0, honest);
    }

    [Fact]
    public void A_flood_from_random_addresses_to_one_port_does_not_stop_new_clients_of_another_port()
    {
        var tables = CreateTables();
        var limits = CreateLimits(PeerGroup.Unknown);
        var buckets = new Buckets();
        var random = new Random(1);
        for (var tick = 0u; tick < (1 + Seconds) * Hz; tick++)
        {
            var floodPassed = Enumerable.Range(0, 400).Count(_ => PassesFromNewAddress(port: 8000, tick));
            var clientPassed = PassesFromNewAddress(port: 8001, tick);
            if (tick >= Hz)
            {
                Assert.InRange(floodPassed, 0, 30);
                Assert.True(clientPassed);
            }
        }

        bool PassesFromNewAddress(ushort port, uint tick)
        {
            var source = PacketAddress.From(new IPAddress(random.Next()));
            return buckets.TakeTokens(tables, source, new PacketDestination(PortRole.Guarded, port), PeerGroup.Unknown, limits, 1, tick)
                is null;
        }
    }

    /// <summary>Returns the shares of dropped packets, after the bursts are used up. The honest sender uses the last port.</summary>
    private static (double Flood, double Honest) Play(PeerGroup group, int sources, int floodedPorts, int honestRate)
    {
        var tables = CreateTables();
        var limits = CreateLimits(group);
        var buckets = new Buckets();
        var random = new Random(1);
        var floodDrops = 0.0;
        var honestDrops = 0.0;
        for (var tick = 0u; tick < (1 + Seconds) * Hz; tick++)
        {
            var isMeasured = tick >= Hz;
            for (var packet = 0; packet < (FloodRate + honestRate) / Hz; packet++)
            {
                var isHonest = random.Next(FloodRate + honestRate) < honestRate;
                var source = AddressOf(isHonest ? Stakeholders - 1 : random.Next(sources));
                var port = 8000 + (isHonest ? Ports - 1 : random.Next(floodedPorts));
                var over = buckets.TakeTokens(
                    tables,
                    PacketAddress.From(source),
                    new PacketDestination(PortRole.Guarded, (ushort)port),
                    group,
                    limits,
                    1,
                    tick
                );
                if (over is not null && isMeasured)
                {
                    (isHonest ? ref honestDrops : ref floodDrops)++;
                }
            }
        }

        return (floodDrops / Seconds / FloodRate, honestDrops / Seconds / Math.Max(honestRate, 1));
    }

    private static IPAddress AddressOf(int rank) => new([11, 0, (byte)(rank >> 8), (byte)rank]);

    private static FilterTables CreateTables()
    {
        var stakes = Enumerable.Range(0, Stakeholders).Select(rank => StakedAddress.Create(AddressOf(rank), (ulong)(7e16 / (rank + 5))));
        return new FilterTables
        {
            Mode = FilterMode.Enforce,
            Own = new HashSet<PacketAddress>(),
            Hash = new SourceHash(Salt: 7, Factor: 0x9E3779B97F4A7C15, SourceMask: 0xFFFF),
            Peers = new PlannedPeers([], [.. stakes])
                .ForTable()
                .Index()
                .ToDictionary(
                    peer => PacketAddress.From(peer.Item.Network.BaseAddress),
                    peer => new PeerMeta(peer.Item.Class) { Part = peer.Item.Part, Number = peer.Index }
                ),
        };
    }

    private static LimitPair CreateLimits(PeerGroup group)
    {
        var ports = new PortStatus
        {
            Protocol = "udp",
            First = 8000,
            Last = 8000 + Ports - 1,
            Role = PortRole.Guarded,
        };
        var limit = PlannedLimits
            .Create(new LimitsConfig(), [ports], isOurs: group == PeerGroup.Staked, isCurrent: false)
            .Single(limit => limit.Role == PortRole.Guarded && limit.Group == group);
        var shrunk = limit with { TotalRate = 300_000 };
        return AgentTablesReader.ReadLimits([shrunk], Hz)[(PortRole.Guarded, group)];
    }
}
