using System.Globalization;
using System.IO.Pipelines;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>
/// The streams of an exec on one WebSocket, numbered by the first byte of each message
/// (Kubernetes: apimachinery/pkg/util/remotecommand; version 5 adds a message that closes a stream).
/// </summary>
internal sealed class ExecChannels : IAsyncDisposable
{
    private const byte Output = 1;
    private const byte Error = 2;
    private const byte Result = 3;
    private const byte Close = 255;

    private readonly WebSocket _socket;
    private readonly Pipe _input = new();
    private readonly Task _receiving;

    private ExecChannels(WebSocket socket, CancellationToken stopping)
    {
        _socket = socket;
        _receiving = ReceiveAsync(stopping);
    }

    public Stream Input => _input.Reader.AsStream();

    public static async Task<ExecChannels> AcceptAsync(HttpContext http)
    {
        string[] known = ["v5.channel.k8s.io", "v4.channel.k8s.io"];
        var protocol = known.FirstOrDefault(http.WebSockets.WebSocketRequestedProtocols.Contains)
            ?? throw ApiException.BadRequest("unable to upgrade: none of the requested subprotocols is known");
        return new ExecChannels(await http.WebSockets.AcceptWebSocketAsync(protocol), http.RequestAborted);
    }

    /// <param name="answer">The command's result; null if the program does not exist, which sends runc's error message.</param>
    public async Task EndAsync(string program, CommandAnswer? answer, CancellationToken cancellationToken)
    {
        await SendAsync(Output, answer?.Output ?? "", cancellationToken);
        await SendAsync(Error, answer?.Error ?? "", cancellationToken);
        await SendAsync(Result, Status(program, answer).ToJsonString(), cancellationToken);
        await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
    }

    private async Task SendAsync(byte channel, string text, CancellationToken cancellationToken)
    {
        if (text.Length > 0)
        {
            byte[] message = [channel, .. Encoding.UTF8.GetBytes(text)];
            await _socket.SendAsync(message, WebSocketMessageType.Binary, true, cancellationToken);
        }
    }

    private async Task ReceiveAsync(CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        var isStart = true;
        try
        {
            while (await _socket.ReceiveAsync(buffer.AsMemory(), cancellationToken) is { MessageType: not WebSocketMessageType.Close } part)
            {
                if (isStart && part.Count > 0 && buffer[0] == Close)
                {
                    break;
                }

                await _input.Writer.WriteAsync(
                    buffer.AsMemory(isStart ? 1 : 0, Math.Max(part.Count - (isStart ? 1 : 0), 0)),
                    cancellationToken
                );
                isStart = part.EndOfMessage;
            }
        }
        finally
        {
            await _input.Writer.CompleteAsync();
        }
    }

    private static JsonObject Status(string program, CommandAnswer? answer)
    {
        var status = new JsonObject { ["metadata"] = new JsonObject(), ["status"] = answer?.ExitCode == 0 ? "Success" : "Failure" };
        if (answer is null)
        {
            status["message"] =
                "Internal error occurred: error executing command in container: failed to exec in container: failed to start exec: "
                + $"OCI runtime exec failed: exec failed: unable to start container process: exec: \"{program}\": "
                + "executable file not found in $PATH: unknown";
            status["reason"] = "InternalError";
        }
        else if (answer.ExitCode != 0)
        {
            status["message"] = $"command terminated with non-zero exit code: exit status {answer.ExitCode}";
            status["reason"] = "NonZeroExitCode";
            status["details"] = new JsonObject
            {
                ["causes"] = new JsonArray(
                    new JsonObject { ["reason"] = "ExitCode", ["message"] = answer.ExitCode.ToString(CultureInfo.InvariantCulture) }
                ),
            };
        }

        return status;
    }
}
