using System.Net;
using System.Net.Sockets;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Machine;

/// <summary>A socket of a node that loses datagrams every 100 ms. They come by loopback, where no filter is.</summary>
internal sealed class FullSocket : IDisposable
{
    private readonly Socket _socket;
    private readonly ManualResetEventSlim _end = new();
    private readonly Thread _thread;

    /// <param name="isRead">It is emptied half of the time, as by a validator that cannot keep up.</param>
    public FullSocket(NetworkNamespace node, int port, int datagrams = 100, bool isRead = true)
    {
        _socket = node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveBufferSize = 1 });
        _socket.BindWhenFree(new IPEndPoint(IPAddress.Any, port));
        _thread = new Thread(() =>
        {
            var datagram = new byte[1400];
            while (!_end.Wait(50))
            {
                for (var sent = 0; sent < datagrams; sent++)
                {
                    _socket.SendTo(datagram, new IPEndPoint(IPAddress.Loopback, port));
                }

                _end.Wait(50);
                while (isRead && _socket.Available > 0)
                {
                    _socket.Receive(datagram);
                }
            }
        });
        _thread.Start();
    }

    public void Dispose()
    {
        _end.Set();
        _thread.Join();
        _socket.Dispose();
        _end.Dispose();
    }
}
