using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Testing.Packets;

/// <summary>A frame as a hook gets it, and the packets that were on the wire.</summary>
internal sealed record Arrival(Hook Hook, byte[] Frame, FrameLayout Layout, IReadOnlyList<byte[]> OnTheWire)
{
    /// <summary>A test run at tc takes less than a page on some kernels.</summary>
    private const int LongestJoinedPayload = 3400;

    /// <summary>
    /// The invariant of layouts. The reference sees only the wire: the first packet that passes decides, or else the last.
    /// </summary>
    public Judgement Expect(ReferenceFilter reference)
    {
        var alone = OnTheWire.Select(frame => reference.Evaluate(frame)).ToList();
        return alone.FirstOrDefault(judgement => judgement.Verdict == Verdict.Pass, alone[^1]);
    }

    public override string ToString() => $"{Hook}, {Layout}: {Convert.ToHexString(Frame)}";

    public static Arrival Split(byte[] frame, int linear) => new(Hook.Xdp, frame, new FrameLayout(linear), [frame]);

    /// <summary>Joins datagrams as GRO does: one set of headers before all payloads, of which only the last may be shorter.</summary>
    public static Arrival Join(Sender sender, Framing framing, ushort port, IReadOnlyList<byte[]> payloads)
    {
        var layout = new FrameLayout(SegmentSize: payloads[0].Length, Segments: payloads.Count);
        return new(Hook.Tcx, Datagram([.. payloads.SelectMany(payload => payload)]), layout, [.. payloads.Select(Datagram)]);

        byte[] Datagram(byte[] payload) => Parcel.Udp("", port, payload).From(sender, framing);
    }

    /// <summary>Endless good, bad and mutated frames, split anywhere, and often with the shortest linear part.</summary>
    public static IEnumerable<Arrival> RandomlySplit(ulong seed, int shortestLinear)
    {
        var (dice, mutations) = (new SeededRandom(seed), new Mutations(seed, TestNetwork.Senders));
        var letters = Letters(dice);
        while (true)
        {
            var frame = dice.OneIn(20)
                ? dice.Pick(letters).Parcel.From(dice.Pick(TestNetwork.Senders), LongChain(dice))
                : mutations.Next(shortest: 14).ToArray();
            var longest = dice.OneIn(4) ? frame.Length : Math.Min(frame.Length, 128);
            yield return Split(frame, dice.OneIn(4) ? shortestLinear : dice.Between(shortestLinear, longest));
        }
    }

    /// <summary>Endless joined packets of good and bad datagrams.</summary>
    public static IEnumerable<Arrival> RandomlyJoined(ulong seed)
    {
        var dice = new SeededRandom(seed);
        var datagrams = Letters(dice)
            .Select(letter => letter.Parcel)
            .Where(parcel => parcel.Protocol == Headers.Udp)
            .Select(parcel => (parcel.Port, Payload: parcel.Segment(TestNetwork.Known.To(parcel.Port, isIpv6: false)).Skip(8).ToArray()))
            .Where(datagram => datagram.Payload.Length is > 0 and <= LongestJoinedPayload / 2)
            .ToList();
        var byPort = datagrams.ToLookup(datagram => datagram.Port, datagram => datagram.Payload);
        while (true)
        {
            var (port, first) = dice.Pick(datagrams);
            var alike = byPort[port].Where(payload => payload.Length == first.Length).ToList();
            var last = dice.Pick(byPort[port].Where(payload => payload.Length <= first.Length).ToList());
            var count = dice.Between(2, Math.Min(64, LongestJoinedPayload / first.Length));
            byte[][] payloads = [first, .. Enumerable.Range(0, count - 2).Select(_ => dice.Pick(alike)), last];
            yield return Join(dice.Pick(TestNetwork.Senders), dice.Pick(Framing.All), port, payloads);
        }
    }

    private static List<Letter> Letters(SeededRandom dice) => [.. GoodLetters.All(dice), .. BadLetters.All(dice)];

    /// <summary>Extension headers that put the ports up to 16 KB into the frame.</summary>
    private static Framing LongChain(SeededRandom dice)
    {
        var units = dice.OneIn(2) ? 255 : dice.Below(256);
        var options = Ipv6Extension.DestinationOptions with { Content = [0, (byte)units, .. new byte[8 * units + 6]] };
        return Framing.WithExtensions("long chain", [.. Enumerable.Repeat(options, dice.Between(1, 8))]);
    }
}
