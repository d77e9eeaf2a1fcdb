using Slipway.Core.Proxies;

namespace Slipway.Talos.Connections;

/// <summary>Creates connections with shared settings.</summary>
/// <example>
/// Connects to the first endpoint of a talosconfig:
/// <code>
/// var config = TalosconfigFile.Load("talosconfig");
/// var context = config.Find(config.Context!)!;
/// var (host, port) = TalosEndpoint.Parse(context.Endpoints[0])!;
/// var credentials = TalosCredentials.Cluster(context.Ca!, TlsIdentity.FromPem(context.Client!, "talosconfig"), TimeProvider.System);
/// using var connection = new TalosChannelFactory().Connect(new TalosTarget { Name = host, Host = host, Port = port }, credentials);
/// </code>
/// </example>
public sealed class TalosChannelFactory
{
    /// <summary>The timeout for the TCP connection and the TLS handshake together.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Returns a call's deadline, given its full gRPC method name.</summary>
    public Func<string, TimeSpan> Deadlines { get; init; } = RpcDeadlines.ForMethod;

    public ProxySettings Proxy { get; init; } = ProxySettings.None;

    /// <param name="requestTimeout">
    /// Replaces the 10-second timeout of quick calls. The connect timeout is half of it. Null keeps the defaults.
    /// </param>
    public static TalosChannelFactory Create(TimeSpan? requestTimeout) => Create(requestTimeout, ProxySettings.None);

    /// <inheritdoc cref="Create(TimeSpan?)"/>
    public static TalosChannelFactory Create(TimeSpan? requestTimeout, ProxySettings proxy) =>
        requestTimeout is { } time
            ? new()
            {
                ConnectTimeout = time / 2,
                Deadlines = method => RpcDeadlines.ForMethod(method, time),
                Proxy = proxy,
            }
            : new() { Proxy = proxy };

    /// <summary>Connects on the first call. The caller must dispose the connection.</summary>
    public TalosConnection Connect(TalosTarget target, TalosCredentials credentials) =>
        new(target, credentials, ConnectTimeout, Deadlines, Proxy);
}
