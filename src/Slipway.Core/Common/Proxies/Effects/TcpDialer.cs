using System.ComponentModel;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Proxies.Effects;

/// <summary>
/// Opens TCP connections, directly or through a proxy. TLS runs on top of them, so a proxy can neither read nor change the traffic.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TcpDialer
{
    private const byte SocksVersion = 5;
    private const byte SocksConnectionRefused = 5;

    private const int LongestHeader = 16 * 1024;

    /// <param name="host">IP address or DNS name. A proxy resolves the name itself.</param>
    /// <exception cref="SocketException">The direct connection failed.</exception>
    /// <exception cref="ProxyException">The connection through the proxy failed.</exception>
    public static async Task<Stream> ConnectAsync(string host, int port, ProxySettings settings, CancellationToken cancellationToken)
    {
        host = host.Trim('[', ']');
        if (settings.Find(host, port) is not { } proxy)
        {
            return await OpenAsync(host, port, cancellationToken);
        }

        Stream? stream = null;
        try
        {
            stream = await OpenAsync(proxy.Host, proxy.Port, cancellationToken);
            if (proxy.Scheme == "https")
            {
                var tls = new SslStream(stream);
                stream = tls;
                await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = proxy.Host }, cancellationToken);
            }

            await (
                proxy.Scheme is "http" or "https"
                    ? ConnectHttpAsync(stream, proxy, host, port, cancellationToken)
                    : ConnectSocksAsync(stream, proxy, host, port, cancellationToken)
            );
            var tunnel = stream;
            stream = null;
            return tunnel;
        }
        catch (Exception error) when (error is SocketException or AuthenticationException or (IOException and not ProxyException))
        {
            throw new ProxyException(ProxyFailure.Proxy, $"{proxy} does not work: {error.Message}");
        }
        finally
        {
            await (stream?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    /// <summary>Returns words such as " through the proxy …" for a message about a timeout; empty for a direct connection.</summary>
    public static string DescribeRoute(string host, int port, ProxySettings settings) =>
        settings.Find(host.Trim('[', ']'), port) is { } proxy ? $" through {proxy}" : "";

    private static async Task<NetworkStream> OpenAsync(string host, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Use TCP keepalive: Talos closes connections with frequent HTTP/2 pings (GOAWAY too_many_pings).
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
            // Skip DNS for IP addresses, because rebooting nodes are contacted very often.
            EndPoint target = IPAddress.TryParse(host, out var address) ? new IPEndPoint(address, port) : new DnsEndPoint(host, port);
            await socket.ConnectAsync(target, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData)
        {
            socket.Dispose();
            // The system's message, such as "Resource temporarily unavailable", does not mention the host name.
            throw new SocketException((int)error.SocketErrorCode, $"DNS gives no address for the name {host}");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Opens a tunnel with HTTP CONNECT (RFC 9110, section 9.3.6) and Basic authentication (RFC 7617).</summary>
    private static async Task ConnectHttpAsync(Stream stream, ProxyServer proxy, string host, int port, CancellationToken cancellationToken)
    {
        var target = ProxyServer.JoinHostPort(host, port);
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{proxy.User}:{proxy.Password.Reveal()}"));
        var authorization = proxy.User.Length > 0 ? $"Proxy-Authorization: Basic {login}\r\n" : "";
        var request = $"CONNECT {target} HTTP/1.1\r\nHost: {target}\r\nUser-Agent: slipway\r\n{authorization}\r\n";
        await stream.WriteAsync(Encoding.UTF8.GetBytes(request), cancellationToken);

        // Read byte by byte, because any data after the header belongs to the tunnel.
        var header = new List<byte>();
        while (header is not ([.., (byte)'\n', (byte)'\r', (byte)'\n'] or [.., (byte)'\n', (byte)'\n']))
        {
            header.AddRange(await ReadAsync(stream, 1, cancellationToken));
            if (header.Count > LongestHeader || header[0] != 'H')
            {
                throw new IOException("its response is not HTTP");
            }
        }

        var status = Encoding.ASCII.GetString([.. header]).Split('\n')[0].Trim().Split(' ', 2)[^1];
        // tinyproxy answers a wrong password with 401.
        if (status.Split(' ')[0] is "407" or "401")
        {
            throw LoginRefused(proxy);
        }

        if (!status.StartsWith('2'))
        {
            // HTTP has no status code for a refused connection. Only the reason phrase can show it, and most proxies send a generic one.
            var reason = Excerpt.Clean(status, 80);
            throw NotConnected(proxy, reason, isRefusedByTarget: reason.Contains("refused", StringComparison.OrdinalIgnoreCase));
        }
    }

    /// <summary>Opens a tunnel with SOCKS5 (RFC 1928) and password authentication (RFC 1929).</summary>
    private static async Task ConnectSocksAsync(
        Stream stream,
        ProxyServer proxy,
        string host,
        int port,
        CancellationToken cancellationToken
    )
    {
        const byte Connect = 1,
            Ipv4 = 1,
            Name = 3,
            Ipv6 = 4;
        await LogInToSocksAsync(stream, proxy, cancellationToken);

        byte[] target = IPAddress.TryParse(host, out var address)
            ? [address.AddressFamily == AddressFamily.InterNetwork ? Ipv4 : Ipv6, .. address.GetAddressBytes()]
            : [Name, .. PrefixLength(Encoding.UTF8.GetBytes(host), proxy)];
        byte[] reply;
        try
        {
            reply = await ExchangeAsync(stream, [SocksVersion, Connect, 0, .. target, (byte)(port >> 8), (byte)port], 4, cancellationToken);
        }
        catch (IOException)
        {
            // 'ssh -D' sends no reply when it cannot connect.
            throw NotConnected(proxy, "it closed the connection", isRefusedByTarget: false);
        }

        if (reply[1] != 0)
        {
            string[] reasons = ["general failure", "not allowed", "network unreachable", "host unreachable", "connection refused"];
            var reason = reasons.ElementAtOrDefault(reply[1] - 1) ?? $"SOCKS5 error {reply[1]}";
            throw NotConnected(proxy, reason, isRefusedByTarget: reply[1] == SocksConnectionRefused);
        }

        // Skip the proxy's bound address and port, which precede the tunnel's data.
        var length = reply[3] switch
        {
            Ipv4 => 4,
            Ipv6 => 16,
            _ => (await ReadAsync(stream, 1, cancellationToken))[0],
        };
        await ReadAsync(stream, length + 2, cancellationToken);
    }

    /// <summary>Agrees on an authentication method, and sends the user and password if the proxy asks for them.</summary>
    private static async Task LogInToSocksAsync(Stream stream, ProxyServer proxy, CancellationToken cancellationToken)
    {
        const byte NoLogin = 0,
            WithLogin = 2,
            LoginVersion = 1;
        byte[] methods = proxy.User.Length > 0 ? [NoLogin, WithLogin] : [NoLogin];
        var chosen = await ExchangeAsync(stream, [SocksVersion, .. PrefixLength(methods, proxy)], 2, cancellationToken);
        if (chosen[0] != SocksVersion)
        {
            throw new IOException("its response is not SOCKS5");
        }

        var user = PrefixLength(Encoding.UTF8.GetBytes(proxy.User), proxy);
        var password = PrefixLength(Encoding.UTF8.GetBytes(proxy.Password.Reveal()), proxy);
        var method = chosen[1];
        if (!methods.Contains(method))
        {
            throw LoginRefused(proxy);
        }

        if (method == WithLogin)
        {
            var status = await ExchangeAsync(stream, [LoginVersion, .. user, .. password], 2, cancellationToken);
            if (status[1] != 0)
            {
                throw LoginRefused(proxy);
            }
        }
    }

    private static byte[] PrefixLength(byte[] bytes, ProxyServer proxy) =>
        bytes.Length <= byte.MaxValue
            ? [(byte)bytes.Length, .. bytes]
            : throw new ProxyException(ProxyFailure.Settings, $"{proxy} accepts names and passwords of at most 255 bytes");

    private static async Task<byte[]> ExchangeAsync(Stream stream, byte[] request, int answerLength, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(request, cancellationToken);
        return await ReadAsync(stream, answerLength, cancellationToken);
    }

    private static async Task<byte[]> ReadAsync(Stream stream, int length, CancellationToken cancellationToken)
    {
        var bytes = new byte[length];
        return await stream.ReadAtLeastAsync(bytes, length, throwOnEndOfStream: false, cancellationToken) == length
            ? bytes
            : throw new IOException("it closed the connection");
    }

    private static ProxyException LoginRefused(ProxyServer proxy) =>
        new(
            ProxyFailure.Settings,
            proxy.User.Length > 0 ? $"{proxy} rejects the user or password" : $"{proxy} needs a login: add USER:PASSWORD@ to its URL"
        );

    private static ProxyException NotConnected(ProxyServer proxy, string reason, bool isRefusedByTarget) =>
        new(ProxyFailure.Target, $"{proxy} did not connect: {reason}") { IsRefusedByTarget = isRefusedByTarget };
}
