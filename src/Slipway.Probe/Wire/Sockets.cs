using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;

namespace Slipway.Probe.Wire;

/// <summary>Blocking sockets with timeouts: no other thread and no event loop takes part in what is measured.</summary>
internal static class Sockets
{
    public static Socket Tcp(IPEndPoint target, int timeout) =>
        new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            SendTimeout = timeout,
            ReceiveTimeout = timeout,
        };

    /// <summary>A datagram socket that hears of refusals, because it is connected.</summary>
    public static Socket Udp(IPEndPoint target, int timeout)
    {
        var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = timeout };
        socket.Connect(target);
        return socket;
    }

    /// <summary>Reads until the buffer is full; false when the other side ended before.</summary>
    public static bool TryFill(Socket socket, Span<byte> buffer)
    {
        while (buffer.Length > 0)
        {
            var read = socket.Receive(buffer);
            if (read == 0)
            {
                return false;
            }

            buffer = buffer[read..];
        }

        return true;
    }

    /// <summary>A number that the kernel knows of a socket, by C's names of level and option.</summary>
    public static int Number(Socket socket, int level, int option)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];
        socket.GetRawSocketOption(level, option, value);
        return BitConverter.ToInt32(value);
    }

    /// <summary>Waits until a server accepts connections.</summary>
    /// <exception cref="SocketException">It did not within the time.</exception>
    public static void AwaitServer(IPEndPoint target, int seconds)
    {
        for (var began = Stopwatch.GetTimestamp(); ; Thread.Sleep(50))
        {
            using var socket = Tcp(target, timeout: 1000);
            try
            {
                socket.Connect(target);
                return;
            }
            catch (SocketException) when (Stopwatch.GetElapsedTime(began).TotalSeconds < seconds)
            {
                // Not yet.
            }
        }
    }

    /// <summary>Maps a socket error to a network outcome; null for a local error.</summary>
    public static ProbeOutcome? Outcome(SocketException error) =>
        error.SocketErrorCode switch
        {
            SocketError.ConnectionRefused or SocketError.ConnectionReset => ProbeOutcome.Refused,
            SocketError.TimedOut or SocketError.WouldBlock => ProbeOutcome.TimedOut,
            SocketError.HostUnreachable or SocketError.NetworkUnreachable or SocketError.HostDown => ProbeOutcome.Unreachable,
            SocketError.MessageSize => ProbeOutcome.TooBig,
            _ => null,
        };
}
