using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Serving;

/// <summary>Counts or echoes datagrams sequentially, so that a reported count includes every datagram received before the query.</summary>
internal sealed class DatagramServer : IDisposable
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int ForceReceiveBuffer = 33; // SO_RCVBUFFORCE
    private const int MemoryFacts = 55; // SO_MEMINFO
    private const int Drops = 8; // SK_MEMINFO_DROPS
    private const int BufferBytes = 32 << 20;
    private const int OfLength = 65_536;

    private readonly ulong _key;
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 200 };

    public DatagramServer(int port, ulong key)
    {
        _key = key;
        try
        {
            _socket.SetRawSocketOption(SocketLevel, ForceReceiveBuffer, BitConverter.GetBytes(BufferBytes));
        }
        catch (SocketException)
        {
            // SO_RCVBUFFORCE requires administrator privileges. Fall back to the ordinary option, which net.core.rmem_max limits.
            _socket.ReceiveBufferSize = BufferBytes;
        }

        _socket.Bind(new IPEndPoint(IPAddress.Any, port));
    }

    public long Packets { get; private set; }

    public long Bytes { get; private set; }

    public long Echoed { get; private set; }

    public void Run(TimeSpan time, CancellationToken cancellationToken)
    {
        var sender = new SocketAddress(AddressFamily.InterNetwork);
        var buffer = new byte[OfLength];
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < time && !cancellationToken.IsCancellationRequested; )
        {
            try
            {
                var message = buffer.AsSpan(0, _socket.ReceiveFrom(buffer, SocketFlags.None, sender));
                if (Answer(message))
                {
                    _socket.SendTo(message, SocketFlags.None, sender);
                }
            }
            catch (SocketException)
            {
                // The receive timed out, or a sender is unreachable.
            }
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Handles a datagram. Returns true if it must be sent back.</summary>
    private bool Answer(Span<byte> message)
    {
        switch (Message.Kind(message, _key))
        {
            case MessageKind.Count:
                Packets++;
                Bytes += message.Length;
                return false;
            case MessageKind.Echo:
                Echoed++;
                return true;
            case MessageKind.Ask:
                Message.WriteNumbers(message, Packets, Unread());
                return true;
            default:
                return false;
        }
    }

    /// <summary>Returns the number of datagrams dropped because the socket buffer was full.</summary>
    private uint Unread()
    {
        Span<byte> facts = stackalloc byte[(Drops + 1) * sizeof(uint)];
        _socket.GetRawSocketOption(SocketLevel, MemoryFacts, facts);
        return BitConverter.ToUInt32(facts[(Drops * sizeof(uint))..]);
    }
}
