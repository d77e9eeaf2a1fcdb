using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;

namespace Slipway.Probe.Wire;

/// <summary>Creates blocking sockets with timeouts, so that no other thread or event loop affects a measurement.</summary>
internal static class Sockets
{
    public static Socket Tcp(IPEndPoint target, int timeout) =>
        new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            SendTimeout = timeout,
            ReceiveTimeout = timeout,
        };

    /// <summary>Creates a connected UDP socket, which reports ICMP errors such as a closed port.</summary>
    public static Socket Udp(IPEndPoint target, int timeout)
    {
        var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = timeout };
        socket.Connect(target);
        return socket;
    }

    /// <summary>Reads until the buffer is full; false if the peer closed the connection first.</summary>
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

    /// <summary>Reads an integer socket option by its native level and option numbers.</summary>
    public static int Number(Socket socket, int level, int option)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];
        socket.GetRawSocketOption(level, option, value);
        return BitConverter.ToInt32(value);
    }

    /// <summary>Waits until a server accepts connections.</summary>
    /// <exception cref="SocketException">The server did not accept a connection in time.</exception>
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
                // The server is not ready yet.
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
