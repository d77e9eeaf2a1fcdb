using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>
/// Sends a TCP SYN from a raw socket, and waits for the SYN-ACK. An ordinary socket cannot test another node's NodePort: Cilium replaces
/// that address with a backend's during connect() (bpf/bpf_sock.c, sock4_wildcard_lookup).
/// </summary>
internal static class SynCommand
{
    private const int TimeoutMilliseconds = 1000;
    private const int RetryMilliseconds = 200;
    private const byte TcpHeaderLength = 20;
    private const int FlagsOffset = 13;
    private const byte Syn = 0x02;
    private const byte Reset = 0x04;
    private const byte Ack = 0x10;

    public static ProbeReport Run(ProbeArguments args)
    {
        var target = args.EndPoint;
        if (target.AddressFamily != AddressFamily.InterNetwork)
        {
            throw new ArgumentException($"{args.Target}: expected an IPv4 address");
        }

        var wait = args.Number("--wait", 0, 0, 60);
        args.End(wait + 2);
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var answer = TimedRequest.Time(() => new AnswerReport(Exchange(target), 0));
            if (answer.Outcome == ProbeOutcome.Answered || Stopwatch.GetElapsedTime(started).TotalSeconds >= wait)
            {
                return new ProbeReport { Command = args.Command, Answer = answer };
            }

            Thread.Sleep(RetryMilliseconds);
        }
    }

    private static ProbeOutcome Exchange(IPEndPoint target)
    {
        using var raw = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Tcp) { ReceiveTimeout = TimeoutMilliseconds };
        // Selects the source address, and limits the socket to packets from the target's address.
        raw.Connect(target.Address, 0);

        // Reserves the source port. Nothing listens there, so the kernel resets the half-open connection.
        using var reservation = Sockets.Tcp(target, TimeoutMilliseconds);
        reservation.Bind(new IPEndPoint(((IPEndPoint)raw.LocalEndPoint!).Address, 0));
        var source = (IPEndPoint)reservation.LocalEndPoint!;
        raw.Send(CreateSyn(source, target));

        var packet = new byte[ushort.MaxValue];
        var sent = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(sent).TotalMilliseconds < TimeoutMilliseconds)
        {
            if (ParseReply(packet.AsSpan(0, raw.Receive(packet)), source, target) is { } outcome)
            {
                return outcome;
            }
        }

        return ProbeOutcome.TimedOut;
    }

    /// <summary>Builds a TCP header with sequence number 0 (RFC 9293, section 3.1). The kernel adds the IP header.</summary>
    private static byte[] CreateSyn(IPEndPoint source, IPEndPoint target)
    {
        var header = new byte[TcpHeaderLength];
        BinaryPrimitives.WriteUInt16BigEndian(header, (ushort)source.Port);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(2), (ushort)target.Port);
        header[12] = (TcpHeaderLength / 4) << 4; // Data offset
        header[FlagsOffset] = Syn;
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(14), ushort.MaxValue); // Window
        byte[] addresses = [.. source.Address.GetAddressBytes(), .. target.Address.GetAddressBytes()];
        byte[] pseudoHeader = [.. addresses, 0, (byte)ProtocolType.Tcp, 0, TcpHeaderLength];
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(16), InternetChecksum.Compute([.. pseudoHeader, .. header]));
        return header;
    }

    /// <returns>Null for an IP packet that does not answer the SYN.</returns>
    private static ProbeOutcome? ParseReply(ReadOnlySpan<byte> packet, IPEndPoint source, IPEndPoint target)
    {
        var ipHeaderLength = (packet[0] & 0x0F) * 4;
        var header = packet[ipHeaderLength..];
        if (
            header.Length < TcpHeaderLength
            || BinaryPrimitives.ReadUInt16BigEndian(header) != target.Port
            || BinaryPrimitives.ReadUInt16BigEndian(header[2..]) != source.Port
        )
        {
            return null;
        }

        return (header[FlagsOffset] & (Syn | Ack | Reset)) switch
        {
            Syn | Ack => ProbeOutcome.Answered,
            Reset | Ack => ProbeOutcome.Refused,
            _ => null,
        };
    }
}
