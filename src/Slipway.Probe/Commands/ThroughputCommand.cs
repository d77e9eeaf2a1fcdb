using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>Saturates several parallel TCP streams, and counts the bytes that the server received.</summary>
internal static class ThroughputCommand
{
    private const int Patience = 5000;
    private const int Chunk = 1 << 18;
    private const int TcpLevel = 6; // IPPROTO_TCP
    private const int LargestSegment = 2; // TCP_MAXSEG

    public static ProbeReport Run(ProbeArguments args)
    {
        var target = args.EndPoint;
        var streams = args.Number("--streams", 4, 1, 32);
        var seconds = args.Number("--seconds", 5, 1, 60);
        var wait = args.Number("--wait", 0, 0, 60);
        var key = args.Key;
        args.End(seconds + wait + (2 * Patience / 1000));
        Sockets.AwaitServer(target, wait);
        var results = new (long Bytes, int Segment, SocketException? Error)[streams];
        var began = Stopwatch.GetTimestamp();
        var threads = Enumerable
            .Range(0, streams)
            .Select(stream => new Thread(() => results[stream] = Send(target, key, TimeSpan.FromSeconds(seconds))))
            .ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        var elapsed = Stopwatch.GetElapsedTime(began).TotalSeconds;
        var bytes = results.Sum(result => result.Bytes);
        return new ProbeReport
        {
            Command = args.Command,
            Problem = results.Select(result => result.Error?.Message).FirstOrDefault(message => message is not null),
            Throughput = new ThroughputReport(
                bytes,
                Math.Round(elapsed, 3),
                Math.Round(bytes * 8 / elapsed / 1e9, 3),
                streams,
                results.Max(result => result.Segment)
            ),
        };
    }

    private static (long Bytes, int Segment, SocketException? Error) Send(IPEndPoint target, ulong key, TimeSpan time)
    {
        try
        {
            using var socket = Sockets.Tcp(target, Patience);
            socket.Connect(target);
            socket.Send(Message.Create(key, MessageKind.Count));
            var chunk = new byte[Chunk];
            for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < time; )
            {
                socket.Send(chunk);
            }

            socket.Shutdown(SocketShutdown.Send);
            var answer = new byte[Message.Length];
            var received = Sockets.TryFill(socket, answer) ? Message.Numbers(answer).First : 0;
            return (received, Sockets.Number(socket, TcpLevel, LargestSegment), null);
        }
        catch (SocketException error)
        {
            return (0, 0, error);
        }
    }
}
