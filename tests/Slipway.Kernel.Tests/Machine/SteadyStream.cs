using System.Net;
using System.Net.Sockets;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Machine;

/// <summary>
/// Sends datagrams through the filter to a socket that is read at a limited rate. A stall of the machine lowers both rates, and is not
/// made up for by a burst.
/// </summary>
internal sealed class SteadyStream : IDisposable
{
    private const int StepsPerSecond = 50;

    private readonly Socket _sender;
    private readonly Socket _receiver;
    private readonly ManualResetEventSlim _end = new();
    private readonly Thread _thread;

    public SteadyStream(VethPair wire, string source, int port)
    {
        wire.World.Ip("addr", "replace", $"{source}/24", "dev", VethPair.WorldLink);
        _receiver = wire.Node.Inside(CreateSocket);
        _receiver.BindWhenFree(new IPEndPoint(IPAddress.Parse("10.77.0.1"), port));
        _sender = wire.World.Inside(CreateSocket);
        _sender.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
        _thread = new Thread(Run);
        _thread.Start();
    }

    /// <summary>The datagrams per second that are sent.</summary>
    public int Rate { get; set; }

    /// <summary>The datagrams per second that are read.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    public void Dispose()
    {
        _end.Set();
        _thread.Join();
        _sender.Dispose();
        _receiver.Dispose();
        _end.Dispose();
    }

    private static Socket CreateSocket() => new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    private void Run()
    {
        var datagram = new byte[40];
        while (!_end.Wait(1000 / StepsPerSecond))
        {
            for (var sent = 0; sent < Rate / StepsPerSecond; sent++)
            {
                _sender.SendTo(datagram, _receiver.LocalEndPoint!);
            }

            for (var read = 0; read < Capacity / StepsPerSecond && _receiver.Available > 0; read++)
            {
                _receiver.Receive(datagram);
            }
        }
    }
}
