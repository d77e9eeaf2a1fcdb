using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Slipway.Benchmarks.Xdp;
using Slipway.Kernel.Tests.Machine;
using Slipway.Xdp.Interop;
using Libc = Slipway.Kernel.Tests.Machine.Libc;

namespace Slipway.Benchmarks.Priority;

/// <summary>
/// Plays one receive queue of a NIC, because a veth's own ring is fixed at 256 packets. Packets arrive by the clock, and are lost while
/// the ring is full. One CPU takes them out in batches, as a driver does, and carries each through XDP and the kernel to a socket.
/// </summary>
internal sealed unsafe class FloodedQueue : IDisposable
{
    private const int Cpu = 1;
    private const int Batch = PacketGenerator.Batch;
    private const int StakedPerSecond = 10_000;
    private const int UnstakedPerSecond = 1000;
    private const int AttachBpf = 50; // SO_ATTACH_BPF

    /// <summary>In nanoseconds, as Stopwatch and BPF both count on Linux. The kernel interrupts a real-time thread after 0.95 s.</summary>
    private const long RoundLength = 500_000_000;

    private readonly VethPair _wire;
    private readonly MappedMemory _memory;
    private readonly PacketGenerator _generator;
    private readonly Socket _sink;
    private readonly byte[] _frame;

    /// <param name="programs">priority.bpf.c, loaded.</param>
    public FloodedQueue(VethPair wire, BpfObject programs, FloodKind flood)
    {
        _wire = wire;
        using var map = programs.Map(".data.stream");
        _memory = MappedMemory.Map(map, sizeof(State));
        Shared->Sources = flood.Sources;
        Shared->IsFragments = flood.IsFragments ? 1 : 0;
        _generator = new PacketGenerator(wire, programs, "send_mixed");
        _frame = Frames.Udp(FilterUnderTest.Stakeholder, FilterUnderTest.Node, 5000, flood.Port, flood.Payload);
        Convert.FromHexString(wire.Nic.Mac.Replace(":", "", StringComparison.Ordinal)).CopyTo(_frame, 0);
        using var counter = programs.Program("count");
        _sink = wire.Node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _sink.Bind(new IPEndPoint(FilterUnderTest.Node, flood.Port));
        _sink.SetRawSocketOption(1, AttachBpf, BitConverter.GetBytes(counter.Fd));
    }

    private State* Shared => (State*)_memory.Pointer;

    private Span<uint> Delays => new(Shared->Delays, 3 * Tally.Steps);

    /// <summary>Floods for one round, and adds what became of each sender's packets to the tallies.</summary>
    /// <param name="isLasting">Half a round comes first that is not counted, and uses up the bursts of the limits.</param>
    public void Flood(int perSecond, int ring, Tallies tallies, bool isLasting = false)
    {
        Shared->Interval = 1_000_000_000 / perSecond;
        // An odd distance puts the honest packets at every place of a batch in turn.
        Shared->StakedEvery = (perSecond / StakedPerSecond) | 1;
        Shared->UnstakedEvery = Shared->StakedEvery * (StakedPerSecond / UnstakedPerSecond);
        var packets = RoundLength / Shared->Interval / Batch * Batch;
        _wire.World.Inside(() =>
        {
            Libc.StayOn(Cpu);
            Libc.Before(priority: 1);
            Poll(isLasting ? packets / Batch / 2 * Batch : 0, ring);
            Delays.Clear();
            Poll(packets, ring);
            Libc.Before(priority: 0);
        });

        // The quarantine empties its queue, and the kernel's own threads get their turn.
        Thread.Sleep(100);
        var (staked, unstaked) = (1 + ((packets - 1) / Shared->StakedEvery), 1 + ((packets - 2) / Shared->UnstakedEvery));
        tallies.Staked.Add(staked, Delays[..Tally.Steps]);
        tallies.Unstaked.Add(unstaked, Delays.Slice(Tally.Steps, Tally.Steps));
        tallies.Flood.Add(packets - staked - unstaked, Delays[^Tally.Steps..]);
    }

    public void Dispose()
    {
        _sink.Dispose();
        _generator.Dispose();
        _memory.Dispose();
    }

    private void Poll(long packets, int ring)
    {
        var waiting = new Queue<long>(ring / Batch);
        Shared->Began = Stopwatch.GetTimestamp();
        for (var next = 0L; next < packets || waiting.Count > 0; )
        {
            var arrived = Math.Min(packets, (Stopwatch.GetTimestamp() - Shared->Began) / Shared->Interval);
            for (; next + Batch <= arrived; next += Batch)
            {
                // The batch at work keeps its places until it is done.
                if (waiting.Count + 1 < ring / Batch)
                {
                    waiting.Enqueue(next);
                }
            }

            if (waiting.TryDequeue(out var first))
            {
                Shared->Number = first;
                _generator.Send(_frame, batches: 1);
            }
        }
    }

    /// <summary>struct stream.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct State
    {
        public long Began;
        public long Interval;
        public long Number;
        public long StakedEvery;
        public long UnstakedEvery;
        public long Sources;
        public long IsFragments;
        public fixed uint Delays[3 * Tally.Steps];
    }
}

internal sealed class Tallies
{
    public Tally Staked { get; } = new();

    public Tally Unstaked { get; } = new();

    public Tally Flood { get; } = new();
}

/// <summary>Adds up one sender's packets over all rounds.</summary>
internal sealed class Tally
{
    public const int Steps = 16384;

    private const double StepMilliseconds = 0.01;

    private readonly long[] _delays = new long[Steps];
    private long _sent;

    /// <summary>So many rounds lost nothing. It tells a single stall of the machine from a steady loss.</summary>
    public int CleanRounds { get; private set; }

    public double Loss => 1 - (_delays.Sum() / (double)_sent);

    /// <summary>Of the packets that arrived; NaN when none did.</summary>
    public double P99Milliseconds
    {
        get
        {
            var steps = 0;
            for (var left = 0.99 * _delays.Sum(); left > 0; steps++)
            {
                left -= _delays[steps];
            }

            return steps == 0 ? double.NaN : steps * StepMilliseconds;
        }
    }

    public void Add(long sent, ReadOnlySpan<uint> delays)
    {
        _sent += sent;
        var lost = sent;
        for (var step = 0; step < Steps; step++)
        {
            _delays[step] += delays[step];
            lost -= delays[step];
        }

        CleanRounds += lost == 0 ? 1 : 0;
    }
}
