using System.Runtime.InteropServices;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Chaining;

/// <summary>
/// The single entry of a slw_next_* map, which holds the program that runs after the filter. If it is empty, passed packets go to the
/// network stack.
/// </summary>
internal static class NextSlot
{
    private static ReadOnlySpan<byte> Key => [0, 0, 0, 0];

    /// <summary>
    /// Stores the next program. Returns EINVAL if its frags flag, attach type or program type differs from the filter variant's.
    /// </summary>
    public static int TrySet(FileDescriptor map, FileDescriptor program)
    {
        ReadOnlySpan<int> value = [program.Fd];
        return Bpf.TryUpdate(map, Key, MemoryMarshal.AsBytes(value));
    }

    public static void Clear(FileDescriptor map) => _ = Bpf.TryDelete(map, Key);

    /// <summary>Opens the next program, or returns null if the entry is empty.</summary>
    public static FileDescriptor? Open(FileDescriptor map)
    {
        Span<uint> id = [0];
        return Bpf.TryLookup(map, Key, MemoryMarshal.AsBytes(id)) == 0 ? Bpf.OpenProgram(id[0]) : null;
    }
}
