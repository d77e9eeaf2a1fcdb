using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>
/// Commands that test the XDP filter's guard mode, in which the filter drops floods only once the node loses packets. They cause that
/// packet loss, and act as an unknown sender that exceeds a rate limit.
/// </summary>
internal static class GuardCommands
{
    /// <summary>30 bursts at 100 ms intervals last three seconds, so the packet loss overlaps with the load from another pod.</summary>
    private const int Bursts = 30,
        DatagramsPerBurst = 50;

    private const int Patience = 100;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long the socket stays open, so that the agent samples its drop counter several times before the counter disappears.
    /// </summary>
    private static readonly TimeSpan s_stay = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Causes packet loss by sending to a socket that this command opens but does not read. No packet leaves the node, and no other socket
    /// is affected.
    /// </summary>
    public static ProbeReport Overflow(ProbeArguments args)
    {
        var first = args.Number("--first-port", 0, 0, ushort.MaxValue);
        var last = args.Number("--last-port", first, first, ushort.MaxValue);
        args.End(seconds: 5, hasTarget: false);
        // Fall back to IPv6, because the validator may hold every port, but only on IPv4.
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

    /// <summary>
    /// Sends TCP SYNs at a steady rate. Each socket closes right after its SYN, so nothing is retransmitted and the server accepts no
    /// connection.
    /// </summary>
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
                // The SYN has been sent.
            }
        }
    }

    /// <summary>
    /// Sends one-byte datagrams at a steady rate. They pass the filter's content rules on every port, and a validator discards them.
    /// </summary>
    public static ProbeReport Send(ProbeArguments args)
    {
        var target = args.EndPoint;
        var rate = args.Number("--rate", 1000, 1, 100_000);
        var seconds = args.Number("--seconds", 5, 1, 10);
        args.End(seconds);
        // The socket is not connected, so a closed port does not cause an error.
        using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { SendTimeout = Patience };
        var address = target.Serialize();
        var message = new byte[1];
        var sent = Repeat(rate, seconds, () => socket.SendTo(message, SocketFlags.None, address));
        // Fail if sending was too slow: the traffic might stay below the filter's rate limit, and the filter would seem not to work.
        return sent >= 0.75 * rate * seconds
            ? new ProbeReport { Command = args.Command, Packets = sent }
            : throw new IOException($"the pod could send only {sent} of {rate * seconds} datagrams; repeat it when its node is less busy");
    }

    /// <summary>Sends at a steady rate, and returns the number of sends.</summary>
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

    /// <summary>
    /// Binds the highest free port, because a validator that starts meanwhile takes the lowest ports. Returns null if all are in use.
    /// </summary>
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
                // Try the next port.
            }
        }

        socket.Dispose();
        return null;
    }
}
