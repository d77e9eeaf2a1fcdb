using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Priority;

/// <summary>The UDP socket of the flooded port. </summary>
internal sealed unsafe partial class ValidatorSocket : IDisposable
{
    public const int Batch = 64;

    /// <summary>The kernel doubles this value, which makes room for about 15,000 datagrams.</summary>
    private const int BufferBytes = 32 << 20;

    /// <summary>The position of struct label in the payload.</summary>
    private const int LabelOffset = 8;

    private const int ReadBytes = LabelOffset + 2;
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int ForceReceiveBuffer = 33; // SO_RCVBUFFORCE
    private const int DoNotWait = 0x40; // MSG_DONTWAIT

    private readonly Socket _socket;

    public ValidatorSocket(NetworkNamespace node, ushort port)
    {
        _socket = node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _socket.SetRawSocketOption(SocketLevel, ForceReceiveBuffer, BitConverter.GetBytes(BufferBytes));
        _socket.Bind(new IPEndPoint(FilterUnderTest.Node, port));
    }

    /// <summary>Reads up to <see cref="Batch"/> waiting datagrams, and returns their number.</summary>
    /// <param name="counts">Counts the datagrams by the phase and sender in their labels; null to discard them.</param>
    public int ReadBatch(long[]? counts)
    {
        var payloads = stackalloc byte[Batch * ReadBytes];
        var vectors = stackalloc IoVector[Batch];
        var messages = stackalloc Message[Batch];
        for (var index = 0; index < Batch; index++)
        {
            vectors[index] = new IoVector { Start = payloads + index * ReadBytes, Length = ReadBytes };
            messages[index] = new Message { Vectors = vectors + index, VectorCount = 1 };
        }

        var count = Math.Max(ReceiveMessages(_socket.SafeHandle, messages, Batch, DoNotWait, timeout: 0), 0);
        for (var index = 0; index < count; index++)
        {
            var label = payloads + index * ReadBytes + LabelOffset;
            counts?[label[0] * TrafficSource.Senders + label[1]] += 1;
        }

        return count;
    }

    public void Dispose() => _socket.Dispose();

    [LibraryImport("libc.so.6", EntryPoint = "recvmmsg")]
    private static partial int ReceiveMessages(SafeSocketHandle socket, Message* messages, uint count, int flags, nint timeout);

    /// <summary>struct iovec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct IoVector
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary>struct mmsghdr on 64-bit Linux.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Message
    {
        [FieldOffset(16)]
        public IoVector* Vectors;

        [FieldOffset(24)]
        public nuint VectorCount;
    }
}
