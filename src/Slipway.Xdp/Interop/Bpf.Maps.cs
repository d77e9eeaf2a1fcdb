using System.Runtime.InteropServices;
using System.Text;
using Slipway.Xdp.Failures;

namespace Slipway.Xdp.Interop;

internal static unsafe partial class Bpf
{
    public static FileDescriptor CreateMap(BpfMapType type, string name, uint keySize, uint valueSize, uint entries, uint flags = 0)
    {
        var attributes = new BpfAttributes.MapCreate
        {
            Type = (uint)type,
            KeySize = keySize,
            ValueSize = valueSize,
            MaxEntries = entries,
            Flags = flags,
        };
        Encoding.ASCII.GetBytes(name.AsSpan(0, Math.Min(name.Length, 15)), new Span<byte>(attributes.Name, 15));
        Check(TryCall(BpfCommand.MapCreate, &attributes, sizeof(BpfAttributes.MapCreate), out var fd), $"creating the map {name}");
        return new FileDescriptor(fd);
    }

    public static MapFacts MapFactsOf(FileDescriptor map)
    {
        BpfAttributes.MapInfo info = default;
        ReadInfo(map, &info, sizeof(BpfAttributes.MapInfo), "a map");
        return new MapFacts((BpfMapType)info.Type, info.Id, NameOf(info.Name), info.KeySize, info.ValueSize, info.MaxEntries, info.Flags);
    }

    /// <summary>Looks up a key. Returns 0 or the errno, which is ENOENT for a missing key.</summary>
    public static int TryLookup(FileDescriptor map, ReadOnlySpan<byte> key, Span<byte> value)
    {
        fixed (byte* keyBytes = key)
        fixed (byte* valueBytes = value)
        {
            return Element(BpfCommand.MapLookup, map, keyBytes, valueBytes, 0);
        }
    }

    public static int TryUpdate(FileDescriptor map, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong flags = 0)
    {
        fixed (byte* keyBytes = key)
        fixed (byte* valueBytes = value)
        {
            return Element(BpfCommand.MapUpdate, map, keyBytes, valueBytes, flags);
        }
    }

    public static int TryDelete(FileDescriptor map, ReadOnlySpan<byte> key)
    {
        fixed (byte* keyBytes = key)
        {
            return Element(BpfCommand.MapDelete, map, keyBytes, null, 0);
        }
    }

    /// <summary>
    /// Gets the key after <paramref name="key"/>, or the first key if <paramref name="key"/> is empty or not in the map. Returns ENOENT at
    /// the end.
    /// </summary>
    public static int TryNextKey(FileDescriptor map, ReadOnlySpan<byte> key, Span<byte> next)
    {
        fixed (byte* keyBytes = key)
        fixed (byte* nextBytes = next)
        {
            return Element(BpfCommand.MapNextKey, map, keyBytes, nextBytes, 0);
        }
    }

    /// <summary>Maps the values of an array map (BPF_F_MMAPABLE) into our memory, shared with the programs that use it.</summary>
    public static void* MapMemory(FileDescriptor map, nuint length, bool writable, nint offset)
    {
        var memory = Libc.Mmap(null, length, Libc.ProtRead | (writable ? Libc.ProtWrite : 0), Libc.MapShared, map.Fd, offset);
        if ((nint)memory == -1)
        {
            throw XdpException.FromErrno(Marshal.GetLastPInvokeError(), "mapping a map's memory");
        }

        return memory;
    }

    private static int Element(BpfCommand command, FileDescriptor map, byte* key, byte* value, ulong flags)
    {
        var attributes = new BpfAttributes.MapElement
        {
            MapFd = (uint)map.Fd,
            Key = (ulong)key,
            ValueOrNextKey = (ulong)value,
            Flags = flags,
        };
        return TryCall(command, &attributes, sizeof(BpfAttributes.MapElement), out _);
    }
}

/// <summary>The fields of bpf_map_info that determine whether two maps are interchangeable. Sizes are in bytes.</summary>
internal sealed record MapFacts(BpfMapType Type, uint Id, string Name, uint KeySize, uint ValueSize, uint MaxEntries, uint Flags);
