using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>The parts of a trial of the filter's mode guard: a loss that arms it, and a stranger who exceeds a limit.</summary>
internal static class GuardCommands
{
    /// <summary>These take three seconds, so that the loss overlaps with the load, which another pod starts.</summary>
    private const int Bursts = 30,
        DatagramsPerBurst = 50;

    private const int Patience = 100;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>A socket's drops go with it, so it stays until the agent has looked several times.</summary>
    private static readonly TimeSpan s_stay = TimeSpan.FromSeconds(1);

    /// <summary>Sends to a socket of its own, and does not read it. No packet leaves the node, and no other socket loses one.</summary>
    public static ProbeReport Overflow(ProbeArguments args)
    {
        var first = args.Number("--first-port", 0, 0, ushort.MaxValue);
        var last = args.Number("--last-port", first, first, ushort.MaxValue);
        args.End(seconds: 5, hasTarget: false);
        // Where the validator has all ports, it has them for IPv4 only.
        using var full = BindFreePort(IPAddress.Any, first, last)
            ?? (Socket.OSSupportsIPv6 ? BindFreePort(IPAddress.IPv6Any, first, last) : null)
            ?? throw new IOException($"no UDP port from {first} to {last} is free");
        var loopback = full.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Loopback : IPAddress.IPv6Loopback;
        using var sender = Sockets.Udp(new IPEndPoint(loopback, ((IPEndPoint)full.LocalEndPoint!).Port), Patience);
        var message = new byte[Message.Length];
        for (var burst = 0; burst < Bursts; burst++)
        {
            for (var sent = 0; sent < DatagramsPerBurst; sent++)
            {
                sender.Send(message);
            }

            Thread.Sleep(s_pause);
        }

        Thread.Sleep(s_stay);
        var lost = Bursts * DatagramsPerBurst;
        for (; lost > 0 && full.Available > 0; lost--)
        {
            full.Receive(message);
        }

        return new ProbeReport { Command = args.Command, Packets = lost };
    }

    /// <summary>Each socket is closed after its SYN: nothing is sent again, and a server accepts no connection.</summary>
    public static ProbeReport Knock(ProbeArguments args)
    {
        var target = args.EndPoint;
        var rate = args.Number("--rate", 400, 1, 10_000);
        var seconds = args.Number("--seconds", 5, 1, 10);
        args.End(seconds);
        return new ProbeReport { Command = args.Command, Packets = Repeat(rate, seconds, Begin) };

        void Begin()
        {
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
        }
    }

    /// <summary>A datagram of one byte passes the filter's rules of content on every port, and a validator discards it.</summary>
    public static ProbeReport Send(ProbeArguments args)
    {
        var target = args.EndPoint;
        var rate = args.Number("--rate", 1000, 1, 100_000);
        var seconds = args.Number("--seconds", 5, 1, 10);
        args.End(seconds);
        // It is not connected, so a closed port does not end it.
        using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { SendTimeout = Patience };
        var address = target.Serialize();
        var message = new byte[1];
        var sent = Repeat(rate, seconds, () => socket.SendTo(message, SocketFlags.None, address));
        // A sender that falls behind may stay within its limit, and the filter would get the blame.
        return sent >= 0.75 * rate * seconds
            ? new ProbeReport { Command = args.Command, Packets = sent }
            : throw new IOException($"the pod could send only {sent} of {rate * seconds} datagrams; repeat it when its node is less busy");
    }

    /// <summary>Sends at a steady rate, and returns how often it did.</summary>
    private static int Repeat(int rate, int seconds, Action send)
    {
        var sent = 0;
        var began = Stopwatch.GetTimestamp();
        while (sent < rate * seconds && Stopwatch.GetElapsedTime(began).TotalSeconds is var elapsed && elapsed < seconds)
        {
            if (sent > elapsed * rate)
            {
                Thread.Sleep(1);
                continue;
            }

            send();
            sent++;
        }

        return sent;
    }

    /// <summary>From the last port down, because a validator that starts meanwhile takes the first ones. Null when all are taken.</summary>
    private static Socket? BindFreePort(IPAddress any, int first, int last)
    {
        var socket = new Socket(any.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { ReceiveBufferSize = 1 };
        for (var port = last; port >= first; port--)
        {
            try
            {
                socket.Bind(new IPEndPoint(any, port));
                return socket;
            }
            catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Try the next.
            }
        }

        socket.Dispose();
        return null;
    }
}
