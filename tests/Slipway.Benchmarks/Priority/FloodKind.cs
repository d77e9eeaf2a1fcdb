using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Priority;

/// <summary>A flood. The honest senders send the same payload to the same port, so that content tells nothing.</summary>
/// <param name="Key">Its name on the command line.</param>
/// <param name="Sources">How many addresses it comes from, at random.</param>
internal sealed record FloodKind(string Key, string Name, int Sources)
{
    private const int Countless = 1 << 24;
    private const uint ShortHeader = 0x40;

    /// <summary>The number of UDP ports that 'slipway init' guards.</summary>
    private const int ValidatorPorts = 31;

    public static IReadOnlyList<FloodKind> All { get; } =
    [
        new("forged", "16 M sources", Countless),
        new("one", "one source", 1),
        new("quic", "QUIC of 16 M sources", Countless) { Port = Packets.Transactions, Payload = Frames.Tagged(ShortHeader, 132) },
        new("fragments", "fragments of 16 M sources", Countless) { IsFragments = true },
        new("staked-1", "1 spoofed staked address", 1) { IsStaked = true },
        new("staked-10", "10 spoofed staked addresses", 10) { IsStaked = true },
        new("staked-1000", "1,000 spoofed staked addresses", 1000) { IsStaked = true },
        new("ports", "1,000 spoofed staked addresses to 31 ports", 1000) { IsStaked = true, Ports = ValidatorPorts },
        new("none", "no flood", Sources: 0) { Ports = ValidatorPorts },
    ];

    public ushort Port { get; private init; } = Packets.Gossip;

    /// <summary>The number of guarded ports, from <see cref="Port"/> on. The flood goes to all of them.</summary>
    public int Ports { get; private init; } = 1;

    public bool IsNone => Sources == 0;

    public byte[] Payload { get; private init; } = Frames.Tagged(4, 132);

    /// <summary>Its packets are later fragments of datagrams that never complete.</summary>
    public bool IsFragments { get; private init; }

    /// <summary>It forges the addresses of stakeholders, the large ones first.</summary>
    public bool IsStaked { get; private init; }

    public uint FirstSource => IsStaked ? HonestSenders.FirstForged : 0x0e000000;
}
