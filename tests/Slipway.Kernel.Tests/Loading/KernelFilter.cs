using System.Runtime.InteropServices;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Kernel.Tests.Loading;

/// <summary>All variants of the program in the kernel, with maps of their own, told what a <see cref="FilterTables"/> says.</summary>
internal sealed unsafe class KernelFilter : IDisposable
{
    private const nint BpfCall = 321; // x86-64
    private const nint TestRun = 10;
    private const int LastOffset = 80,
        HeartbeatOffset = 56;
    private const ulong NothingCounted = ulong.MaxValue;

    private readonly nint _object;
    private readonly Dictionary<ProgramVariant, int> _programs = [];
    private readonly int _beat;
    private readonly MappedMap _config;

    public KernelFilter(FilterTables tables, uint sets = 16)
    {
        Root.Require();
        NativeLibbpf.SetPrint(0);
        _object = NativeLibbpf.OpenFile(TheFilter.File, 0);
        Require(_object != 0, "opening the object");
        // SLW_LOAD_TRACE, and without metadata, which some kernels lack and no verdict depends on.
        *NativeLibbpf.InitialValue(NativeLibbpf.FindMap(_object, ".rodata"), out _) = 1 | 2;
        Size("slw_peers", 2 * sets);
        Size("slw_sources", 2 * (uint)(tables.Hash.SourceMask + 1));
        foreach (var variant in ProgramVariant.All.Where(variant => variant.IsUntyped))
        {
            Require(NativeLibbpf.SetExpectedAttachType(NativeLibbpf.FindProgram(_object, variant.Name), 0) == 0, $"preparing {variant}");
        }

        Require(NativeLibbpf.Load(_object) == 0, "loading the object");
        foreach (var variant in ProgramVariant.All)
        {
            _programs[variant] = NativeLibbpf.ProgramFd(NativeLibbpf.FindProgram(_object, variant.Name));
        }

        _beat = NativeLibbpf.ProgramFd(NativeLibbpf.FindProgram(_object, "slw_beat"));
        _config = Map(".data.config", KernelTables.ConfigBytes);
        new KernelTables(this, tables, sets).Write(_config);
    }

    /// <summary>What the program made of a frame: its recorded verdict, which its return value must agree with.</summary>
    /// <param name="variant">Which entry.</param>
    /// <param name="frame">At least 14 bytes.</param>
    public Judgement Run(ProgramVariant variant, ReadOnlySpan<byte> frame, FrameLayout layout = default)
    {
        ref var last = ref _config.At(LastOffset);
        Volatile.Write(ref last, NothingCounted);
        var returned = Run(_programs[variant], frame, layout.ToContext(variant.Hook));
        var word = Volatile.Read(ref last);
        if (word == NothingCounted)
        {
            Require(variant.Passed(returned), $"{variant} returned {returned} and counted nothing");
            return new Judgement(Verdict.Pass, PortRole.None, PeerClass.Unknown, Reason: null);
        }

        var judgement = new Judgement(
            (Verdict)(word >> 24),
            (PortRole)(byte)(word >> 16),
            (PeerClass)(byte)(word >> 8),
            (Reason)(byte)word
        );
        var agrees =
            judgement.Verdict == Verdict.Drop
                ? variant.Dropped(returned)
                : judgement.Verdict == Verdict.Quarantine || variant.Passed(returned);
        Require(agrees, $"{variant} returned {returned} and counted {judgement}");
        return judgement;
    }

    /// <summary>The kernel's clock, as the program reads it.</summary>
    public uint Tick()
    {
        Run(_beat, [], []);
        return (uint)_config.At(HeartbeatOffset);
    }

    /// <summary>
    /// Packets and bytes by entry (0 done, 1 would have been dropped), role, reason and group, over all CPUs; zeros left out.
    /// </summary>
    public Dictionary<(int Entry, PortRole Role, Reason Reason, PeerGroup Group), (ulong Packets, ulong Bytes)> Counters()
    {
        const int roles = 12,
            reasons = 40,
            groups = 4,
            words = roles * reasons * groups * 2;
        Dictionary<(int, PortRole, Reason, PeerGroup), (ulong, ulong)> counters = [];
        var cpus = NativeLibbpf.PossibleCpus();
        var values = new ulong[words * cpus];
        for (var entry = 0; entry < 2; entry++)
        {
            fixed (ulong* first = values)
            {
                var key = (uint)entry;
                Require(NativeLibbpf.Lookup(Fd("slw_counters"), (byte*)&key, (byte*)first) == 0, "reading the counters");
            }

            for (var at = 0; at < words * cpus; at += 2)
            {
                var cell = at % words / 2;
                if (values[at] != 0)
                {
                    var place = (entry, (PortRole)(cell / groups % roles), (Reason)(cell / groups / roles), (PeerGroup)(cell % groups));
                    var (packets, bytes) = counters.GetValueOrDefault(place);
                    counters[place] = (packets + values[at], bytes + values[at + 1]);
                }
            }
        }

        return counters;
    }

    public void Dispose()
    {
        _config.Dispose();
        NativeLibbpf.Close(_object);
    }

    internal MappedMap Map(string name, int bytes) => new(Fd(name), bytes);

    internal void Put(string map, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        fixed (
            byte* keyBytes = key,
                valueBytes = value
        )
        {
            Require(NativeLibbpf.Update(Fd(map), keyBytes, valueBytes, 0) == 0, $"writing {map}");
        }
    }

    private void Size(string map, uint entries) =>
        Require(NativeLibbpf.SetMaxEntries(NativeLibbpf.FindMap(_object, map), entries) == 0, $"sizing {map}");

    private int Fd(string map) => NativeLibbpf.MapFd(NativeLibbpf.FindMap(_object, map));

    /// <summary>Runs any loaded program once, and gives its return value.</summary>
    /// <param name="output">Gets the frame as the program left it.</param>
    internal static uint Run(int program, ReadOnlySpan<byte> frame, ReadOnlySpan<byte> context, Span<byte> output = default)
    {
        fixed (byte* bytes = frame)
        fixed (byte* contextBytes = context)
        fixed (byte* outputBytes = output)
        {
            var attributes = new TestRunAttributes
            {
                Program = (uint)program,
                InputSize = (uint)frame.Length,
                Input = (ulong)bytes,
                OutputSize = (uint)output.Length,
                Output = (ulong)outputBytes,
                ContextInputSize = (uint)context.Length,
                ContextInput = (ulong)contextBytes,
            };
            var result = NativeLibbpf.Syscall(BpfCall, TestRun, &attributes, sizeof(TestRunAttributes));
            Require(result == 0, $"running on {frame.Length} bytes");
            return attributes.Returned;
        }
    }

    private static void Require(bool isDone, string what)
    {
        if (!isDone)
        {
            throw new InvalidOperationException($"{what} failed (errno {Marshal.GetLastPInvokeError()})");
        }
    }
}
