using System.Buffers.Binary;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Priority;

/// <summary>The flooded port, by the number that the stub validator binds.</summary>
internal enum Target
{
    Gossip = 8001,
    Shreds = 8002,
    Transactions = 8010,

    /// <summary>A port that gossip does not announce, such as that of Alpenglow's votes.</summary>
    Unlearned = 8013,
}

/// <summary>A flood. The honest senders send the same payload to the same port, so that content tells nothing.</summary>
/// <param name="Key">Its name on the command line.</param>
/// <param name="Sources">How many addresses it comes from, at random.</param>
internal sealed record FloodKind(string Key, int Sources)
{
    private const int Countless = 1 << 24;

    public static IReadOnlyList<FloodKind> All { get; } =
    [
        new("unknown-1", 1),
        new("unknown-10", 10),
        new("unknown-100", 100),
        new("unknown-10k", 10_000),
        new("unknown-100k", 100_000),
        new("unknown-16m", Countless),
        new("staked-1", 1) { IsStaked = true },
        new("staked-10", 10) { IsStaked = true },
        new("staked-1000", 1000) { IsStaked = true },
        new("fragments", Countless) { IsFragments = true },
        // From the unlearned port to the end of the range that 'slipway init' guards.
        new("many-ports", 1000) { IsStaked = true, Ports = 18 },
    ];

    /// <summary>Mainnet's traffic to all ports. A single socket stands for them.</summary>
    public static FloodKind None { get; } = new("none", Sources: 0) { Target = Target.Unlearned };

    public Target Target { get; init; }

    /// <summary>The flood goes to this many ports, from the target on.</summary>
    public int Ports { get; private init; } = 1;

    public bool IsNone => Sources == 0;

    /// <summary>Its packets are later fragments of datagrams that never complete.</summary>
    public bool IsFragments { get; private init; }

    /// <summary>It forges the addresses of stakeholders, the large ones first.</summary>
    public bool IsStaked { get; private init; }

    public uint FirstSource => IsStaked ? HonestSenders.FirstForged : 0x0e000000;

    public byte[] CreatePayload()
    {
        const uint quicShortHeader = 0x40;
        const uint gossipPush = 2;
        const uint gossipPing = 4;
        if (Target != Target.Shreds && !IsNone)
        {
            return Frames.Tagged(Target == Target.Transactions ? quicShortHeader : gossipPing, 132);
        }

        // This is valid both as a shred and as gossip.
        var payload = new byte[1203];
        BinaryPrimitives.WriteUInt32LittleEndian(payload, gossipPush);
        payload[0x40] = 0x90;
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(0x4d), SolanaCluster.ShredVersion);
        return payload;
    }
}
