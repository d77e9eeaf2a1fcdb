using System.Runtime.InteropServices;
using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;
using Slipway.Xdp.Interop;

namespace Slipway.Benchmarks.Priority;

/// <summary>Sends a random mix of honest packets and a flood to the node, and counts the packets of each sender.</summary>
internal sealed unsafe class TrafficSource : IDisposable
{
    public const int Phases = (int)Phase.Settled + 1;
    public const int Senders = (int)Sender.Flood + 1;

    private readonly MappedMemory _memory;
    private readonly PacketGenerator _generator;
    private readonly byte[] _frame;

    /// <param name="programs">priority.bpf.c, loaded.</param>
    public TrafficSource(VethPair wire, BpfObject programs, FloodKind flood)
    {
        using var map = programs.Map(".data.stream");
        _memory = MappedMemory.Map(map, sizeof(State));
        foreach (var (index, packet) in (flood.IsNone ? HonestSenders.ListMainnetPackets() : HonestSenders.ListPackets(flood)).Index())
        {
            Shared->Honest[2 * index] = BitConverter.ToUInt32(packet.Address.GetAddressBytes());
            Shared->Honest[2 * index + 1] = (uint)packet.Sender | (uint)packet.Port << 16;
        }

        Shared->FirstSource = flood.FirstSource;
        Shared->Sources = flood.Sources;
        Shared->IsFragments = flood.IsFragments ? 1 : 0;
        Shared->Ports = flood.Ports;
        Shared->SocketPort = (long)flood.Target;
        _generator = new PacketGenerator(wire, programs, "send_mixed");
        _frame = Frames.Udp(FilterUnderTest.Stakeholder, FilterUnderTest.Node, 5000, (ushort)flood.Target, flood.CreatePayload());
        Convert.FromHexString(wire.Nic.Mac.Replace(":", "", StringComparison.Ordinal)).CopyTo(_frame, 0);
    }

    private State* Shared => (State*)_memory.Pointer;

    /// <param name="perSecond">The total rate, which determines the share of honest packets.</param>
    public void SendBatch(Phase phase, int perSecond)
    {
        Shared->Phase = (long)phase;
        Shared->PerSecond = perSecond;
        _generator.Send(_frame, batches: 1);
    }

    public long CountSent(Phase phase, Sender sender) => Shared->Sent[(int)phase * Senders + (int)sender];

    public void Dispose()
    {
        _generator.Dispose();
        _memory.Dispose();
    }

    /// <summary>struct stream of priority.bpf.c.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct State
    {
        public long Phase;
        public long PerSecond;
        public long FirstSource;
        public long Sources;
        public long IsFragments;
        public long Ports;
        public long SocketPort;
        public fixed long Sent[Phases * Senders];
        public fixed uint Honest[2 * HonestSenders.PerSecond];
    }
}
