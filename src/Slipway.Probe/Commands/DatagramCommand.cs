using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>
/// Sends one packet of an exact size with fragmentation disabled, and waits for the echo: over ICMP from any host, or over UDP from
/// 'serve'.
/// </summary>
internal static class DatagramCommand
{
    private const int Ipv4Header = 20;
    private const int Headers = Ipv4Header + 8; // ICMP's header is as long as UDP's.
    private const int Tries = 3;
    private const byte EchoRequest = 8;
    private const byte EchoReply = 0;
    private const int PathMtu = 14; // IP_MTU

    public static ProbeReport Run(ProbeArguments args)
    {
        var target =
            IPAddress.TryParse(args.Target, out var address) && address.AddressFamily == AddressFamily.InterNetwork
                ? address
                : throw new ArgumentException($"{args.Target}: expected an IPv4 address");
        var size = args.Number("--size", 1500, Headers + Message.Length, 65_535);
        var port = args.Number("--port", 0, 0, 65_535);
        var timeout = args.Number("--timeout", 1000, 1, 10_000);
        var key = args.Key;
        args.End(Tries * timeout / 1000);
        using var socket =
            port == 0
                ? new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Icmp)
                : new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var message = Message.Create(key, MessageKind.Echo, size - Headers);
        byte[] packet = port == 0 ? IcmpEcho(message) : message;
        int? mtu = null;
        var answer = TimedRequest.Time(() =>
        {
            socket.DontFragment = true;
            socket.ReceiveTimeout = timeout;
            socket.Connect(target, port);
            try
            {
                return Ask(socket, packet, message);
            }
            finally
            {
                mtu = Sockets.Number(socket, level: 0, PathMtu);
            }
        });
        return new ProbeReport { Command = args.Command, Answer = answer with { PathMtu = mtu } };
    }

    private static AnswerReport Ask(Socket socket, byte[] packet, byte[] message)
    {
        var buffer = new byte[65_536];
        for (var attempt = 1; ; attempt++)
        {
            socket.Send(packet);
            try
            {
                while (!IsReply(socket, buffer.AsSpan(0, socket.Receive(buffer)), message))
                {
                    // A raw socket also receives unrelated packets.
                }

                return new AnswerReport(ProbeOutcome.Answered, 0);
            }
            catch (SocketException error) when (Sockets.Outcome(error) == ProbeOutcome.TimedOut && attempt < Tries)
            {
                // Retry: the packet may be lost, or a router's ICMP error may have just updated the kernel's path MTU.
            }
        }
    }

    /// <summary>True for the echo reply. Raw sockets also deliver the IP header and, on loopback, the request itself.</summary>
    private static bool IsReply(Socket socket, ReadOnlySpan<byte> received, ReadOnlySpan<byte> message) =>
        received.EndsWith(message) && (socket.SocketType != SocketType.Raw || received[(received[0] & 15) * 4] == EchoReply);

    private static byte[] IcmpEcho(ReadOnlySpan<byte> message)
    {
        byte[] packet = [EchoRequest, 0, 0, 0, 0, 0, 0, 1, .. message];
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(2), InternetChecksum.Compute(packet));
        return packet;
    }
}
