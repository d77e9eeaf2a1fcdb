using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Slipway.Core.Ports;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Services;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// One Kestrel server for all nodes, with a listener per node and shared services and threads. A running Kestrel cannot add listeners, so
/// each address that a machine acquires later gets an additional server.
/// </summary>
internal sealed class TalosHost : IAsyncDisposable
{
    /// <summary>The maximum gRPC message size in both directions, as in Talos.</summary>
    private const int MaxMessage = 32 * 1024 * 1024;

    private readonly List<(RehearsedNode Node, NodeTls Tls)> _machines;
    private readonly CallFaultsState _faults;
    private readonly IRehearsalSite? _site;
    private readonly HashSet<IPAddress> _addresses;
    private readonly List<Task<WebApplication?>> _apps = [];
    private readonly Lock _gate = new();
    private bool _isStopped;

    private TalosHost(IEnumerable<(RehearsedNode Node, NodeCertificates Certificates)> nodes, FaultsState faults, IRehearsalSite? site)
    {
        _machines = [.. nodes.Select(pair => (pair.Node, new NodeTls(pair.Node, pair.Certificates)))];
        _addresses = [.. _machines.SelectMany(pair => new[] { pair.Node.Info.Address, pair.Node.Info.Static }).OfType<IPAddress>()];
        _faults = new CallFaultsState(faults);
        _site = site;
        foreach (var (node, tls) in _machines)
        {
            node.ApiChanged += _ => tls.EndAll();
            node.Moved += Follow;
        }
    }

    public static async Task<TalosHost> StartAsync(
        IReadOnlyList<(RehearsedNode Node, NodeCertificates Certificates)> nodes,
        FaultsState faults,
        IRehearsalSite? site,
        CancellationToken cancellationToken
    )
    {
        var host = new TalosHost(nodes, faults, site);
        host._apps.Add(Task.FromResult<WebApplication?>(await host.ListenAsync([.. host._addresses], cancellationToken)));
        return host;
    }

    /// <summary>Starts listening on a machine's new address, and pauses virtual time until the listener is ready.</summary>
    private void Follow(RehearsedNode node)
    {
        var address = node.Info.Address;
        lock (_gate)
        {
            if (!_isStopped && _addresses.Add(address))
            {
                var busy = node.Simulation.Clock.Busy();
                _apps.Add(Task.Run(() => TryListenAsync(busy)));
            }
        }

        async Task<WebApplication?> TryListenAsync(IDisposable busy)
        {
            try
            {
                return await ListenAsync([address], CancellationToken.None);
            }
            catch (IOException error)
            {
                node.Simulation.Ledger.Write(node.Info.Name, LedgerKind.Fault, $"does not answer at {address}: {error.Message}");
                return null;
            }
            finally
            {
                busy.Dispose();
            }
        }
    }

    /// <summary>Hands a connection to the machine that has the address now.</summary>
    private Task HandleAsync(IPAddress address, ConnectionContext connection, ConnectionDelegate next)
    {
        if (_machines.Find(pair => pair.Node.Api != NodeApiMode.Away && pair.Node.Info.Address.Equals(address)).Tls is { } tls)
        {
            return tls.HandleAsync(connection, next);
        }

        connection.Abort();
        return Task.CompletedTask;
    }

    private async Task<WebApplication> ListenAsync(IReadOnlyList<IPAddress> addresses, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                // TLS is terminated by NodeTls, so clients send the :scheme https on what Kestrel sees as a plaintext connection.
                kestrel.AllowAlternateSchemes = true;
                kestrel.AddServerHeader = false;
                kestrel.Limits.MaxRequestBodySize = null;
                kestrel.Limits.MinRequestBodyDataRate = null;
                kestrel.Limits.MinResponseDataRate = null;
                kestrel.Limits.Http2.MaxStreamsPerConnection = 1000;
                foreach (var address in addresses)
                {
                    kestrel.Listen(address, LoopbackBlock.TalosPort, listen =>
                    {
                        listen.Protocols = HttpProtocols.Http2;
                        listen.Use(next => connection => HandleAsync(address, connection, next));
                    });
                }
            });
        if (_site is { } site)
        {
            builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = site.Bind);
        }

        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton(_faults);
        builder.Services.AddSingleton<CallInterceptor>();
        builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = MaxMessage;
            grpc.MaxSendMessageSize = MaxMessage;
            grpc.Interceptors.Add<CallInterceptor>();
            grpc.Interceptors.Add<ResponseCorruptor>();
        });
        // Do not wait for open streams at shutdown, because they may never end.
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromMilliseconds(100));
        var app = builder.Build();
        // Mark responses as simulated in a header, so that resources and messages stay identical to Talos'.
        app.Use(
            (http, next) =>
            {
                http.Response.Headers[SimulationWatch.Header] = "true";
                return next(http);
            }
        );
        app.UseRouting();
        app.MapGrpcService<MachineApi>();
        app.MapGrpcService<StateApi>();
        app.MapGrpcService<StorageApi>();
        app.MapGrpcService<RaidApi>();
        app.MapGrpcService<TimeApi>();
        app.MapGrpcService<ClusterApi>();
        app.MapGrpcService<ImageApi>();
        app.MapGrpcService<LifecycleApi>();
        try
        {
            await app.StartAsync(cancellationToken);
            return app;
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isStopped = true;
        }

        foreach (var app in (await Task.WhenAll(_apps)).OfType<WebApplication>())
        {
            // Shutdown is not cancellable, because sockets must not outlive the rehearsal.
            await app.StopAsync(CancellationToken.None);
            await app.DisposeAsync();
        }
    }
}
