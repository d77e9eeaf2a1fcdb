using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Slipway.Testing.Kernel;

namespace Slipway.Machines.Tests.Nics;

/// <summary>Puts frames on a machine's cable and takes off what the machine sends (packet(7)).</summary>
internal sealed class TapSocket : IDisposable
{
    private const int AllProtocols = 3; // ETH_P_ALL
    private const int PacketLevel = 263,
        IgnoreOutgoing = 23; // SOL_PACKET, PACKET_IGNORE_OUTGOING
    private const int SocketLevel = 1,
        ForceBuffer = 33; // SOL_SOCKET, SO_RCVBUFFORCE: root may go beyond rmem_max
    private const int BufferBytes = 256 << 20;

    private readonly Socket _socket;

    public TapSocket(NetworkNamespace network, string tap)
    {
        _socket = network.Inside(() =>
        {
            using var nics = new Slipway.Xdp.Network.Nics();
            // Bound at once: a socket that is not bound hears every cable.
            var socket = new Socket(AddressFamily.Packet, SocketType.Raw, 0);
            socket.SetRawSocketOption(PacketLevel, IgnoreOutgoing, BitConverter.GetBytes(1));
            socket.SetRawSocketOption(SocketLevel, ForceBuffer, BitConverter.GetBytes(BufferBytes));
            socket.Bind(new LinkEndPoint(nics.Find(tap)!.Index));
            return socket;
        });
    }

    public void Send(ReadOnlySpan<byte> frame) => _socket.Send(frame);

    /// <summary>The next frame from the machine; null when none comes in time.</summary>
    public byte[]? Receive(TimeSpan patience)
    {
        if (!_socket.Poll(patience, SelectMode.SelectRead))
        {
            return null;
        }

        var frame = new byte[16384];
        return frame[.._socket.Receive(frame)];
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>struct sockaddr_ll: family, protocol, number of the interface, and what only a receiver is told.</summary>
    private sealed class LinkEndPoint(int index) : EndPoint
    {
        public override AddressFamily AddressFamily => AddressFamily.Packet;

        public override SocketAddress Serialize()
        {
            var address = new SocketAddress(AddressFamily.Packet, 20);
            BinaryPrimitives.WriteUInt16BigEndian(address.Buffer.Span[2..], AllProtocols);
            BinaryPrimitives.WriteInt32LittleEndian(address.Buffer.Span[4..], index);
            return address;
        }
    }
}
