using Slipway.Testing.Kernel;
using Slipway.Xdp.Interop;

namespace Slipway.Benchmarks.Xdp;

/// <summary>
/// The programs to compare with, compiled and loaded: contenders.bpf.c, and xdp-filter's objects as its package brings them.
/// </summary>
internal sealed class Contenders : IDisposable
{
    private readonly List<IDisposable> _loaded = [];
    private readonly string _object;
    private readonly BpfObject _own;

    public Contenders(string workFolder)
    {
        _object = Tool.CompileBpf("tests/Slipway.Benchmarks/Xdp/contenders.bpf.c", workFolder);
        _own = Keep(new BpfObject(_object));
        Drop = Keep(_own.Program("drop"));
        Pass = Keep(_own.Program("pass"));
        Hundred = Keep(_own.Program("hundred"));
        AllFeatures = Keep(Keep(new BpfObject(Packaged("xdpfilt_alw_all.o"))).Program());
        AllFeaturesDenying = Keep(Keep(new BpfObject(Packaged("xdpfilt_dny_all.o"))).Program());
        UdpOnly = Keep(Keep(new BpfObject(Packaged("xdpfilt_alw_udp.o"))).Program());
    }

    public FileDescriptor Drop { get; }

    public FileDescriptor Pass { get; }

    /// <summary>A hundred instructions that do nothing.</summary>
    public FileDescriptor Hundred { get; }

    /// <summary>xdp-filter with Ethernet, IPv4, IPv6, TCP and UDP; it passes what no rule denies, and has no rule.</summary>
    public FileDescriptor AllFeatures { get; }

    /// <summary>The same, which drops what no rule allows.</summary>
    public FileDescriptor AllFeaturesDenying { get; }

    /// <summary>xdp-filter for UDP ports alone: its lightest build.</summary>
    public FileDescriptor UdpOnly { get; }

    /// <summary>The same program behind another that gives every packet a source of its own.</summary>
    public FileDescriptor Forged(FileDescriptor program, bool frags) => Behind("forged", program, frags);

    /// <summary>The same program behind another that lets three thousand stakeholders take turns.</summary>
    public FileDescriptor InTurn(FileDescriptor program, bool frags, bool scattered) =>
        Behind(scattered ? "scattered" : "turns", program, frags);

    private FileDescriptor Behind(string front, FileDescriptor program, bool frags)
    {
        var name = frags ? $"{front}_frags" : front;
        var another = Keep(new BpfObject(_object));
        using var next = another.Map($"next_{name}");
        var errno = Bpf.TryUpdate(next, BitConverter.GetBytes(0), BitConverter.GetBytes(program.Fd));
        return errno == 0
            ? Keep(another.Program(name))
            : throw new InvalidOperationException($"putting a program behind another: errno {errno}");
    }

    /// <summary>Sends packets of one source, or of sixteen million.</summary>
    public PacketGenerator Generator(VethPair wire, bool forged) => new(wire, _own, forged ? "send_forged" : "send");

    public void Dispose()
    {
        _loaded.Reverse();
        _loaded.ForEach(loaded => loaded.Dispose());
    }

    private static string Packaged(string file) =>
        Directory
            .EnumerateDirectories("/usr/lib")
            .Select(folder => Path.Combine(folder, "bpf", file))
            .Append(Path.Combine("/usr/lib/bpf", file))
            .FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException($"{file} of xdp-filter is not installed (Debian: apt-get install xdp-tools)");

    private T Keep<T>(T loaded)
        where T : IDisposable
    {
        _loaded.Add(loaded);
        return loaded;
    }
}
