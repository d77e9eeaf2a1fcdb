using System.Runtime.InteropServices;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>A BPF object that libbpf has opened. Dispose it after loading, because it uses several MB of memory.</summary>
internal sealed unsafe class OpenedObject : IDisposable
{
    // The verifier log's pages are touched only when a program is rejected, so they normally use no physical memory.
    private const int LogBytes = 16 << 20;

    private const ulong TraceFlag = 1; // SLW_LOAD_TRACE
    private const ulong WithoutNextFlag = 16; // SLW_LOAD_WITHOUT_NEXT

    private readonly Dictionary<string, nint> _programs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, nint> _maps = new(StringComparer.Ordinal);
    private readonly nint _object;
    private readonly MappedMemory _log = MappedMemory.Anonymous(LogBytes);

    private OpenedObject(nint opened)
    {
        _object = opened;
        for (var program = Libbpf.ObjectNextProgram(opened, 0); program != 0; program = Libbpf.ObjectNextProgram(opened, program))
        {
            _programs[Text(Libbpf.ProgramName(program))] = program;
        }

        for (var map = Libbpf.ObjectNextMap(opened, 0); map != 0; map = Libbpf.ObjectNextMap(opened, map))
        {
            _maps[Text(Libbpf.MapName(map))] = map;
        }
    }

    public static OpenedObject Open(ReadOnlySpan<byte> elf)
    {
        fixed (byte* bytes = elf)
        fixed (byte* name = "slipway\0"u8)
        {
            var options = new Libbpf.OpenOptions { Size = (nuint)sizeof(Libbpf.OpenOptions), ObjectName = name };
            var opened = Libbpf.ObjectOpenMemory(bytes, (nuint)elf.Length, &options);
            var errno = Marshal.GetLastPInvokeError();
            return opened != 0
                ? new OpenedObject(opened)
                : throw new XdpException(
                    XdpFailureReason.ObjectDamaged,
                    $"the filter is no BPF object that libbpf can open: {Errno.Describe(errno)}{LibbpfLogSuffix()}",
                    errno
                );
        }
    }

    /// <summary>Selects the programs and maps to load, and sets the map sizes and the existing maps to reuse.</summary>
    public void Choose(LoadRequest request)
    {
        var wanted = WantedPrograms(request).ToHashSet(StringComparer.Ordinal);
        if (wanted.FirstOrDefault(name => !_programs.ContainsKey(name)) is { } missing)
        {
            throw new XdpException(
                XdpFailureReason.ObjectDamaged,
                $"the filter has no program {missing}; it has {string.Join(", ", _programs.Keys.Order(StringComparer.Ordinal))}"
            );
        }

        foreach (var (name, program) in _programs)
        {
            Check(Libbpf.ProgramSetAutoload(program, wanted.Contains(name) ? (byte)1 : (byte)0), $"choosing {name}");
            Check(Libbpf.ProgramSetLogBuffer(program, _log.Pointer, LogBytes), $"preparing {name}");
        }

        foreach (var variant in request.Variants.Where(variant => ProgramNames.AttachType(variant) == BpfAttachType.None))
        {
            Check(Libbpf.ProgramSetExpectedAttachType(_programs[ProgramNames.ForVariant(variant)], 0), $"preparing {variant}");
        }

        var sizes = request.Sizes.MaxEntries(PossibleCpus.Count);
        var foreign = ProgramNames
            .XdpVariants.Except(request.Variants)
            .SelectMany(variant => new[] { ProgramNames.NextMap(variant), ProgramNames.QuarantineMap(variant) })
            .ToHashSet(StringComparer.Ordinal);
        foreach (var (name, map) in _maps)
        {
            Check(Libbpf.MapSetAutocreate(map, foreign.Contains(name) ? (byte)0 : (byte)1), $"choosing {name}");
            if (request.Reuse.TryGetValue(name, out var existing))
            {
                Check(Libbpf.MapReuseFd(map, existing.Fd), $"using {name} again");
            }
            else if (sizes.TryGetValue(name, out var entries))
            {
                Check(Libbpf.MapSetMaxEntries(map, entries), $"sizing {name}");
            }
        }

        SetConstants((request.Trace ? TraceFlag : 0) | (request.HasNext ? 0 : WithoutNextFlag) | (ulong)request.Without);
    }

    public LoadedFilter Load(LoadRequest request)
    {
        if (Libbpf.ObjectLoad(_object) != 0)
        {
            throw Refused(Marshal.GetLastPInvokeError());
        }

        var programs = WantedPrograms(request)
            .ToDictionary(name => name, name => FileDescriptor.Duplicate(Libbpf.ProgramFd(_programs[name])), StringComparer.Ordinal);
        var maps = _maps
            .Where(map => Libbpf.MapFd(map.Value) >= 0)
            .ToDictionary(map => map.Key, map => FileDescriptor.Duplicate(Libbpf.MapFd(map.Value)), StringComparer.Ordinal);
        return new LoadedFilter(programs, maps, request.Without);
    }

    public void Dispose()
    {
        Libbpf.ObjectClose(_object);
        _log.Dispose();
        // Otherwise the process keeps the memory that libbpf freed until the next object is opened.
        _ = Libc.TrimHeap(0);
    }

    private static IEnumerable<string> WantedPrograms(LoadRequest request) =>
        request.Variants.Select(ProgramNames.ForVariant).Append(ProgramNames.Beat).Distinct(StringComparer.Ordinal);

    private void SetConstants(ulong flags)
    {
        nuint size = 0;
        // libbpf prefixes standard sections such as .rodata with the object's name.
        var map = _maps.FirstOrDefault(entry => entry.Key.EndsWith(".rodata", StringComparison.Ordinal)).Value;
        var constants = map == 0 ? null : Libbpf.MapInitialValue(map, &size);
        if (constants == null || size != sizeof(ulong))
        {
            throw new XdpException(
                XdpFailureReason.ObjectDamaged,
                $"the filter's constants take {size} bytes; expected slw_load alone, 8 bytes"
            );
        }

        *(ulong*)constants = flags;
    }

    private XdpException Refused(int errno)
    {
        var log = VerifierLog.Tail(Marshal.PtrToStringUTF8((nint)_log.Pointer) ?? "");
        if (log.Count > 0)
        {
            var lines = string.Join('\n', log);
            return new XdpException(
                XdpFailureReason.VerifierRefused,
                $"the kernel refused the filter: {Errno.Describe(errno)}\n{lines}",
                errno
            );
        }

        return errno == Errno.Invalid
            ? new XdpException(
                XdpFailureReason.OwnerMismatch,
                $"the kernel refused the filter without a word, which it does when a map belongs to programs of another frags flag "
                    + $"or attach type{LibbpfLogSuffix()}",
                errno
            )
            : new XdpException(
                errno is Errno.NotPermitted or Errno.AccessDenied ? XdpFailureReason.NotPermitted : XdpFailureReason.Kernel,
                $"loading the filter: {Errno.Describe(errno)}{LibbpfLogSuffix()}",
                errno
            );
    }

    private static string LibbpfLogSuffix() => LibbpfMessages.Last() is { Length: > 0 } words ? "\n" + words : "";

    private static void Check(int result, string what)
    {
        if (result != 0)
        {
            throw XdpException.FromErrno(Marshal.GetLastPInvokeError(), what);
        }
    }

    private static string Text(nint utf8) => Marshal.PtrToStringUTF8(utf8) ?? "";
}
