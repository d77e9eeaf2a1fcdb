using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Slipway.Testing.Kernel;

/// <summary>
/// Two steady streams from world to one port of the node: an operator's, of which every datagram has to arrive, and a banned source's,
/// of which none may, once the filter stands: each one that does went by while the filter was out.
/// </summary>
internal sealed class GuardedTraffic : IDisposable
{
    public const int Port = 8001;

    public const string Operator = "10.77.0.2";
    public const string Banned = "10.77.0.3";

    private const int SocketLevel = 1; // SOL_SOCKET
    private const int ForceBuffer = 33; // SO_RCVBUFFORCE: root may go beyond rmem_max
    private const int BufferBytes = 64 << 20;
    private const int FastStream = 5000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly Socket _receiver;
    private readonly Socket _operator;
    private readonly Socket _banned;
    private readonly Thread _sending;
    private readonly Thread _receiving;
    private readonly Lock _pause = new();
    private readonly int _perSecond;
    private volatile bool _stop;
    private volatile bool _end;
    private long _sent;
    private long _arrived;
    private long _leaked;

    /// <param name="perSecond">Datagrams of each kind.</param>
    public GuardedTraffic(VethPair veth, int perSecond = 2000)
    {
        _perSecond = perSecond;
        veth.World.Ip("addr", "add", $"{Banned}/24", "dev", VethPair.WorldLink);
        _receiver = veth.Node.Inside(NewSocket);
        _receiver.SetRawSocketOption(SocketLevel, ForceBuffer, BitConverter.GetBytes(BufferBytes));
        _receiver.BindWhenFree(new IPEndPoint(IPAddress.Parse("10.77.0.1"), Port));
        _operator = Sender(veth, Operator);
        _banned = Sender(veth, Banned);
        // The first datagram waits for the neighbour's answer; the streams begin when that is known.
        _operator.Send([0]);
        ThrowUnless(_receiver.Poll(s_patience, SelectMode.SelectRead), "the wire carries nothing");
        _receiver.Receive(new byte[1]);
        _receiving = new Thread(Receive) { IsBackground = true, Name = "traffic received" };
        _sending = new Thread(Send) { IsBackground = true, Name = "traffic sent" };
        _receiving.Start();
        _sending.Start();
    }

    /// <summary>A banned source's datagrams that reached the socket so far.</summary>
    public long Leaked => Interlocked.Read(ref _leaked);

    /// <summary>The operator's datagrams that did not arrive, or not yet.</summary>
    public long Missing => Interlocked.Read(ref _sent) - Interlocked.Read(ref _arrived);

    /// <summary>Waits until so many more of both kinds are on their way.</summary>
    public void Advance(int datagrams)
    {
        var until = Interlocked.Read(ref _sent) + datagrams;
        ThrowUnless(SpinWait.SpinUntil(() => Interlocked.Read(ref _sent) >= until, s_patience), "the streams stand still");
    }

    /// <summary>Halts the streams until all that was sent has arrived or is lost.</summary>
    public void Settle()
    {
        lock (_pause)
        {
            // The operator's last datagram is the last of all.
            SpinWait.SpinUntil(() => Missing == 0, TimeSpan.FromSeconds(5));
        }
    }

    /// <summary>Halts the streams, with nothing on its way, for the time of an action.</summary>
    public void HaltFor(Action action)
    {
        lock (_pause)
        {
            Settle();
            action();
        }
    }

    /// <summary>Waits until what is on its way has been judged, and then so long that a leak would show.</summary>
    public void MustNotLeak()
    {
        Advance(100);
        Settle();
        var before = Leaked;
        Advance(400);
        Settle();
        var leaked = Leaked - before;
        ThrowUnless(leaked == 0, $"{leaked} datagrams of a banned source came through");
    }

    /// <summary>Ends the streams; every datagram of the operator's has to have arrived.</summary>
    public void FinishWithoutLoss()
    {
        _stop = true;
        _sending.Join();
        Settle();
        ThrowUnless(Missing == 0, $"{Missing} of {_sent} datagrams of an operator were lost");
    }

    public void Dispose()
    {
        _stop = true;
        _end = true;
        _sending.Join();
        _receiving.Join();
        _operator.Dispose();
        _banned.Dispose();
        _receiver.Dispose();
    }

    private static void ThrowUnless(bool isSo, string otherwise)
    {
        if (!isSo)
        {
            throw new InvalidOperationException(otherwise);
        }
    }

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    private static Socket Sender(VethPair veth, string source)
    {
        var socket = veth.World.Inside(NewSocket);
        socket.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
        socket.Connect(IPAddress.Parse("10.77.0.1"), Port);
        return socket;
    }

    /// <summary>After a pause the pace goes on from there: no burst makes up for it.</summary>
    private void Send()
    {
        var apart = Stopwatch.Frequency / _perSecond;
        var due = Stopwatch.GetTimestamp();
        while (!_stop)
        {
            var now = Stopwatch.GetTimestamp();
            if (now < due)
            {
                // A slow stream may go in twos and threes, and leaves the CPU to others.
                Thread.Sleep(_perSecond > FastStream ? 0 : 1);
                continue;
            }

            due = now - due > 20 * apart ? now + apart : due + apart;
            lock (_pause)
            {
                _banned.Send([3]);
                _operator.Send([2]);
                Interlocked.Increment(ref _sent);
            }
        }
    }

    private void Receive()
    {
        var buffer = new byte[64];
        while (!_end)
        {
            if (_receiver.Poll(TimeSpan.FromMilliseconds(100), SelectMode.SelectRead) && _receiver.Receive(buffer) > 0)
            {
                Interlocked.Increment(ref buffer[0] == 2 ? ref _arrived : ref _leaked);
            }
        }
    }
}
