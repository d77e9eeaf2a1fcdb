using Slipway.Testing.Packets;

namespace Slipway.Machines.Tests.Nics;

/// <summary>The part of the corpus that goes over a cable: some hundred frames of all kinds.</summary>
internal static class CableFrames
{
    private const ulong Seed = 20261217;
    private const int OfAKind = 150,
        Shortest = 60,
        Header = 14;

    private static readonly Lazy<IReadOnlyList<byte[]>> s_usual = new(() =>
        [
            .. Some(PacketCorpus.Good(Seed)),
            .. Some(PacketCorpus.Bad(Seed)),
            .. Some(PacketCorpus.Foreign(Seed)),
            .. Some(PacketCorpus.Cut(Seed)),
        ]
    );

    /// <summary>The same frames for the same MTU; large ones where they fit.</summary>
    public static IReadOnlyList<byte[]> For(int mtu) => mtu <= 1500 ? s_usual.Value : [.. s_usual.Value, .. Large(mtu)];

    private static IEnumerable<byte[]> Some(IEnumerable<Sample> samples)
    {
        // Whoever sends fills a short frame up.
        var frames = samples.Select(sample => sample.Frame).Where(frame => frame.Length is >= Header and <= 1500 + Header).ToList();
        return frames
            .Where((_, index) => index % (frames.Count / OfAKind) == 0)
            .Select(frame => frame.Length < Shortest ? [.. frame, .. new byte[Shortest - frame.Length]] : frame);
    }

    private static IEnumerable<byte[]> Large(int mtu) =>
        from length in new[] { 2000, 4000, mtu - 48 }
        from port in new[] { TestNetwork.Gossip, TestNetwork.Tvu, TestNetwork.Guarded, TestNetwork.Closed }
        from sender in TestNetwork.Senders
        from framing in new[] { Framing.PlainIpv4, Framing.PlainIpv6 }
        select Parcel.Udp("large", port, new byte[length]).From(sender, framing);
}
