using System.Net;
using Slipway.Benchmarks.Xdp;

namespace Slipway.Benchmarks.Priority;

/// <summary>enum sender of priority.bpf.c.</summary>
internal enum Sender
{
    /// <summary>Stakeholders whose rates follow their stake, and whose addresses the flood does not use.</summary>
    ByStake,

    /// <summary>The smallest stakeholder, which sends fast.</summary>
    Fast,

    /// <summary>Like <see cref="ByStake"/>, but the flood spoofs their addresses.</summary>
    Spoofed,

    /// <summary>An unknown sender that was already sending before the flood.</summary>
    Unknown,

    Flood,
}

/// <summary>1,100 stakeholders, of which the largest has 3.6 %, and the others that send inside a flood.</summary>
internal static class HonestSenders
{
    /// <summary>Packets a second of them all: HONEST_PER_SECOND of priority.bpf.c.</summary>
    public const int PerSecond = ByStakePerSecond + FastPerSecond + StrangerPerSecond;

    /// <summary>Packets a second of a mainnet validator that has just restarted.</summary>
    public const int MainnetPerSecond =
        Stakeholders * VotesOfEach + (Stakeholders + UnstakedNodes) * GossipOfEach + ShredsByStake + LeaderShreds;

    /// <summary>1,700 Mbit/s in packets of 1,232 bytes (Agave issue 8746).</summary>
    public const int MainnetSpikePerSecond = 172_000;

    /// <summary>Floods forge the addresses from this one on.</summary>
    public const uint FirstForged = 0x0b000000;

    private const int Stakeholders = 1100,
        ByStakePerSecond = 20_000,
        FastPerSecond = 10_000,
        StrangerPerSecond = 1000;

    /// <summary>Alpenglow's highest rate (votor/src/voting_service.rs).</summary>
    private const int VotesOfEach = 50;

    /// <summary>Turbine (Agave issue 4266), and repair responses after a restart (issue 4485).</summary>
    private const int ShredsByStake = 9000 + 16_000;

    /// <summary>The previous leader sends all of its shreds.</summary>
    private const int LeaderShreds = 9000;

    /// <summary>Assumed, because no measurement was found.</summary>
    private const int UnstakedNodes = 4000,
        GossipOfEach = 4;

    /// <summary>No flood forges every eleventh stakeholder.</summary>
    private const int Spared = 11;

    /// <summary>Creates the agent's stake list, which gives priority only if it lists the node itself.</summary>
    public static string CreateStakeList(bool listsNode)
    {
        var entries = Enumerable
            .Range(0, Stakeholders)
            .Select(rank => $"\"{AddressOf(rank)}\": {LamportsOf(rank)}")
            .Append($"\"{FilterUnderTest.Stakeholder}\": {LamportsOf(Stakeholders)}")
            .Concat(listsNode ? [$"\"{FilterUnderTest.Node}\": 0"] : []);
        return $"{{{string.Join(", ", entries)}}}";
    }

    /// <summary>Lists the honest packets of one second.</summary>
    public static List<(IPAddress Address, Sender Sender)> ListPackets(FloodKind flood)
    {
        var allStake = Enumerable.Range(0, Stakeholders).Sum(rank => (double)LamportsOf(rank));
        List<(IPAddress, Sender)> packets = [];
        var upTo = 0.0;
        for (var rank = 0; rank < Stakeholders; rank++)
        {
            upTo += ByStakePerSecond * (LamportsOf(rank) / allStake);
            var sender = flood.IsStaked && ForgedAs(rank) < flood.Sources ? Sender.Spoofed : Sender.ByStake;
            packets.AddRange(Enumerable.Repeat((AddressOf(rank), sender), (int)Math.Round(upTo) - packets.Count));
        }

        packets.AddRange(Enumerable.Repeat((FilterUnderTest.Stakeholder, Sender.Fast), FastPerSecond));
        packets.AddRange(Enumerable.Repeat((IPAddress.Parse("12.0.0.1"), Sender.Unknown), StrangerPerSecond));
        return packets;
    }

    /// <summary>Lists <see cref="PerSecond"/> packets in the proportions of <see cref="MainnetPerSecond"/>.</summary>
    public static List<(IPAddress Address, Sender Sender)> ListMainnetPackets()
    {
        var allStake = Enumerable.Range(0, Stakeholders).Sum(rank => (double)LamportsOf(rank));
        var staked = Enumerable
            .Range(0, Stakeholders)
            .Select(rank => (AddressOf(rank), VotesOfEach + GossipOfEach + ShredsByStake * (LamportsOf(rank) / allStake)));
        var unstaked = Enumerable
            .Range(0, UnstakedNodes)
            .Select(number => (new IPAddress([15, 0, (byte)(number >> 8), (byte)number]), (double)GossipOfEach));
        List<(IPAddress, Sender)> packets = [];
        var upTo = 0.0;
        foreach (var (address, rate) in staked.Concat(unstaked).Append((FilterUnderTest.Stakeholder, LeaderShreds)))
        {
            upTo += rate * PerSecond / MainnetPerSecond;
            packets.AddRange(Enumerable.Repeat((address, Sender.ByStake), (int)Math.Round(upTo) - packets.Count));
        }

        return packets;
    }

    private static ulong LamportsOf(int rank) => (ulong)(7e16 / (rank + 5));

    /// <summary>Its place among the addresses that floods forge; null for none.</summary>
    private static int? ForgedAs(int rank) => rank % Spared == 0 ? null : rank - rank / Spared - 1;

    private static IPAddress AddressOf(int rank) =>
        ForgedAs(rank) is { } place ? new([11, 0, (byte)(place >> 8), (byte)place]) : new([13, 0, 0, (byte)(rank / Spared)]);
}
