using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>
/// Measures the time to connect and get one response, as a client of a service experiences it. The 'latency' command connects to the
/// probe's echo server ('serve'), and the 'rpc' command connects to a validator.
/// </summary>
internal static class LatencyCommand
{
    private const int Patience = 1000;
    private const int MaxFailures = 10;
    private const int HeapBytes = 24 << 20;
    private const string Health = HealthCommand.Question;

    public static ProbeReport RunEcho(ProbeArguments args)
    {
        var message = Message.Create(args.Key, MessageKind.Echo);
        return Run(args, message, message);
    }

    public static ProbeReport RunRpc(ProbeArguments args)
    {
        var head = $"POST / HTTP/1.1\r\nHost: {args.EndPoint}\r\nContent-Type: application/json\r\nContent-Length: {Health.Length}\r\n\r\n";
        return Run(args, Encoding.ASCII.GetBytes(head + Health), "HTTP/1.1 200 "u8.ToArray());
    }

    /// <param name="expected">The expected start of the response.</param>
    private static ProbeReport Run(ProbeArguments args, byte[] message, byte[] expected)
    {
        var target = args.EndPoint;
        var count = args.Number("--count", 1500, 1, 20_000);
        var seconds = args.Number("--seconds", 20, 1, 60);
        var wait = args.Number("--wait", 0, 0, 60);
        args.End(seconds + wait + (MaxFailures * Patience / 1000));
        Sockets.AwaitServer(target, wait);
        var realTime = Libc.TryRealTime();
        // Prevent garbage collection during the measurement.
        GC.TryStartNoGCRegion(HeapBytes);
        var times = new List<double>(count);
        var failed = 0;
        for (var began = Stopwatch.GetTimestamp(); times.Count + failed < count && failed < MaxFailures; )
        {
            if (Stopwatch.GetElapsedTime(began).TotalSeconds > seconds)
            {
                break;
            }

            if (Measure(target, message, expected) is { } microseconds)
            {
                times.Add(microseconds);
            }
            else
            {
                failed++;
            }
        }

        times.Sort();
        return new ProbeReport
        {
            Command = args.Command,
            RealTime = realTime,
            Problem = times.Count == 0 ? "connections were accepted, but not answered" : null,
            Latency =
                times.Count == 0
                    ? null
                    : new LatencyReport(times.Count, failed, At(times, 0.5), At(times, 0.99), At(times, 0.999), At(times, 1)),
        };
    }

    /// <summary>Returns the microseconds for one connection and response; null if the expected response does not arrive.</summary>
    private static double? Measure(IPEndPoint target, byte[] message, byte[] expected)
    {
        Span<byte> answer = stackalloc byte[expected.Length];
        using var socket = Sockets.Tcp(target, Patience);
        // Close with a reset, or thousands of ports would stay in TIME_WAIT for a minute.
        socket.LingerState = new LingerOption(enable: true, seconds: 0);
        var began = Stopwatch.GetTimestamp();
        try
        {
            socket.Connect(target);
            socket.Send(message);
            return Sockets.TryFill(socket, answer) && answer.SequenceEqual(expected)
                ? Stopwatch.GetElapsedTime(began).TotalMicroseconds
                : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static double At(List<double> sorted, double part) =>
        Math.Round(sorted[Math.Max(0, (int)Math.Ceiling(sorted.Count * part) - 1)], 1);
}
