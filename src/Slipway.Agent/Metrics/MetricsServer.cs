using System.Net.Sockets;
using System.Text;
using Slipway.Agent.Configuration;

namespace Slipway.Agent.Metrics;

/// <summary>
/// Serves GET /metrics on a TCP port or Unix socket. Closes slow and malformed requests. At the connection limit, a new connection evicts
/// the oldest, so idle connections cannot lock Prometheus out.
/// </summary>
/// <remarks>Kestrel is not used because it would add several MB to an image that must stay below 7 MB.</remarks>
internal sealed class MetricsServer : IAsyncDisposable
{
    private const int LongestRequest = 8 * 1024;
    private const int MaxConnections = 16;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    private readonly Func<string> _metrics;
    private readonly TimeProvider _time;
    private readonly Socket _listener;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _serving;
    private readonly string? _path;

    /// <exception cref="SocketException">The address is in use or is not a local address.</exception>
    public MetricsServer(MetricsConfig config, Func<string> metrics, TimeProvider time)
    {
        _metrics = metrics;
        _time = time;
        _path = config.Socket;
        if (_path is not null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            // A killed agent leaves its socket behind.
            File.Delete(_path);
        }

        _listener = _path is null
            ? new Socket(config.Listen!.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            _listener.Bind(_path is null ? config.Listen! : new UnixDomainSocketEndPoint(_path));
            _listener.Listen(16);
        }
        catch
        {
            _listener.Dispose();
            throw;
        }

        _serving = ServeAsync();
    }

    public System.Net.EndPoint EndPoint => _listener.LocalEndPoint!;

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _serving;
        _listener.Dispose();
        _end.Dispose();
        if (_path is not null)
        {
            File.Delete(_path);
        }
    }

    private async Task ServeAsync()
    {
        var connections = new Queue<(CancellationTokenSource Cut, Task Answered)>(MaxConnections);
        while (!_end.IsCancellationRequested)
        {
            try
            {
                var client = await _listener.AcceptAsync(_end.Token);
                if (connections.Count == MaxConnections)
                {
                    await CutAsync(connections.Dequeue());
                }

                var cut = new CancellationTokenSource(s_timeout, _time);
                connections.Enqueue((cut, ServeAsync(client, cut.Token)));
            }
            catch (Exception problem) when (problem is OperationCanceledException or SocketException)
            {
                // Either the client disconnected, or the server is stopping and the loop condition ends the loop.
            }
        }

        while (connections.TryDequeue(out var connection))
        {
            await CutAsync(connection);
        }
    }

    private static async Task CutAsync((CancellationTokenSource Cut, Task Answered) connection)
    {
        await connection.Cut.CancelAsync();
        await connection.Answered;
        connection.Cut.Dispose();
    }

    private async Task ServeAsync(Socket client, CancellationToken cancellationToken)
    {
        using (client)
        {
            try
            {
                await AnswerAsync(client, cancellationToken);
            }
            catch (Exception problem) when (problem is OperationCanceledException or SocketException)
            {
                // The client disconnected or timed out.
            }
        }
    }

    private async Task AnswerAsync(Socket client, CancellationToken cancellationToken)
    {
        var buffer = new byte[LongestRequest];
        var held = 0;
        while (buffer.AsSpan(0, held).IndexOf("\r\n\r\n"u8) < 0)
        {
            var read = held < buffer.Length ? await client.ReceiveAsync(buffer.AsMemory(held), cancellationToken) : 0;
            if (read == 0)
            {
                return;
            }

            held += read;
        }

        var line = Encoding.ASCII.GetString(buffer, 0, buffer.AsSpan(0, held).IndexOf((byte)'\r')).Split(' ');
        var (status, body) = line switch
        {
            ["GET" or "HEAD", var target, _] when target.Split('?')[0] == "/metrics" => ("200 OK", _metrics()),
            ["GET" or "HEAD", _, _] => ("404 Not Found", "there is only /metrics\n"),
            _ => ("405 Method Not Allowed", "only GET is answered\n"),
        };
        var content = Encoding.UTF8.GetBytes(body);
        var head = Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {status}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: "
                + $"{content.Length}\r\nConnection: close\r\n\r\n"
        );
        byte[] answer = line[0] == "HEAD" ? head : [.. head, .. content];
        for (var sent = 0; sent < answer.Length; )
        {
            sent += await client.SendAsync(answer.AsMemory(sent), cancellationToken);
        }
    }
}
