using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Slipway.Talos.Connections;

/// <summary>An address of the Talos API that forwards calls to other nodes: a control plane, or a load balancer or tunnel to one.</summary>
/// <param name="Host">IP address without brackets, or DNS name.</param>
public sealed record TalosEndpoint(string Host, int Port = TalosTarget.DefaultPort)
{
    /// <summary>
    /// Reads <c>host</c>, <c>host:port</c>, <c>fd00::1</c>, <c>[fd00::1]:port</c> or a URL. As in talosctl, <c>https://</c> without a port
    /// means 443 (Talos: pkg/machinery/client/connection.go).
    /// </summary>
    /// <returns>Null for any other text.</returns>
    public static TalosEndpoint? Parse(string text)
    {
        var (scheme, rest) = text.Split("://", 2) is [var before, var after] ? (before, after.Split('/')[0]) : ("", text);
        var (host, port) = rest switch
        {
            ['[', .. var inner, ']'] => (inner, null),
            ['[', .. var inner] when inner.Split("]:") is [var address, var number] => (address, number),
            _ when rest.Split(':') is [var name, var number] => (name, number),
            _ => (rest, (string?)null),
        };
        var usual = scheme.Equals("https", StringComparison.OrdinalIgnoreCase) ? 443 : TalosTarget.DefaultPort;
        var found =
            port is null ? usual
            : ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var given) ? given
            : 0;
        var isHost = IsAddress(host) || Uri.CheckHostName(host) == UriHostNameType.Dns;
        // Reject unknown schemes, because a mistyped https would silently select another port.
        var isScheme = scheme.ToUpperInvariant() is "" or "HTTPS" or "HTTP" or "GRPC" or "GRPCS" or "TCP";
        return isScheme && isHost && found > 0 ? new TalosEndpoint(Canonical(host), found) : null;
    }

    /// <summary>Formats the endpoint, omitting the default port.</summary>
    public override string ToString() =>
        Port == TalosTarget.DefaultPort ? Host
        : Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}"
        : $"{Host}:{Port}";

    /// <summary>Returns the canonical form of an address or DNS name, for comparisons.</summary>
    public static string Canonical(string host) => IsAddress(host) ? IPAddress.Parse(host).ToString() : host.ToLowerInvariant();

    // Check the round trip, because .NET also accepts 1.2.3 as an IPv4 address.
    private static bool IsAddress(string host) =>
        IPAddress.TryParse(host, out var address)
        && (address.AddressFamily == AddressFamily.InterNetworkV6 ? !host.StartsWith('[') : address.ToString() == host);
}

/// <summary>The endpoints through which a fleet reaches nodes that it cannot connect to directly.</summary>
public sealed record TalosEndpoints(IReadOnlyList<TalosEndpoint> Addresses)
{
    public static TalosEndpoints None { get; } = new([]);

    /// <summary>
    /// True to act as talosctl: endpoints are tried first, and their certificate is trusted. Otherwise the node's own address is tried
    /// first, and an endpoint must prove that it is a control plane, which needs the role os:admin.
    /// </summary>
    public bool AsTalosctl { get; init; }
}
