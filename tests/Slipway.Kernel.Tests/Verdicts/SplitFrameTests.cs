using Slipway.Kernel.Tests.Loading;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Reference;
using LoadedVariant = Slipway.Xdp.Loading.ProgramVariant;

namespace Slipway.Kernel.Tests.Verdicts;

/// <summary>A frame in several buffers is treated like the same frame in one.</summary>
public sealed class SplitFrameTests
{
    private const ulong Seed = 20261125;

    /// <summary>Not every kernel's test run takes less. The virtual machines try an empty linear part.</summary>
    private const int ShortestLinear = 14;

    private const uint Redirect = 4; // XDP_REDIRECT

    private static readonly IReadOnlyList<ProgramVariant> Variants =
    [
        .. ProgramVariant.All.Where(variant => variant.Name.Contains("frags", StringComparison.Ordinal)),
    ];

    [Fact]
    public void A_frame_that_is_split_at_any_byte_is_judged_and_counted_as_a_whole()
    {
        using var comparison = new Comparison(TestNetwork.Tables);
        var deepest = Framing.WithShape("all options, QinQ", new Ipv4Shape { OptionWords = 10 }, VlanTag.Outer, VlanTag.Inner);
        foreach (var letter in GoodLetters.All(new SeededRandom(Seed)).Concat(BadLetters.All(new SeededRandom(Seed))))
        {
            foreach (var framing in new[] { Framing.PlainIpv4, Framing.PlainIpv6, Framing.All[^1], deepest })
            {
                var sample = letter.From(TestNetwork.Known, framing);
                for (var linear = ShortestLinear; linear < Math.Min(sample.Frame.Length, 240); linear++)
                {
                    comparison.Agree(Variants[linear % Variants.Count], sample.Frame, linear, () => sample.Name);
                }
            }
        }

        comparison.CountersAgree();
    }

    [Fact]
    public void Random_frames_are_judged_alike_wherever_they_are_split()
    {
        using var comparison = new Comparison(TestNetwork.Tables);
        foreach (var arrival in Arrival.RandomlySplit(Seed, ShortestLinear).Take(50_000))
        {
            comparison.Agree(arrival);
        }
    }

    [Fact]
    public void A_split_frame_is_marked_quarantined_and_sampled_like_a_linear_one()
    {
        using var filter = TheFilter.Load(LoadedVariant.Frags);
        var program = filter.Program(LoadedVariant.Frags).Fd;
        filter.SetPorts(new PortRoles { Udp = TestNetwork.Tables.UdpRoles });
        filter.SetPolicy(
            new FilterPolicy
            {
                OwnAddresses = [TestNetwork.NodeIpv4, TestNetwork.NodeIpv6],
                Limits = new Dictionary<(PortRole, PeerGroup), RoleLimits>
                {
                    [(PortRole.Quic, PeerGroup.Unknown)] = new(new BucketLimit(Drain: 0, Burst: 1), BucketLimit.None),
                },
                MarkDscp = new Dictionary<PeerGroup, byte> { [PeerGroup.Unknown] = 46 },
                QuarantineCpus = [0],
            }
        );
        (filter.SampleEvery, filter.Mode) = (1, FilterMode.Enforce);
        foreach (var framing in Framing.All)
        {
            var (passing, excess) = (Datagram(TestNetwork.Guarded, framing), Datagram(TestNetwork.Quic, framing));
            var (marked, found) = (new byte[passing.Length], new byte[passing.Length]);
            KernelFilter.Run(program, passing, [], marked);
            Assert.NotEqual(passing, marked);
            for (var linear = ShortestLinear; linear < 100; linear++)
            {
                var split = new FrameLayout(linear).ToContext(Hook.Xdp);
                KernelFilter.Run(program, passing, split, found);
                Assert.Equal(marked, found);
                Assert.Equal(Redirect, KernelFilter.Run(program, excess, split));
                var sample = Assert.Single(filter.Samples(10));
                Assert.Equal(framing.IsIpv6 ? TestNetwork.Unknown.Ipv6 : TestNetwork.Unknown.Ipv4, sample.Source);
                Assert.Equal(sample.Protocol == Headers.Udp ? TestNetwork.Quic : 0, sample.DestinationPort);
                Assert.Equal(excess[..96], sample.Frame.ToArray());
            }
        }

        static byte[] Datagram(ushort port, Framing framing) => Parcel.Udp("", port, new byte[100]).From(TestNetwork.Unknown, framing);
    }
}
