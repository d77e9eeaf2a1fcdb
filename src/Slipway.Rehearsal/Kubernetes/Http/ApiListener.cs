using System.Collections.Concurrent;
using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Slipway.Core.Ports;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>A Kestrel server with TLS. It can simulate an outage by closing connections before the TLS handshake.</summary>
internal sealed class ApiListener : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, ConnectionContext> _connections = new();
    private readonly ClientCertificates _clients;
    private readonly WebApplication _app;
    private volatile bool _available = true;

    private ApiListener(
        IPEndPoint listen,
        X509Certificate2 certificate,
        X509Certificate2 clientCa,
        RequestDelegate handler,
        ApiSockets? sockets
    )
    {
        _clients = new ClientCertificates(clientCa);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .WebHost.UseKestrelCore()
            .UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                // Exec commands are passed in the URL. The real server accepts 1 MB there, but Kestrel only 8 KB by default.
                kestrel.Limits.MaxRequestLineSize = 64 * 1024;
                kestrel.Limits.MaxRequestBodySize = 8 * 1024 * 1024;
                kestrel.Limits.MinRequestBodyDataRate = null;
                kestrel.Limits.Http2.MaxStreamsPerConnection = 1000;
                kestrel.Listen(listen, endpoint =>
                {
                    endpoint.Protocols = HttpProtocols.Http1AndHttp2;
                    endpoint.Use(Track);
                    endpoint.UseHttps(Tls(certificate));
                });
            });
        if (sockets is not null)
        {
            // Kestrel prefers the transport that was added last.
            builder.Services.AddSingleton<IConnectionListenerFactory>(sockets);
        }

        _app = builder.Build();
        _app.Use(
            async (http, next) =>
            {
                http.User = _clients.UserOf(http);
                http.Response.Headers[SimulationWatch.Header] = "true";
                await next(http);
            }
        );
        _app.UseWebSockets();
        _app.Run(handler);
    }

    public IPEndPoint EndPoint { get; private set; } = new(IPAddress.None, 0);

    public bool Available
    {
        get => _available;
        set
        {
            _available = value;
            foreach (var connection in value ? [] : _connections.Values)
            {
                connection.Abort();
            }
        }
    }

    public static Task<ApiListener> StartAsync(
        IPEndPoint listen,
        X509Certificate2 certificate,
        X509Certificate2 clientCa,
        RequestDelegate handler,
        CancellationToken cancellationToken
    ) => StartAsync(listen, certificate, clientCa, handler, null, cancellationToken);

    /// <param name="sockets">Supplies the connections; null to listen on a dedicated socket.</param>
    public static async Task<ApiListener> StartAsync(
        IPEndPoint listen,
        X509Certificate2 certificate,
        X509Certificate2 clientCa,
        RequestDelegate handler,
        ApiSockets? sockets,
        CancellationToken cancellationToken
    )
    {
        var listener = new ApiListener(listen, certificate, clientCa, handler, sockets);
        await listener._app.StartAsync(cancellationToken);
        var address = listener._app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
        listener.EndPoint = new IPEndPoint(listen.Address, new Uri(address).Port);
        return listener;
    }

    public async ValueTask DisposeAsync()
    {
        // Abort connections instead of waiting, because watches keep them open for minutes.
        Available = false;
        using var now = new CancellationTokenSource();
        await now.CancelAsync();
        await _app.StopAsync(now.Token);
        await _app.DisposeAsync();
    }

    private static HttpsConnectionAdapterOptions Tls(X509Certificate2 certificate) =>
        new()
        {
            ServerCertificate = certificate,
            SslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            // As in a real API server, an invalid client certificate gets a 401 response instead of failing the handshake.
            ClientCertificateMode = ClientCertificateMode.AllowCertificate,
            ClientCertificateValidation = (_, _, _) => true,
        };

    private ConnectionDelegate Track(ConnectionDelegate next) =>
        async connection =>
        {
            if (!_available)
            {
                connection.Abort();
                return;
            }

            _connections[connection.ConnectionId] = connection;
            try
            {
                await next(connection);
            }
            finally
            {
                _connections.TryRemove(connection.ConnectionId, out _);
            }
        };
}
