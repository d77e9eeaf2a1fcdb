using System.Diagnostics;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>
/// Sends UDP packets of a fixed size, and asks the server how many arrived. Runs at normal priority so that it cannot starve the node.
/// </summary>
internal static class RateCommand
{
    private const int Headers = 28; // IPv4 and UDP
    private const int AskPatience = 250;
    private const int Asks = 20;
    private const int BetweenClocks = 32;

    public static ProbeReport Run(ProbeArguments args)
    {
        var target = args.EndPoint;
        var size = args.Number("--size", 1232, Message.Length, 65_535 - Headers);
        var packets = args.Number("--packets", 100_000, 1, 20_000_000);
        var rate = args.Number("--rate", 0, 0, 10_000_000);
        var seconds = args.Number("--seconds", 5, 1, 60);
        var wait = args.Number("--wait", 0, 0, 60);
        var key = args.Key;
        args.End(seconds + wait + (2 * Asks * AskPatience / 1000));
        using var socket = Sockets.Udp(target, AskPatience);
        var before = Ask(socket, key, TimeSpan.FromSeconds(wait));
        var (sent, elapsed) = Send(socket, Message.Create(key, MessageKind.Count, size), packets, rate, TimeSpan.FromSeconds(seconds));
        var after = Ask(socket, key, TimeSpan.FromMilliseconds(Asks * AskPatience));
        var arrived = after.First - before.First;
        var unread = after.Second - before.Second;
        return new ProbeReport
        {
            Command = args.Command,
            Rate = new RateReport(
                sent,
                arrived,
                sent - arrived - unread,
                unread,
                size,
                Math.Round(elapsed.TotalSeconds, 3),
                (long)((arrived + unread) / elapsed.TotalSeconds)
            ),
        };
    }

    private static (long Sent, TimeSpan Elapsed) Send(Socket socket, byte[] message, int packets, int rate, TimeSpan longest)
    {
        var began = Stopwatch.GetTimestamp();
        for (var sent = 0L; ; )
        {
            var elapsed = Stopwatch.GetElapsedTime(began);
            var due = Math.Min(packets, rate == 0 ? sent + BetweenClocks : (long)(elapsed.TotalSeconds * rate) + 1);
            if (sent == packets || elapsed >= longest)
            {
                return (sent, elapsed);
            }

            if (due <= sent)
            {
                Thread.SpinWait(20);
            }

            for (; sent < due; sent++)
            {
                socket.Send(message);
            }
        }
    }

    /// <summary>Queries the server's counts of datagrams read and of datagrams dropped because its socket buffer was full.</summary>
    /// <exception cref="SocketException">No answer.</exception>
    private static (long First, long Second) Ask(Socket socket, ulong key, TimeSpan patience)
    {
        var question = Message.Create(key, MessageKind.Ask);
        var answer = new byte[Message.Length];
        for (var began = Stopwatch.GetTimestamp(); ; )
        {
            try
            {
                socket.Send(question);
                socket.Receive(answer);
                return Message.Numbers(answer);
            }
            catch (SocketException error) when (Sockets.Outcome(error) is not null && Stopwatch.GetElapsedTime(began) < patience)
            {
                if (Sockets.Outcome(error) == ProbeOutcome.Refused)
                {
                    // The server is not listening yet.
                    Thread.Sleep(50);
                }
            }
        }
    }
}
