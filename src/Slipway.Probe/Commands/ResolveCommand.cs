using System.Net;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>Queries a DNS server for the IPv4 addresses of a fully qualified name. Search domains are not tried.</summary>
internal static class ResolveCommand
{
    private const string Configuration = "/etc/resolv.conf";
    private const int Tries = 2;

    public static ProbeReport Run(ProbeArguments args)
    {
        var query = DnsMessage.Query(args.Target) ?? throw new ArgumentException($"'{args.Target}' is not a DNS name");
        var server = args.Address("--server");
        var port = args.Number("--port", 53, 1, 65_535);
        var timeout = args.Number("--timeout", 3000, 1, 30_000);
        args.End(Tries * timeout / 1000);
        server ??= Configured();
        var answer = TimedRequest.Time(() =>
        {
            using var socket = Sockets.Udp(new IPEndPoint(server, port), timeout);
            return Ask(socket, query);
        });
        return new ProbeReport { Command = args.Command, Answer = answer with { Detail = answer.Detail ?? $"server {server}" } };
    }

    private static AnswerReport Ask(Socket socket, byte[] query)
    {
        var buffer = new byte[4096];
        for (var attempt = 1; ; attempt++)
        {
            socket.Send(query);
            try
            {
                return DnsMessage.Read(buffer.AsSpan(0, socket.Receive(buffer)), query);
            }
            catch (SocketException error) when (Sockets.Outcome(error) == ProbeOutcome.TimedOut && attempt < Tries)
            {
                // Retry, because a single packet may be lost.
            }
        }
    }

    private static IPAddress Configured() =>
        File.ReadLines(Configuration)
            .Select(line => line.Split(' ', '\t', StringSplitOptions.RemoveEmptyEntries))
            .Select(words => words is ["nameserver", var text, ..] && IPAddress.TryParse(text, out var address) ? address : null)
            .FirstOrDefault(address => address is not null)
        ?? throw new IOException($"{Configuration} names no DNS server");
}
