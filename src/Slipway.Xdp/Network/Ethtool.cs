using System.Runtime.InteropServices;
using System.Text;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Network;

/// <summary>Talks to a NIC's driver by the ethtool ioctl, which works in any namespace and without sysfs (linux/ethtool.h).</summary>
internal static unsafe class Ethtool
{
    private const nuint Call = 0x8946; // SIOCETHTOOL
    private const uint GetDriverInfo = 3; // ETHTOOL_GDRVINFO
    private const uint GetRings = 0x10; // ETHTOOL_GRINGPARAM
    private const uint SetRings = 0x11; // ETHTOOL_SRINGPARAM
    private const uint GetStrings = 0x1b; // ETHTOOL_GSTRINGS
    private const uint GetCounters = 0x1d; // ETHTOOL_GSTATS
    private const uint CounterNames = 1; // ETH_SS_STATS
    private const int DriverInfoLength = 196; // struct ethtool_drvinfo
    private const int BusOffset = 100;
    private const int RingWords = 9; // struct ethtool_ringparam
    private const int ReceiveRing = 5; // index of rx_pending in that struct
    private const int TextLength = 32;

    /// <summary>
    /// The buffer size, enough for 65,000 counter names. The kernel writes all of the driver's counters, several per queue, regardless of
    /// the buffer size. Untouched pages use no memory.
    /// </summary>
    private const nuint CounterRoom = 2 << 20;

    /// <summary>Returns the driver name and bus address. Each is empty if the driver does not report it.</summary>
    public static (string Driver, string Bus) DriverOf(string nic)
    {
        var info = stackalloc byte[DriverInfoLength];
        new Span<byte>(info, DriverInfoLength).Clear();
        return TryCall(nic, GetDriverInfo, info) == 0 ? (TextAt(info + 4), TextAt(info + BusOffset)) : ("", "");
    }

    /// <summary>Reads one of the counters that <c>ethtool -S</c> shows.</summary>
    /// <exception cref="XdpException">The driver has no such counter.</exception>
    public static ulong ReadCounter(string nic, string name)
    {
        var answer = (uint*)NativeMemory.Alloc(CounterRoom);
        try
        {
            // struct ethtool_gstrings: command, set, count, names.
            answer[1] = CounterNames;
            answer[2] = 0;
            ThrowIfFailed(TryCall(nic, GetStrings, answer));
            var count = answer[2];
            var index = 0;
            while (index < count && TextAt((byte*)(answer + 3) + (index * TextLength)) != name)
            {
                index++;
            }

            // struct ethtool_stats: command, count, values.
            answer[1] = 0;
            ThrowIfFailed(TryCall(nic, GetCounters, answer));
            ThrowIfFailed(index < Math.Min(count, answer[1]) ? 0 : Errno.NotSupported);
            return ((ulong*)(answer + 2))[index];
        }
        finally
        {
            NativeMemory.Free(answer);
        }

        void ThrowIfFailed(int errno)
        {
            if (errno != 0)
            {
                throw XdpException.FromErrno(errno, $"reading the counter {name} of {nic}");
            }
        }
    }

    /// <summary>Makes the driver replace its receive buffers, by halving and restoring its rings. Returns 0 or the errno.</summary>
    public static int TryRefillRings(string nic)
    {
        var rings = stackalloc uint[RingWords];
        if (TryCall(nic, GetRings, rings) is not 0 and var unread)
        {
            return unread;
        }

        var size = rings[ReceiveRing];
        rings[ReceiveRing] = size / 2;
        var halved = TryCall(nic, SetRings, rings);
        // Restore the size even after a failure, because some queues may have shrunk.
        rings[ReceiveRing] = size;
        var restored = TryCall(nic, SetRings, rings);
        return halved != 0 ? halved : restored;
    }

    /// <summary>Writes the command into the first word of its structure, and sends it. Returns 0 or the errno.</summary>
    private static int TryCall(string nic, uint command, void* structure)
    {
        using var socket = new FileDescriptor(Libc.Socket(2, 0x80002, 0));
        if (socket.IsInvalid)
        {
            throw XdpException.FromErrno(Marshal.GetLastPInvokeError(), "opening a socket for ethtool");
        }

        *(uint*)structure = command;
        // struct ifreq: 16 bytes of name, then a pointer in a union of 24.
        var request = stackalloc byte[40];
        new Span<byte>(request, 40).Clear();
        Encoding.ASCII.GetBytes(nic.AsSpan(0, Math.Min(nic.Length, 15)), new Span<byte>(request, 15));
        *(void**)(request + 16) = structure;
        return Libc.Ioctl(socket.Fd, Call, request) < 0 ? Marshal.GetLastPInvokeError() : 0;
    }

    private static string TextAt(byte* bytes)
    {
        var text = new ReadOnlySpan<byte>(bytes, TextLength);
        var end = text.IndexOf((byte)0);
        var value = Encoding.ASCII.GetString(end < 0 ? text : text[..end]);
        // Drivers of virtual devices write N/A.
        return value == "N/A" ? "" : value;
    }
}
