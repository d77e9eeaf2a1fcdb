using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Slipway.Integration.Tests.Talos.Connections;

/// <summary>A proxy on loopback that speaks HTTP CONNECT and SOCKS5. It connects to loopback addresses only.</summary>
internal sealed class LoopbackProxy : IAsyncDisposable
{
    /// <summary>What <see cref="Route"/> returns for a host whose packets are dropped.</summary>
    public const string Silent = "silent";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<Task> _clients = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public LoopbackProxy()
    {
        _listener.Start();
        _serving = AcceptAsync();
    }

    /// <summary><c>user:password</c>; null when none is needed.</summary>
    public string? Login { get; init; }

    /// <summary>Returns the address to connect to for a host, <see cref="Silent"/>, or null to refuse.</summary>
    public Func<string, string?> Route { get; set; } = host => host;

    /// <summary>True to answer for a closed port as microsocks and tinyproxy do. Otherwise it disconnects, as 'ssh -D' does.</summary>
    public bool ReportsRefusal { get; init; }

    /// <summary>How long each connection takes to be made.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary><c>host:port</c> of each request.</summary>
    public ConcurrentQueue<string> Asked { get; } = [];

    public string Url(string scheme = "http", string? login = null) =>
        $"{scheme}://{((login ?? Login) is { Length: > 0 } given ? Escape(given) + "@" : "")}{_listener.LocalEndpoint}";

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        await Task.WhenAll(_clients);
        _listener.Dispose();
        _stop.Dispose();
    }

    private static string Escape(string login) => string.Join(':', login.Split(':', 2).Select(Uri.EscapeDataString));

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync(_stop.Token);
                _clients.Add(ServeAsync(client));
            }
        }
        catch (OperationCanceledException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var owned = client;
        client.NoDelay = true;
        var stream = client.GetStream();
        try
        {
            var isSocks = (await ReadAsync(stream, 1))[0] == 5;
            if (await (isSocks ? ReadSocksAsync(stream) : ReadHttpAsync(stream)) is not var (host, port))
            {
                return;
            }

            Asked.Enqueue($"{host}:{port}");
            var address = Route(host);
            await Task.Delay(address == Silent ? Timeout.InfiniteTimeSpan : Delay, _stop.Token);
            if (!IPAddress.TryParse(address, out var ip) || !IPAddress.IsLoopback(ip))
            {
                await WriteAsync(stream, isSocks ? [5, 2, 0, 1, 0, 0, 0, 0, 0, 0] : [.. "HTTP/1.1 403 Forbidden\r\n\r\n"u8]);
                return;
            }

            using var target = new TcpClient { NoDelay = true };
            try
            {
                await target.ConnectAsync(ip, port, _stop.Token);
            }
            catch (SocketException error) when (ReportsRefusal && error.SocketErrorCode == SocketError.ConnectionRefused)
            {
                await WriteAsync(stream, isSocks ? [5, 5, 0, 1, 0, 0, 0, 0, 0, 0] : [.. "HTTP/1.1 500 Unable to connect\r\n\r\n"u8]);
                return;
            }

            await WriteAsync(stream, isSocks ? [5, 0, 0, 1, 0, 0, 0, 0, 0, 0] : [.. "HTTP/1.1 200 OK\r\nVia: test\r\n\r\n"u8]);
            await Task.WhenAny(stream.CopyToAsync(target.GetStream(), _stop.Token), target.GetStream().CopyToAsync(stream, _stop.Token));
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException or InvalidOperationException)
        {
            // Either side has gone.
        }
    }

    private async Task<(string, int)?> ReadHttpAsync(Stream stream)
    {
        var header = "";
        while (!header.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            header += (char)(await ReadAsync(stream, 1))[0];
        }

        var wanted = $"Proxy-Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(Login ?? ""))}\r\n";
        if (Login is not null && !header.Contains(wanted, StringComparison.Ordinal))
        {
            await WriteAsync(stream, [.. "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n"u8]);
            return null;
        }

        var target = header.Split(' ')[1];
        return (target[..target.LastIndexOf(':')].Trim('[', ']'), int.Parse(target.Split(':')[^1], CultureInfo.InvariantCulture));
    }

    private async Task<(string, int)?> ReadSocksAsync(Stream stream)
    {
        var method = (byte)(Login is null ? 0 : 2);
        await WriteAsync(stream, [5, (await ReadCountedAsync()).Contains(method) ? method : byte.MaxValue]);
        if (Login is not null)
        {
            await ReadAsync(stream, 1);
            var (user, password) = (await ReadCountedAsync(), await ReadCountedAsync());
            var isRight = $"{Encoding.UTF8.GetString(user)}:{Encoding.UTF8.GetString(password)}" == Login;
            await WriteAsync(stream, [1, (byte)(isRight ? 0 : 1)]);
            if (!isRight)
            {
                return null;
            }
        }

        var kind = (await ReadAsync(stream, 4))[3];
        var host =
            kind == 3 ? Encoding.UTF8.GetString(await ReadCountedAsync()) : $"{new IPAddress(await ReadAsync(stream, kind == 1 ? 4 : 16))}";
        var port = await ReadAsync(stream, 2);
        return (host, (port[0] << 8) | port[1]);

        async Task<byte[]> ReadCountedAsync() => await ReadAsync(stream, (await ReadAsync(stream, 1))[0]);
    }

    private ValueTask WriteAsync(Stream stream, byte[] bytes) => stream.WriteAsync(bytes, _stop.Token);

    private async Task<byte[]> ReadAsync(Stream stream, int length)
    {
        var bytes = new byte[length];
        await stream.ReadExactlyAsync(bytes, _stop.Token);
        return bytes;
    }
}
