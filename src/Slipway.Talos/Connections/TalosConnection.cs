using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.MachineConfig.Versions;

namespace Slipway.Talos.Connections;

/// <summary>
/// A gRPC channel to one node. It connects on the first call and again after each loss, so it outlives reboots. Calls made
/// through it fail with a <see cref="Core.Failures.SlipwayException"/> that names node, address, call and reason.
/// </summary>
public sealed class TalosConnection : IDisposable
{
    /// <summary>The message size limit in both directions (Talos: pkg/machinery/constants, GRPCMaxMessageSize).</summary>
    private const int MaxMessage = 32 * 1024 * 1024;

    private readonly GrpcChannel _channel;
    private readonly TlsDialer _dialer;
    private readonly Func<string, TimeSpan> _deadlines;

    /// <param name="deadlines">Deadlines by full gRPC name; null uses <see cref="RpcDeadlines"/>.</param>
    public TalosConnection(
        TalosTarget target,
        TalosCredentials credentials,
        TimeSpan connectTimeout,
        Func<string, TimeSpan>? deadlines = null
    )
        : this(target, credentials, connectTimeout, deadlines ?? RpcDeadlines.ForMethod, ProxySettings.None) { }

    internal TalosConnection(
        TalosTarget target,
        TalosCredentials credentials,
        TimeSpan connectTimeout,
        Func<string, TimeSpan> deadlines,
        ProxySettings proxy
    )
    {
        Target = target;
        IsMaintenance = credentials.IsMaintenance;
        _deadlines = deadlines;
        _dialer = new TlsDialer(target, credentials, proxy);
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, cancellationToken) => _dialer.DialAsync(connectTimeout, cancellationToken),
            PooledConnectionIdleTimeout = TimeSpan.FromMinutes(5),
            // TlsDialer handles the proxy itself.
            UseProxy = false,
        };
        // The scheme is http because TlsDialer adds TLS below HTTP. .NET's own handler cannot use Ed25519 keys.
        _channel = GrpcChannel.ForAddress(
            new UriBuilder("http", target.Host.Trim('[', ']'), target.Port).Uri,
            new GrpcChannelOptions
            {
                HttpHandler = SimulationWatch.Wrap(handler),
                DisposeHttpClient = true,
                MaxReceiveMessageSize = MaxMessage,
                MaxSendMessageSize = MaxMessage,
            }
        );
        Invoker = CreateInvoker();
    }

    private TalosConnection(TalosConnection endpoint, TalosTarget target)
    {
        Target = target;
        _channel = endpoint._channel;
        _dialer = endpoint._dialer;
        _deadlines = endpoint._deadlines;
        Invoker = CreateInvoker();
    }

    public TalosTarget Target { get; }

    /// <summary>The Talos version that the node reported when it was last observed; null if it is unknown.</summary>
    internal ReleaseVersion? Talos { get; set; }

    /// <summary>True for connections without a client certificate, to nodes in maintenance mode.</summary>
    public bool IsMaintenance { get; }

    /// <summary>Fingerprint of the node's last certificate, trusted or not; null before the first connection.</summary>
    public string? Fingerprint => _dialer.Fingerprint;

    /// <summary>The call invoker for the generated gRPC clients.</summary>
    public CallInvoker Invoker { get; internal set; }

    /// <summary>False before the first call, and when the peer or the network has ended the connection.</summary>
    internal bool IsOpen => _dialer.IsOpen;

    /// <summary>Returns the same channel with its calls forwarded to another node. Disposing either closes both.</summary>
    internal TalosConnection ForwardTo(TalosTarget node) => new(this, Target with { Name = node.Name, Node = node.Host });

    public void Dispose() => _channel.Dispose();

    private CallInvoker CreateInvoker() =>
        _channel.Intercept(new NodeInterceptor(Target, IsMaintenance, _deadlines, () => _dialer.LateFailure));
}
