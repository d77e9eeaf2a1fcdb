using System.Net;
using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Tests.Maps;

/// <summary>What a packet costs must not depend on the luck of a boot.</summary>
public sealed class PeerHashTests
{
    /// <summary>Of 3,000 addresses at random, about 550 find their first way taken.</summary>
    [Fact]
    public void No_drawn_hash_crowds_neighbouring_addresses()
    {
        var plan = Plan(number => new IPAddress([198, 18, (byte)(number >> 8), (byte)number]));

        Assert.All(Hashes(20), hash => Assert.InRange(CountDisplaced(Build(plan, hash)), 0, 400));
    }

    [Fact]
    public void A_hundred_thousand_neighbours_fit_with_every_drawn_hash()
    {
        var plan = Plan(number => new IPAddress([11, (byte)(number >> 16), (byte)(number >> 8), (byte)number]), 100_000);

        Assert.All(Hashes(100), hash => Assert.InRange(Build(plan, hash).Overflow.Count, 0, 4096));
    }

    [Fact]
    public void Neighbours_in_one_IPv6_network_spread_over_the_sets()
    {
        var plan = Plan(number => IPAddress.Parse($"2001:db8::{number + 1:x}"));

        Assert.All(Hashes(3), hash => Assert.InRange(Build(plan, hash).Overflow.Count, 0, 30));
    }

    /// <summary>The program's short way does not check the source of a peer.</summary>
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("224.0.0.1")]
    [InlineData("ff02::1")]
    [InlineData("::2")]
    public void A_source_that_cannot_exist_is_never_listed_as_a_peer(string address)
    {
        var plan = PeerPlan.Create([Peer.At(IPAddress.Parse(address), PeerClass.Staked)]);

        Assert.All(Build(plan, new PeerHash(1, 3)).Slots, slot => Assert.Equal(0UL, slot));
    }

    private static List<PeerHash> Hashes(int count)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, count).Select(_ => PeerHash.Draw(() => (ulong)random.NextInt64(long.MinValue, long.MaxValue)))];
    }

    private static PeerPlan Plan(Func<int, IPAddress> address, int count = 3000) =>
        PeerPlan.Create(Enumerable.Range(0, count).Select(number => Peer.At(address(number), PeerClass.Staked)));

    private static PeerTableImage Build(PeerPlan plan, PeerHash hash) => PeerTableImage.Build(plan, hash, 1 << 15, 1 << 13, 1);

    private static int CountDisplaced(PeerTableImage image) =>
        image.Overflow.Count + image.Slots.Where((slot, at) => slot != 0 && (int)(slot >> 61) != at % PeerTableImage.Ways).Count();
}
