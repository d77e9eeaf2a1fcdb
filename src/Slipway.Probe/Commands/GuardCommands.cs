using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>The two halves of a trial of the filter's mode guard: a loss that arms it, and a stranger who exceeds a limit.</summary>
internal static class GuardCommands
{
    /// <summary>The guard arms at 100 lost datagrams in a second.</summary>
    private const int Datagrams = 500;

    private const int Patience = 100;

    /// <summary>Sends to a socket that nobody reads. No packet leaves the node, and no other socket loses one.</summary>
    public static ProbeReport Overflow(ProbeArguments args)
    {
        args.End(seconds: 2, hasTarget: false);
        using var full = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveBufferSize = 1 };
        full.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var sender = Sockets.Udp((IPEndPoint)full.LocalEndPoint!, Patience);
        var message = new byte[Message.Length];
        for (var sent = 0; sent < Datagrams; sent++)
        {
            sender.Send(message);
        }

        var lost = Datagrams;
        for (; full.Available > 0; lost--)
        {
            full.Receive(message);
        }

        return new ProbeReport { Command = args.Command, Packets = lost };
    }

    /// <summary>Each socket is closed after its SYN: nothing is sent again, and a server accepts no connection.</summary>
    public static ProbeReport Knock(ProbeArguments args)
    {
        var target = args.EndPoint;
        var rate = args.Number("--rate", 400, 1, 1000);
        var seconds = args.Number("--seconds", 5, 1, 10);
        args.End(seconds);
        var (sent, began) = (0, Stopwatch.GetTimestamp());
        while (sent < rate * seconds && Stopwatch.GetElapsedTime(began).TotalSeconds is var elapsed && elapsed < seconds)
        {
            if (sent > elapsed * rate)
            {
                Thread.Sleep(1);
                continue;
            }

            using var socket = Sockets.Tcp(target, Patience);
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
            socket.Blocking = false;
            try
            {
                socket.Connect(target);
            }
            catch (SocketException error) when (Sockets.Outcome(error) is ProbeOutcome.TimedOut or ProbeOutcome.Refused)
            {
                // The SYN is on its way.
            }

            sent++;
        }

        return new ProbeReport { Command = args.Command, Packets = sent };
    }
}
