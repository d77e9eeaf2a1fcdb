using System.Net;
using Slipway.Kernel.Tests.Loading;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Kernel.Tests.Verdicts;

/// <summary>
/// The credit that CPUs keep for peers: caps hold over all of them, and most packets write nothing that is shared.
/// </summary>
public sealed class CreditTests
{
    private const int Cap = 1000,
        Batch = 32,
        ForTwoCpus = 4;

    private static readonly byte[] Ping = Parcel
        .Udp("ping", TestNetwork.Gossip, GossipMessages.Ping(new SeededRandom(1)))
        .From(TestNetwork.Known, Framing.PlainIpv4);
    private static readonly byte[] StrangersPing = Parcel
        .Udp("ping", TestNetwork.Gossip, GossipMessages.Ping(new SeededRandom(1)))
        .From(TestNetwork.Unknown, Framing.PlainIpv4);

    [Fact]
    public void Two_CPUs_let_no_more_through_than_a_cap_and_one_of_them_holds_back_less_than_a_batch()
    {
        using var filter = Capped(PeerGroup.Known, new(Limit.Packets(Cap), Limit.None));

        var first = PinnedThread.Run(0, () => PassedOf(filter, Cap / 2));
        var second = PinnedThread.Run(1, () => PassedOf(filter, Cap));
        var credit = PinnedThread.Run(0, () => PassedOf(filter, Cap));

        Assert.Equal(Cap / 2, first);
        Assert.InRange(credit, 1, Batch - 1);
        Assert.Equal(Cap, first + second + credit);
        Assert.Equal(Reason.SourceLimit, filter.Run(ProgramVariant.Frags, Ping).Reason);
    }

    [Fact]
    public void A_peer_cannot_spend_the_credit_of_another_in_the_same_place()
    {
        var tables = TestNetwork.Tables with { Hash = TestNetwork.Tables.Hash with { SourceMask = 0xFFFF } };
        var address = Enumerable
            .Range(0, 1 << 22)
            .Select(number => new IPAddress([100, (byte)(64 + (number >> 16)), (byte)(number >> 8), (byte)number]))
            .First(one => (Bucket(one) ^ Bucket(TestNetwork.Known.Ipv4)) == 0x8000);
        var others = Parcel
            .Udp("ping", TestNetwork.Gossip, GossipMessages.Ping(new SeededRandom(1)))
            .From(new Sender("known by prefix", address, TestNetwork.Known.Ipv6, TestNetwork.Known.Meta), Framing.PlainIpv4);
        using var filter = Capped(PeerGroup.Known, new(Limit.Packets(Cap), Limit.None), tables);

        // One packet of the first, then a batch of the other.
        var passed = PinnedThread.Run(0, () =>
            Enumerable
                .Range(0, Cap * (Batch + 1))
                .Select(number => number % (Batch + 1) == 0 ? Ping : others)
                .Where(frame => filter.Run(ProgramVariant.Frags, frame).Verdict == Verdict.Pass)
                .ToList()
        );

        Assert.Equal((Cap, Cap), (passed.Count(frame => frame == Ping), passed.Count(frame => frame == others)));

        ulong Bucket(IPAddress source) => tables.Hash.Bucket(PacketAddress.From(source), PortRole.Gossip, PeerGroup.Known);
    }

    [Fact]
    public void A_small_total_is_exact_on_any_CPU()
    {
        using var filter = Capped(PeerGroup.Known, new(Limit.None, Limit.Packets(Cap)));

        Assert.Equal(Cap / 2, PinnedThread.Run(0, () => PassedOf(filter, Cap / 2)));
        Assert.Equal(Cap / 2, PinnedThread.Run(1, () => PassedOf(filter, Cap)));
        Assert.Equal(Reason.ClassLimit, filter.Run(ProgramVariant.Frags, Ping).Reason);
    }

    [Fact]
    public void A_small_bucket_is_charged_packet_by_packet()
    {
        using var filter = Capped(PeerGroup.Known, new(Limit.Packets(20), Limit.None));

        Assert.Equal(7, PinnedThread.Run(0, () => WritesOf(filter, Ping, 7)));
    }

    [Fact]
    public void One_in_a_batch_of_a_peers_packets_writes_what_CPUs_share_and_each_of_a_strangers()
    {
        const int packets = 6400;
        var limits = new LimitPair(Limit.Packets(200_000), Limit.Packets(200_000));
        using var peers = Capped(PeerGroup.Known, limits);
        using var strangers = Capped(PeerGroup.Unknown, limits);

        Assert.Equal(2 * packets, PinnedThread.Run(0, () => WritesOf(strangers, StrangersPing, packets)));
        Assert.Equal(2 * packets / Batch, PinnedThread.Run(0, () => WritesOf(peers, Ping, packets)));
    }

    private static KernelFilter Capped(PeerGroup group, LimitPair limits, FilterTables? tables = null) =>
        new(
            (tables ?? TestNetwork.Tables) with
            {
                CreditShift = ForTwoCpus,
                Limits = new Dictionary<(PortRole, PeerGroup), LimitPair> { [(PortRole.Gossip, group)] = limits },
            }
        );

    /// <summary>How many of these pass before one does not.</summary>
    private static int PassedOf(KernelFilter filter, int packets) =>
        Enumerable.Range(0, packets).TakeWhile(_ => filter.Run(ProgramVariant.Frags, Ping).Verdict == Verdict.Pass).Count();

    /// <summary>How often a bucket of a source or of a group changes.</summary>
    private static int WritesOf(KernelFilter filter, byte[] frame, int packets)
    {
        using var sources = filter.Map("slw_sources", 2 * 256 * sizeof(ulong));
        using var totals = filter.Map(".data.totals", 12 * 4 * 64);
        var writes = 0;
        for (var number = 0; number < packets; number++)
        {
            byte[] before = [.. sources.Bytes],
                totalsBefore = [.. totals.Bytes];
            Assert.Equal(Verdict.Pass, filter.Run(ProgramVariant.Frags, frame).Verdict);
            writes += (sources.Bytes.SequenceEqual(before) ? 0 : 1) + (totals.Bytes.SequenceEqual(totalsBefore) ? 0 : 1);
        }

        return writes;
    }
}
