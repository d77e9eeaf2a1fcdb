using System.Net;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Layout;

namespace Slipway.Xdp.Maps;

/// <summary>
/// Reads samples from the BPF ring buffer. Its layout is a consumer page, a producer page, then the data mapped twice so that no record
/// wraps around (kernel: Documentation/bpf/ringbuf.rst). Supports one reader at a time.
/// </summary>
internal sealed unsafe class EventRing : IDisposable
{
    private const uint BusyBit = 1u << 31;
    private const uint DiscardBit = 1u << 30;
    private const int HeaderBytes = 8;

    private readonly FileDescriptor _map;
    private readonly uint _size;
    private readonly MappedMemory _consumer;
    private readonly MappedMemory _producer;

    public EventRing(FileDescriptor map)
    {
        _map = map;
        _size = Bpf.MapFactsOf(map).MaxEntries;
        _consumer = MappedMemory.Map(map, Environment.SystemPageSize);
        _producer = MappedMemory.Map(map, Environment.SystemPageSize, writable: false, Environment.SystemPageSize);
    }

    /// <summary>Reads up to the given number of new samples. The remaining samples stay queued.</summary>
    public IReadOnlyList<DropSample> Drain(int most)
    {
        var position = Volatile.Read(ref *(ulong*)_consumer.Pointer);
        if (position == Volatile.Read(ref *(ulong*)_producer.Pointer))
        {
            return [];
        }

        var taken = new List<DropSample>();
        // Map the data only while reading, because the kernel counts both copies toward the process's memory.
        using var data = MappedMemory.Map(_map, 2L * _size, writable: false, 2L * Environment.SystemPageSize);
        while (taken.Count < most && position < Volatile.Read(ref *(ulong*)_producer.Pointer))
        {
            var record = data.Pointer + (position & (_size - 1));
            var length = Volatile.Read(ref *(uint*)record);
            if ((length & BusyBit) != 0)
            {
                // The kernel has reserved this record but has not finished writing it.
                break;
            }

            var bytes = length & ~DiscardBit;
            if ((length & DiscardBit) == 0 && bytes >= sizeof(EventLayout))
            {
                taken.Add(Read((EventLayout*)(record + HeaderBytes)));
            }

            position += (bytes + HeaderBytes + 7) / 8 * 8;
            Volatile.Write(ref *(ulong*)_consumer.Pointer, position);
        }

        return taken;
    }

    public void Dispose()
    {
        _consumer.Dispose();
        _producer.Dispose();
    }

    private static DropSample Read(EventLayout* found) =>
        new(
            found->Ticks,
            found->Ifindex,
            (Verdict)found->Verdict,
            (PortRole)found->Role,
            (PeerClass)found->Class,
            (Reason)found->Reason,
            AddressOf(found->Source),
            AddressOf(found->Destination),
            found->SourcePort,
            found->DestinationPort,
            found->Protocol,
            found->Length,
            new ReadOnlySpan<byte>(found->Frame, Math.Min((int)found->Captured, EventLayout.FrameBytes)).ToArray()
        );

    private static IPAddress AddressOf(byte* bytes)
    {
        var address = new IPAddress(new ReadOnlySpan<byte>(bytes, 16));
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }
}
