using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>
/// Queries the health of a validator's RPC. Only a JSON-RPC response counts as an answer, including the error from a validator that is
/// behind.
/// </summary>
internal static class HealthCommand
{
    public const string Question = """{"jsonrpc":"2.0","id":1,"method":"getHealth"}""";

    public static ProbeReport Run(ProbeArguments args)
    {
        var target = args.EndPoint;
        var timeout = args.Number("--timeout", 3000, 1, 30_000);
        args.End(2 * timeout / 1000);
        // With HTTP/1.0 the response is not chunked, and ends when the connection closes.
        var head = $"POST / HTTP/1.0\r\nHost: {target}\r\nContent-Type: application/json\r\nContent-Length: {Question.Length}\r\n\r\n";
        var answer = TimedRequest.Time(() =>
        {
            using var socket = Sockets.Tcp(target, timeout);
            socket.Connect(target);
            return Exchange(socket, head + Question) is { } health
                ? new AnswerReport(ProbeOutcome.Answered, 0) { Detail = health }
                : throw new InvalidDataException("the connection was accepted, but no JSON-RPC answer came");
        });
        return new ProbeReport { Command = args.Command, Answer = answer };
    }

    /// <returns>The result, or the error's message; null for anything else.</returns>
    private static string? Exchange(Socket socket, string request)
    {
        try
        {
            var buffer = new byte[4096];
            socket.Send(Encoding.ASCII.GetBytes(request));
            _ = Sockets.TryFill(socket, buffer);
            using var body = JsonDocument.Parse(Encoding.UTF8.GetString(buffer).TrimEnd('\0').Split("\r\n\r\n", 2)[^1]);
            var root = body.RootElement;
            var said = root.TryGetProperty("result", out var result) ? result : root.GetProperty("error").GetProperty("message");
            return root.GetProperty("jsonrpc").ValueEquals("2.0") ? said.GetString() : null;
        }
        catch (Exception error) when (error is SocketException or JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }
    }
}
