using System.Globalization;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Chaining;

/// <summary>
/// Pins the prog_array maps that hold the slot owner's program. The kernel empties an unpinned prog_array when its last descriptor closes,
/// so without a pin the filter would skip the owner's program once the agent exits. Each pin is named after its map id, so a new agent can
/// find the active pin from the maps of the attached program.
/// </summary>
internal sealed class NextProgramPins(string folder)
{
    private const string Prefix = "next-";

    public void Keep(FileDescriptor map)
    {
        var errno = Bpf.TryPin(map, PathOf(Bpf.MapFactsOf(map).Id));
        if (errno is not (0 or Errno.Exists))
        {
            throw errno == Errno.Invalid
                ? new XdpException(
                    XdpFailureReason.PinsUnusable,
                    $"{folder} is not on a BPF file system, so that nothing can be followed from there",
                    errno
                )
                : XdpException.FromErrno(errno, $"pinning in {folder}");
        }
    }

    /// <summary>Opens the program's pinned next-program map, or returns null if the program has none in this folder.</summary>
    public FileDescriptor? MapOf(FileDescriptor program) =>
        Bpf.MapIdsOf(program).Select(id => Bpf.OpenPin(PathOf(id))).FirstOrDefault(map => map is not null);

    /// <summary>Returns true if any map is pinned, which means that a filter is or was chained in front of an owner's program.</summary>
    public bool Any() => Directory.Exists(folder) && Directory.EnumerateFiles(folder, Prefix + "*").Any();

    /// <summary>Deletes all pins except the pin of this map.</summary>
    public void DropOthers(FileDescriptor? kept)
    {
        var name = kept is null ? "" : Path.GetFileName(PathOf(Bpf.MapFactsOf(kept).Id));
        foreach (var pin in Directory.GetFiles(folder, Prefix + "*").Where(pin => Path.GetFileName(pin) != name))
        {
            File.Delete(pin);
        }
    }

    private string PathOf(uint map) => Path.Combine(folder, Prefix + map.ToString(CultureInfo.InvariantCulture));
}
