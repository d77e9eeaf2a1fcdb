using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Slipway.Core.Ports;

namespace Slipway.Talos.Connections;

/// <summary>
/// A gRPC channel to one node. It connects on the first call and again after each loss, so it outlives reboots. Calls made
/// through it fail with a <see cref="Core.Failures.SlipwayException"/> that names node, address, call and reason.
/// </summary>
public sealed class TalosConnection : IDisposable
{
    /// <summary>Both directions (Talos: pkg/machinery/constants, GRPCMaxMessageSize).</summary>
    private const int MaxMessage = 32 * 1024 * 1024;

    private readonly GrpcChannel _channel;
    private readonly TlsDialer _dialer;

    /// <param name="deadlines">Deadlines by full gRPC name; null uses <see cref="RpcDeadlines"/>.</param>
    public TalosConnection(
        TalosTarget target,
        TalosCredentials credentials,
        TimeSpan connectTimeout,
        Func<string, TimeSpan>? deadlines = null
    )
    {
        (Target, IsMaintenance) = (target, credentials.IsMaintenance);
        _dialer = new TlsDialer(target, credentials);
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, cancellationToken) => _dialer.DialAsync(connectTimeout, cancellationToken),
            PooledConnectionIdleTimeout = TimeSpan.FromMinutes(5),
            UseProxy = false,
        };
        // http, because TlsDialer does TLS below HTTP; .NET's own handler cannot use Ed25519 keys.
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
        Invoker = _channel.Intercept(
            new NodeInterceptor(target, credentials.IsMaintenance, deadlines ?? RpcDeadlines.ForMethod, () => _dialer.LateFailure)
        );
    }

    public TalosTarget Target { get; }

    /// <summary>True for connections without a client certificate, to nodes in maintenance mode.</summary>
    public bool IsMaintenance { get; }

    /// <summary>Fingerprint of the node's last certificate, trusted or not; null before the first connection.</summary>
    public string? Fingerprint => _dialer.Fingerprint;

    /// <summary>For the generated clients.</summary>
    public CallInvoker Invoker { get; internal set; }

    public void Dispose() => _channel.Dispose();
}
