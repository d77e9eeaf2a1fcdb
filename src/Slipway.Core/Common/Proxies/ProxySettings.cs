using System.ComponentModel;
using System.Globalization;
using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Proxies;

/// <summary>
/// The proxy for connections to nodes and to Kubernetes, and the hosts that bypass it. The rules are those of Go programs such as talosctl,
/// kubectl and helm (golang.org/x/net/http/httpproxy).
/// </summary>
public sealed class ProxySettings
{
    private const string UrlVariable = "HTTPS_PROXY";
    private const string ExceptionsVariable = "NO_PROXY";

    private readonly string? _url;
    private readonly string _source;

    /// <summary>The hosts that bypass the proxy; null if none does, not even loopback.</summary>
    private readonly string[]? _exceptions;

    private ProxySettings(string? url, string source, string[]? exceptions)
    {
        _url = url;
        _source = source;
        _exceptions = exceptions;
    }

    public static ProxySettings None { get; } = new(null, "", null);

    /// <summary>The <c>user:password@</c> of the URL, to remove it from the output of other programs; empty without one.</summary>
    public Sensitive Login => new(_url?.Split("://", 2)[^1] is { } rest && rest.LastIndexOf('@') is > 0 and var at ? rest[..(at + 1)] : "");

    /// <summary>Reads <c>HTTPS_PROXY</c> and <c>NO_PROXY</c>, or else their names in lower case.</summary>
    public static ProxySettings FromEnvironment(Func<string, string?> variable)
    {
        var exceptions = (Read(ExceptionsVariable) ?? "").Split(
            ',',
            StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
        );
        return new ProxySettings(Read(UrlVariable), UrlVariable, exceptions);

        string? Read(string name) => new[] { name, name.ToLowerInvariant() }.Select(variable).FirstOrDefault(text => text?.Length > 0);
    }

    /// <summary>Creates settings that use one proxy for all hosts, like the <c>proxy-url</c> of a talosconfig.</summary>
    /// <param name="url"><c>direct</c> for no proxy.</param>
    public static ProxySettings FromUrl(string url) => url == "direct" ? None : new ProxySettings(url, "proxy-url", null);

    /// <summary>
    /// Returns the proxy for a host; null for a direct connection. An invalid URL is reported only here, so that offline commands still
    /// work.
    /// </summary>
    /// <exception cref="ProxyException">The URL is wrong.</exception>
    internal ProxyServer? Find(string host, int port)
    {
        if (_url is null || (_exceptions is not null && (IsLoopback(host) || _exceptions.Any(entry => Matches(entry, host, port)))))
        {
            return null;
        }

        // The URL may hold a password, so no message repeats it.
        if (
            !Uri.TryCreate(_url.Contains("://", StringComparison.Ordinal) ? _url : $"http://{_url}", UriKind.Absolute, out var uri)
            || uri is not { Scheme: "http" or "https" or "socks5" or "socks5h", Host.Length: > 0, PathAndQuery: "/", Fragment: "" }
        )
        {
            throw new ProxyException(
                ProxyFailure.Settings,
                $"{_source} is not the URL of a proxy: expected http://, https:// or socks5:// and HOST:PORT, "
                    + "after USER:PASSWORD@ if it needs a login; write / # ? @ in a password as %2F %23 %3F %40"
            );
        }

        var login = uri.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToArray();
        return new ProxyServer(uri.Scheme, uri.IdnHost, uri.Port < 0 ? 1080 : uri.Port, _source)
        {
            User = login[0],
            Password = new Sensitive(login.ElementAtOrDefault(1) ?? ""),
        };
    }

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IpText.TryParse(host, out var ip) && IPAddress.IsLoopback(ip));

    private static bool Matches(string entry, string host, int port)
    {
        _ = IpText.TryParse(host, out var address);
        if (entry == "*" || (IPNetwork.TryParse(entry, out var network) && address is not null && network.Contains(address)))
        {
            return true;
        }

        var suffix = string.Create(CultureInfo.InvariantCulture, $":{port}");
        var hasPort = entry.EndsWith(suffix, StringComparison.Ordinal) && !IpText.TryParse(entry, out _);
        var name = (hasPort ? entry[..^suffix.Length] : entry).Trim('[', ']');
        if (address is not null)
        {
            return IpText.TryParse(name, out var other) && other.Equals(address);
        }

        // example.org matches itself and its subdomains; .example.org and *.example.org match only the subdomains.
        return host.Equals(name, StringComparison.OrdinalIgnoreCase)
            || host.EndsWith($".{name.TrimStart('*').TrimStart('.')}", StringComparison.OrdinalIgnoreCase);
    }
}

/// <param name="Host">The proxy's host. An IPv6 address has no brackets.</param>
/// <param name="Source">The setting that configured the proxy, for messages.</param>
internal sealed record ProxyServer(string Scheme, string Host, int Port, string Source)
{
    /// <summary>The user name for the proxy; empty if the URL has none.</summary>
    public required string User { get; init; }

    public required Sensitive Password { get; init; }

    public static string JoinHostPort(string host, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}");

    public override string ToString() => $"the proxy {Scheme}://{JoinHostPort(Host, Port)} ({Source})";
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ProxyFailure
{
    /// <summary>The URL or the login is wrong: waiting does not help.</summary>
    Settings,

    /// <summary>The proxy itself does not respond, or responds in the wrong protocol.</summary>
    Proxy,

    /// <summary>The proxy cannot or may not connect to the target.</summary>
    Target,
}

/// <summary>A connection through a proxy failed. The message names the proxy without its login.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProxyException(ProxyFailure failure, string message) : IOException(message)
{
    public ProxyFailure Failure { get; } = failure;

    /// <summary>True if the proxy reports that the target refused its connection.</summary>
    internal bool IsRefusedByTarget { get; init; }
}
