using System.Net.WebSockets;
using System.Text;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Kubernetes;

/// <summary>
/// Runs a command in a container over a WebSocket. The first byte of each message identifies its stream (Kubernetes:
/// apimachinery/pkg/util/remotecommand, v4.channel.k8s.io, which every kubelet supports).
/// </summary>
internal sealed class ExecStream(KubernetesApiClient api, string what, TimeSpan deadline) : IStartedCommand
{
    private const string Protocol = "v4.channel.k8s.io";
    private const int InputChunk = 64 * 1024;

    /// <summary>The receive buffer is small, because a check runs a command on many nodes at once, and most outputs are short.</summary>
    private const int OutputChunk = 8 * 1024;

    private readonly ClientWebSocket _socket = new();

    private readonly CancellationTokenSource _timeout = api.StartDeadline(deadline);

    private bool _hasStarted;

    private enum Channel : byte
    {
        Input,
        Output,
        Error,
        Result,
    }

    public Task ConnectAsync(string path, CancellationToken cancellationToken)
    {
        _socket.Options.AddSubProtocol(Protocol);
        return CallAsync(either => api.ConnectAsync(_socket, path, either.Token), cancellationToken);
    }

    public async Task<CommandResult> FinishAsync(ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        _hasStarted = true;
        CommandResult? result = null;
        await CallAsync(ExchangeAsync, cancellationToken);
        return result!;

        async Task ExchangeAsync(CancellationTokenSource either)
        {
            var sending = SendAsync(_socket, input, either.Token);
            result = await ReceiveAsync(_socket, either.Token);
            await either.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        _socket.Dispose();
        _timeout.Dispose();
    }

    private async Task CallAsync(Func<CancellationTokenSource, Task> call, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_timeout.Token, cancellationToken);
        try
        {
            await call(either);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw ApiErrors.TimedOut(api.Server, what, deadline, error, _hasStarted ? ApiFault.CommandHangs : null);
        }
        catch (WebSocketException error) when (error.InnerException is UpgradeRefusedException refused)
        {
            throw ApiErrors.From(refused.Answer, what);
        }
        catch (Exception error) when (error is WebSocketException or HttpRequestException or IOException)
        {
            throw ApiErrors.NoAnswer(api.Server, what, error);
        }
    }

    private static async Task SendAsync(ClientWebSocket socket, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var message = new byte[Math.Min(input.Length, InputChunk) + 1];
        message[0] = (byte)Channel.Input;
        for (var rest = input; !rest.IsEmpty; )
        {
            var size = Math.Min(rest.Length, InputChunk);
            rest[..size].CopyTo(message.AsMemory(1));
            rest = rest[size..];
            await socket.SendAsync(message.AsMemory(0, size + 1), WebSocketMessageType.Binary, true, cancellationToken);
        }
    }

    private async Task<CommandResult> ReceiveAsync(ClientWebSocket socket, CancellationToken cancellationToken)
    {
        MemoryStream[] streams = [new(), new(), new(), new()];
        var buffer = new byte[OutputChunk];
        MemoryStream? stream = null;
        while (true)
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(), cancellationToken);
            if (part.MessageType == WebSocketMessageType.Close)
            {
                return Result(Text(streams, Channel.Result), Text(streams, Channel.Output), Text(streams, Channel.Error));
            }

            var bytes = buffer.AsMemory(0, part.Count);
            if (stream is null && part.Count > 0)
            {
                stream = streams[Math.Min(buffer[0], (byte)Channel.Result)];
                bytes = bytes[1..];
            }

            stream?.Write(bytes.Span);
            if (stream?.Length > KubernetesCluster.MaxOutput)
            {
                throw new SlipwayException(FailureReason.Kubernetes, $"{what} wrote more than {KubernetesCluster.MaxOutput >> 20} MB");
            }

            if (part.EndOfMessage)
            {
                stream = null;
            }
        }
    }

    private static string Text(MemoryStream[] streams, Channel channel)
    {
        var stream = streams[(int)channel];
        return Encoding.UTF8.GetString(stream.GetBuffer(), 0, (int)stream.Length);
    }

    /// <summary>Parses the final Status message, which is either Success or a Failure with the exit code as a cause.</summary>
    private CommandResult Result(string text, string output, string error)
    {
        var status = ApiAnswer.Parse(text);
        if (ApiErrors.Text(status?["status"]) == "Success")
        {
            return new CommandResult(0, output, error);
        }

        if (status is null)
        {
            throw new SlipwayException(FailureReason.Kubernetes, $"{what}: the connection ended before the command did");
        }

        var exit = ApiErrors.Causes(status).Where(cause => cause.Reason == "ExitCode").ToList();
        if (exit.Count > 0 && int.TryParse(exit[0].Message, out var code))
        {
            return new CommandResult(code, output, error);
        }

        throw new SlipwayException(FailureReason.Kubernetes, $"{what}: {ApiErrors.Text(status["message"])}");
    }
}
