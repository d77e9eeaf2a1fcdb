using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Slipway.Testing.Kernel;
using Slipway.Xdp.Network;

namespace Slipway.Kernel.Tests.Recorded;

/// <summary>Puts whole frames on the world's end of a test's wire (man 7 packet).</summary>
internal sealed class FrameSender : IDisposable
{
    private readonly Socket _socket;
    private readonly SocketAddress _link = new(AddressFamily.Packet, 20);

    public FrameSender(VethPair wire)
    {
        _socket = wire.World.Inside(() => new Socket(AddressFamily.Packet, SocketType.Raw, ProtocolType.Unspecified));
        using var nics = wire.World.Inside(() => new Nics());
        BinaryPrimitives.WriteInt32LittleEndian(_link.Buffer.Span[4..], wire.World.Inside(() => nics.Find(VethPair.WorldLink))!.Index);
    }

    /// <summary>Retries while the wire's ring is full, so that every frame reaches the filter.</summary>
    public void Send(byte[] frame)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                _socket.SendTo(frame, SocketFlags.None, _link);
                return;
            }
            catch (SocketException full) when (full.SocketErrorCode == SocketError.NoBufferSpaceAvailable && attempt < 10_000)
            {
                Thread.Sleep(1);
            }
        }
    }

    public void Dispose() => _socket.Dispose();
}
