using Slipway.Kernel.Tests.Loading;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Kernel.Tests.Verdicts;

/// <summary>At tc, a packet that GRO has joined is judged, charged and counted as the packets that were on the wire.</summary>
public sealed class JoinedPacketTests
{
    private const int Burst = 50;

    [Fact]
    public void Joined_datagrams_are_dropped_only_if_each_would_be_and_all_are_counted()
    {
        using var comparison = new Comparison(TestNetwork.Tables);
        foreach (var arrival in Arrival.RandomlyJoined(seed: 1).Take(10_000))
        {
            comparison.Agree(arrival);
        }

        comparison.CountersAgree();
    }

    [Fact]
    public void Joined_TCP_is_judged_also_where_its_IP_header_has_no_length()
    {
        using var comparison = new Comparison(TestNetwork.Tables);
        foreach (var sender in TestNetwork.Senders)
        {
            foreach (var framing in Framing.All)
            {
                var (joined, single) = (Segment(2000).From(sender, framing), Segment(1000).From(sender, framing));
                var arrival = new Arrival(Hook.Tcx, joined, new FrameLayout(SegmentSize: 1000, Segments: 2), [single, single]);
                comparison.Agree(arrival);
                joined.AsSpan(framing.Layer3 + (framing.IsIpv6 ? 4 : 2), 2).Clear();
                comparison.Agree(arrival);
            }
        }

        comparison.CountersAgree();

        static Parcel Segment(int bytes) => Parcel.Tcp("", TestNetwork.Rpc, TcpFlags.Ack, new byte[bytes]);
    }

    /// <summary>The buckets never drain. A hypervisor leaves gso_segs at 0, and may join more than GRO does.</summary>
    [Theory]
    [InlineData(10, 10, 50)]
    [InlineData(40, 40, 80)]
    [InlineData(64, 64, 64)]
    [InlineData(100, 0, 100)]
    public void A_joined_packet_passes_while_its_first_datagram_fits_and_all_of_it_is_charged(int datagrams, int segments, int passing)
    {
        const int left = 7;
        var limit = new LimitPair(Limit.Packets(Burst), Limit.Packets((uint)passing + left)) { IsFlat = true };
        Sender[] senders = [TestNetwork.Unknown, TestNetwork.Known, TestNetwork.Staked];
        var limits = senders.ToDictionary(sender => (PortRole.TpuQuic, sender.Meta.Group), _ => limit);
        using var filter = new KernelFilter(TestNetwork.Tables with { Limits = limits });

        foreach (var sender in senders)
        {
            Assert.Equal(passing, Flood(sender, Framing.PlainIpv4, datagrams, segments));
            // Its other address is another source of the same group.
            Assert.Equal(left, Flood(sender, Framing.PlainIpv6, count: 1, announced: 0));
            Assert.Equal((ulong)passing + left, filter.Counters()[(0, PortRole.TpuQuic, Reason.Established, sender.Meta.Group)].Packets);
        }

        int Flood(Sender sender, Framing framing, int count, int announced)
        {
            var arrival = Arrival.Join(sender, framing, TestNetwork.TpuQuic, [.. Enumerable.Repeat(new byte[30], count)]);
            var layout = arrival.Layout with { Segments = announced };
            var verdicts = Enumerable.Range(0, Burst).Select(_ => filter.Run(ProgramVariant.Tcx, arrival.Frame, layout).Verdict);
            return count * PinnedThread.Run(0, () => verdicts.Count(verdict => verdict == Verdict.Pass));
        }
    }
}
