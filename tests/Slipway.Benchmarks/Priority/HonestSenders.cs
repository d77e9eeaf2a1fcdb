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
    public const int MainnetPerSecond = Stakeholders * VotesOfEach + (Stakeholders + UnstakedNodes) * GossipOfEach + 2 * Shreds + Repairs;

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

    /// <summary>Turbine (Agave issue 4266). The previous leader sends as many.</summary>
    private const int Shreds = 9000;

    /// <summary>Repair responses after a restart (issue 4485).</summary>
    private const int Repairs = 16_000;

    /// <summary>Assumed, because no measurement was found.</summary>
    private const int UnstakedNodes = 4000,
        GossipOfEach = 4;

    /// <summary>No flood forges every eleventh stakeholder.</summary>
    private const int Spared = 11;

    /// <summary>Lists the nodes in gossip with their stake.</summary>
    public static IEnumerable<(IPAddress Address, ulong Lamports)> ListNodes() =>
        Enumerable
            .Range(0, Stakeholders)
            .Select(rank => (AddressOf(rank), LamportsOf(rank)))
            .Append((FilterUnderTest.Stakeholder, LamportsOf(Stakeholders)))
            .Concat(ListUnstaked().Select(address => (address, 0UL)));

    /// <summary>Lists the honest packets of one second.</summary>
    public static IEnumerable<(IPAddress Address, Sender Sender, Target Port)> ListPackets(FloodKind flood)
    {
        var allStake = Enumerable.Range(0, Stakeholders).Sum(rank => (double)LamportsOf(rank));
        List<(IPAddress Address, Sender Sender)> packets = [];
        var upTo = 0.0;
        for (var rank = 0; rank < Stakeholders; rank++)
        {
            upTo += ByStakePerSecond * (LamportsOf(rank) / allStake);
            var sender = flood.IsStaked && ForgedAs(rank) < flood.Sources ? Sender.Spoofed : Sender.ByStake;
            packets.AddRange(Enumerable.Repeat((AddressOf(rank), sender), (int)Math.Round(upTo) - packets.Count));
        }

        packets.AddRange(Enumerable.Repeat((FilterUnderTest.Stakeholder, Sender.Fast), FastPerSecond));
        packets.AddRange(Enumerable.Repeat((IPAddress.Parse("12.0.0.1"), Sender.Unknown), StrangerPerSecond));
        return packets.Select(packet => (packet.Address, packet.Sender, flood.Target));
    }

    /// <summary>Lists <see cref="PerSecond"/> packets in the proportions of <see cref="MainnetPerSecond"/>.</summary>
    public static IEnumerable<(IPAddress Address, Sender Sender, Target Port)> ListMainnetPackets()
    {
        var allStake = Enumerable.Range(0, Stakeholders).Sum(rank => (double)LamportsOf(rank));
        List<(IPAddress Address, Target Port, double Rate)> streams = [(FilterUnderTest.Stakeholder, Target.Shreds, Shreds)];
        streams.AddRange(ListUnstaked().Select(address => (address, Target.Gossip, (double)GossipOfEach)));
        for (var rank = 0; rank < Stakeholders; rank++)
        {
            var share = LamportsOf(rank) / allStake;
            streams.Add((AddressOf(rank), Target.Gossip, GossipOfEach));
            streams.Add((AddressOf(rank), Target.Shreds, Shreds * share));
            streams.Add((AddressOf(rank), Target.Unlearned, VotesOfEach + Repairs * share));
        }

        List<(IPAddress, Sender, Target)> packets = [];
        var upTo = 0.0;
        foreach (var (address, port, rate) in streams)
        {
            upTo += rate * PerSecond / MainnetPerSecond;
            packets.AddRange(Enumerable.Repeat((address, Sender.ByStake, port), (int)Math.Round(upTo) - packets.Count));
        }

        return packets;
    }

    private static IEnumerable<IPAddress> ListUnstaked() =>
        Enumerable.Range(0, UnstakedNodes).Select(number => new IPAddress([15, 0, (byte)(number >> 8), (byte)number]));

    private static ulong LamportsOf(int rank) => (ulong)(7e16 / (rank + 5));

    /// <summary>Its place among the addresses that floods forge; null for none.</summary>
    private static int? ForgedAs(int rank) => rank % Spared == 0 ? null : rank - rank / Spared - 1;

    private static IPAddress AddressOf(int rank) =>
        ForgedAs(rank) is { } place ? new([11, 0, (byte)(place >> 8), (byte)place]) : new([13, 0, 0, (byte)(rank / Spared)]);
}
