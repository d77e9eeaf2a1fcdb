using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Machine;

/// <summary>A steady stream of datagrams from world to node, each of which has to arrive.</summary>
internal sealed class MustPassStream : IDisposable
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int ForceBuffer = 33; // SO_RCVBUFFORCE: root may go beyond rmem_max
    private const int BufferBytes = 256 << 20; // over 200,000 datagrams: ten seconds of the stream
    private const int PerSecond = 20_000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    private readonly Socket _sender;
    private readonly Socket _receiver;
    private readonly Thread _thread;
    private long _sent;
    private long _received;
    private volatile bool _stop;

    /// <param name="port">Where it goes; 0 for any free one.</param>
    public MustPassStream(VethPair veth, int port = 0)
    {
        _receiver = veth.Node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _receiver.SetRawSocketOption(SocketLevel, ForceBuffer, BitConverter.GetBytes(BufferBytes));
        _receiver.BindWhenFree(new IPEndPoint(IPAddress.Parse("10.77.0.1"), port));
        _sender = veth.World.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _sender.Connect(_receiver.LocalEndPoint!);
        // The first datagram waits for the neighbour's answer; the stream begins when that is known.
        _sender.Send([0]);
        Assert.True(_receiver.Poll(s_patience, SelectMode.SelectRead), "the wire carries nothing");
        _receiver.Receive(new byte[1]);
        _thread = new Thread(Send) { IsBackground = true, Name = "must-pass stream" };
        _thread.Start();
    }

    /// <summary>Waits until so many more are on their way.</summary>
    public void Advance(int datagrams)
    {
        var until = Interlocked.Read(ref _sent) + datagrams;
        Assert.True(SpinWait.SpinUntil(() => Interlocked.Read(ref _sent) >= until, s_patience), "the stream stands still");
    }

    /// <summary>Ends the stream, and returns how many were sent.</summary>
    public long Stop()
    {
        _stop = true;
        _thread.Join();
        return _sent;
    }

    /// <summary>Ends the stream and counts what arrived.</summary>
    public (long Sent, long Received) Finish()
    {
        Stop();
        while (TryReceive(_received < _sent ? s_patience : TimeSpan.Zero)) { }

        return (_sent, _received);
    }

    public void Dispose()
    {
        Stop();
        _sender.Dispose();
        _receiver.Dispose();
    }

    private bool TryReceive(TimeSpan wait)
    {
        if (!_receiver.Poll(wait, SelectMode.SelectRead))
        {
            return false;
        }

        _receiver.Receive(stackalloc byte[64]);
        _received++;
        return true;
    }

    private void Send()
    {
        var begin = Stopwatch.GetTimestamp();
        var datagram = new byte[32];
        while (!_stop)
        {
            if (_sent < Stopwatch.GetElapsedTime(begin).TotalSeconds * PerSecond)
            {
                _sender.Send(datagram);
                Interlocked.Increment(ref _sent);
                // So that the buffer sets no limit on how long a test may take.
                TryReceive(TimeSpan.Zero);
            }
            else
            {
                Thread.Yield();
            }
        }
    }
}
