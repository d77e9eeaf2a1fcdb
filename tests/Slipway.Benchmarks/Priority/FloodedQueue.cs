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
    private const int AttachBpf = 50; // SO_ATTACH_BPF

    /// <summary>Stopwatch and BPF both count nanoseconds on Linux.</summary>
    private const long Second = 1_000_000_000;

    private readonly VethPair _wire;
    private readonly MappedMemory _memory;
    private readonly PacketGenerator _generator;
    private readonly Socket _sink;
    private readonly byte[] _frame;
    private readonly (IPAddress Address, Sender Sender)[] _turns;
    private long _missed;

    /// <param name="programs">priority.bpf.c, loaded.</param>
    public FloodedQueue(VethPair wire, BpfObject programs, FloodKind flood)
    {
        _wire = wire;
        using var map = programs.Map(".data.stream");
        _memory = MappedMemory.Map(map, sizeof(State));
        _turns = HonestSenders.Turns(flood);
        foreach (var (turn, (address, sender)) in _turns.Index())
        {
            (Shared->Turns[2 * turn], Shared->Turns[2 * turn + 1]) = (BitConverter.ToUInt32(address.GetAddressBytes()), (uint)sender);
        }

        Shared->FirstSource = flood.FirstSource;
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

    private Span<uint> Delays => new(Shared->Delays, Tallies.Senders * Tally.Steps);

    /// <summary>Packets that found the ring full since the last call, as a driver would report them.</summary>
    public ulong TakeMissed() => (ulong)Interlocked.Exchange(ref _missed, 0);

    /// <summary>Floods for one round, and adds what became of each sender's packets to the tallies.</summary>
    public void Flood(int perSecond, Round round, Tallies tallies)
    {
        Shared->Interval = Second / perSecond;
        // An odd distance puts the honest packets at every place of a batch in turn.
        var every = Shared->HonestEvery = (perSecond / HonestSenders.PerSecond) | 1;
        var (uncounted, counted) = (PacketsIn(round.Uncounted), PacketsIn(round.Counted));
        Delays.Clear();
        _wire.World.Inside(() =>
        {
            Libc.StayOn(Cpu);
            Libc.Favour();
            Poll(uncounted, uncounted + counted, round.Ring);
        });

        // The quarantine empties its queue, and the kernel's own threads get their turn.
        Thread.Sleep(100);
        var sent = new long[Tallies.Senders];
        for (var turn = (uncounted + every - 1) / every; turn * every < uncounted + counted; turn++)
        {
            sent[(int)_turns[turn % _turns.Length].Sender]++;
        }

        sent[(int)Sender.Flood] = counted - sent.Sum();
        foreach (var sender in Enum.GetValues<Sender>())
        {
            tallies[sender].Add(sent[(int)sender], Delays.Slice((int)sender * Tally.Steps, Tally.Steps));
        }

        long PacketsIn(double seconds) => (long)(seconds * Second) / Shared->Interval / Batch * Batch;
    }

    public void Dispose()
    {
        _sink.Dispose();
        _generator.Dispose();
        _memory.Dispose();
    }

    private void Poll(long uncounted, long packets, int ring)
    {
        var waiting = new Queue<long>(ring / Batch);
        Shared->Began = Stopwatch.GetTimestamp();
        Shared->CountedFrom = Shared->Began + uncounted * Shared->Interval;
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
                else
                {
                    Interlocked.Add(ref _missed, Batch);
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
        public long CountedFrom;
        public long HonestEvery;
        public long FirstSource;
        public long Sources;
        public long IsFragments;
        public fixed uint Turns[2 * HonestSenders.PerSecond];
        public fixed uint Delays[Tallies.Senders * Tally.Steps];
    }
}

/// <param name="Ring">Packets that the queue's ring holds.</param>
/// <param name="Uncounted">Seconds at the start, in which the guard arms and the bursts of the limits pass.</param>
/// <param name="Counted">The seconds after those.</param>
internal sealed record Round(int Ring, double Uncounted, double Counted);

internal sealed class Tallies
{
    public const int Senders = (int)Sender.Flood + 1;

    private readonly Tally[] _all = [.. Enumerable.Range(0, Senders).Select(_ => new Tally())];

    public Tally this[Sender sender] => _all[(int)sender];
}

/// <summary>Adds up one sender's packets over all rounds.</summary>
internal sealed class Tally
{
    public const int Steps = 16384;

    private const double StepMilliseconds = 0.01;

    private readonly long[] _delays = new long[Steps];
    private readonly List<double> _losses = [];
    private long _sent;

    /// <summary>The loss of the median round. It tells a stall of the machine from a steady loss.</summary>
    public double MedianLoss => _losses.Order().ElementAt(_losses.Count / 2);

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

        _losses.Add(lost / (double)sent);
    }
}
