using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Slipway.Core.Ports;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Intercepts every call to apply routing, roles, maintenance mode rules and injected faults, and pauses virtual time while the call is
/// served. Converts a Refusal to a gRPC status.
/// </summary>
internal sealed class CallInterceptor(CallFaultsState faults) : Interceptor
{
    /// <summary>
    /// The method name that injected faults are matched against for a dry run, so that dry runs do not consume the faults meant for
    /// ApplyConfiguration.
    /// </summary>
    private const string DryRun = "DryRun";

    /// <summary>
    /// The longest wait, in real time, for a response to be sent. Kestrel discards the response without notice if the client cancels just
    /// as the call completes.
    /// </summary>
    private static readonly TimeSpan s_sendingTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Methods that wait for events in virtual time, and therefore must not pause it.</summary>
    private static readonly string[] s_waiting =
    [
        "/machine.MachineService/Events",
        "/machine.MachineService/Logs",
        "/machine.MachineService/Dmesg",
        "/cosi.resource.State/Watch",
        "/machine.LifecycleService/Install",
        "/machine.LifecycleService/Upgrade",
        "/machine.ImageService/Pull",
        "/machine.MachineService/ImagePull",
        "/cluster.ClusterService/HealthCheck",
    ];

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request,
        ServerCallContext context,
        UnaryServerMethod<TRequest, TResponse> continuation
    )
    {
        var (connection, many) = Enter(context);
        var nameForFaults = request is ApplyConfigurationRequest { DryRun: true } ? DryRun : null;
        return await (many is null ? AskAsync(null) : ResponseMerger.MergeAsync(many, AskAsync));

        Task<TResponse> AskAsync(string? name) => GuardAsync(connection, name, context, call => continuation(request, call), nameForFaults);
    }

    public override async Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        var (connection, many) = Enter(context);
        return many is { Count: > 1 }
            ? throw new RpcException(new Status(StatusCode.Unimplemented, "the rehearsal takes an upload for one node at a time"))
            : await (many is null ? AskAsync(null) : ResponseMerger.MergeAsync(many, AskAsync));

        Task<TResponse> AskAsync(string? name) => GuardAsync(connection, name, context, call => continuation(requestStream, call));
    }

    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        var (connection, many) = Enter(context);
        await ResponseMerger.MergeStreamsAsync(
            many ?? (IReadOnlyList<string?>)[null],
            responseStream,
            (name, stream) => GuardAsync(connection, name, context, async call =>
                {
                    try
                    {
                        await continuation(request, stream, call);
                    }
                    catch (OperationCanceledException) when (call is ServedCall { IsCut: true })
                    {
                        // The node went down or restarted its API. The check below reports this, whether or not the handler threw.
                    }

                    return call is ServedCall { IsCut: true }
                        ? throw new SimulatedRpcException(RefusalCode.Unavailable, "error reading from server: EOF")
                        : true;
                }),
            context.CancellationToken
        );
    }

    private static (NodeConnection Connection, IReadOnlyList<string>? Many) Enter(ServerCallContext context)
    {
        var http = context.GetHttpContext();
        var connection = http.Features.Get<NodeConnection>()
            ?? throw new RpcException(new Status(StatusCode.Internal, "no node behind this connection"));
        Hold(connection, context, http);
        if (context.RequestHeaders.GetValue(SimulationWatch.SpecHeader) is { } spec)
        {
            connection.Node.Simulation.OnSpec?.Invoke(Uri.UnescapeDataString(spec));
        }

        // Another thread closes the node's stale connections, and a call can arrive before it does.
        if (connection.IsStale)
        {
            connection.End();
            throw ConnectionCut();
        }

        try
        {
            return (connection, CallRouting.ManyTargets(connection, context.Method, context.RequestHeaders));
        }
        catch (SimulatedRpcException refusal)
        {
            throw ToStatus(refusal);
        }
    }

    /// <param name="name">One target of a multi-node call; null for a single-node call.</param>
    /// <param name="nameForFaults">The method name that faults are matched against; null for the actual name.</param>
    private async Task<T> GuardAsync<T>(
        NodeConnection connection,
        string? name,
        ServerCallContext context,
        Func<ServerCallContext, Task<T>> serve,
        string? nameForFaults = null
    )
    {
        var (service, method) = Split(context.Method);
        try
        {
            var node = CallRouting.Target(connection, name, context.RequestHeaders);
            var roles = Admit(connection, node.Traits, service, method);
            using var call = new ServedCall(context, node);
            new NodeCall(node, roles).AttachTo(call);
            await CutIfOrdered(FaultKind.CutBefore, connection, nameForFaults ?? method);
            var answer = await serve(call);
            await CutIfOrdered(FaultKind.CutAfter, connection, nameForFaults ?? method);
            return answer;
        }
        catch (SimulatedRpcException refusal)
        {
            throw ToStatus(refusal);
        }
    }

    private static RpcException ToStatus(SimulatedRpcException refusal) => new(new Status((StatusCode)refusal.Code, refusal.Message));

    /// <summary>Pauses virtual time until the response is sent, so that the node cannot go down first.</summary>
    private static void Hold(NodeConnection connection, ServerCallContext context, HttpContext http)
    {
        if (s_waiting.Contains(context.Method))
        {
            return;
        }

        var sent = connection.Answers.WhenSentAsync(http.Features.GetRequiredFeature<IHttp2StreamIdFeature>().StreamId);
        var abandoned = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, connection.Closed);
        var busy = connection.Node.Simulation.Clock.Busy();
        http.Response.OnCompleted(async () =>
        {
            using (busy)
            using (abandoned)
            {
                await sent.WaitAsync(s_sendingTimeout, TimeProvider.System, abandoned.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        });
    }

    private static IReadOnlyList<string> Admit(NodeConnection connection, TalosTraits traits, string service, string method)
    {
        if (service is "machine.LifecycleService" or "machine.ImageService" && !traits.HasLifecycleService)
        {
            throw SimulatedRpcException.NotServed($"unknown service {service}");
        }

        if (connection.Api == NodeApiMode.Maintenance && !traits.MaintenanceIsReader)
        {
            return CallPolicy.IsServedInOldMaintenance(service, method)
                ? [CallPolicy.Reader]
                : throw SimulatedRpcException.NotServed(
                    service is "machine.MachineService" ? "API is not implemented in maintenance mode" : $"unknown service {service}"
                );
        }

        IReadOnlyList<string> roles = connection.Api == NodeApiMode.Maintenance ? [CallPolicy.Reader] : connection.Roles;
        var open = connection.Api == NodeApiMode.Maintenance && CallPolicy.IsOpenInMaintenance(service, method);
        return open || CallPolicy.IsAllowed(service, method, roles) ? roles : throw SimulatedRpcException.NotAuthorized();
    }

    private async Task CutIfOrdered(FaultKind kind, NodeConnection connection, string method)
    {
        var name = connection.Node.Info.Name;
        if (faults.Strikes(kind, method, name))
        {
            connection.Node.Simulation.Ledger.Write(
                name,
                LedgerKind.Fault,
                $"{(kind == FaultKind.CutBefore ? "cut before" : "cut after")} {method}"
            );
            await connection.CutAsync();
            throw ConnectionCut();
        }
    }

    private static RpcException ConnectionCut() => new(new Status(StatusCode.Unavailable, "connection cut"));

    private static (string Service, string Method) Split(string path)
    {
        var slash = path.LastIndexOf('/');
        return (path[1..slash], path[(slash + 1)..]);
    }
}

/// <summary>The context of a call on the node that serves it. It is canceled when the caller cancels or that node's API stops.</summary>
internal sealed class ServedCall : ServerCallContext, IDisposable
{
    private readonly ServerCallContext _caller;
    private readonly RehearsedNode _node;
    private readonly int _generation;
    private readonly CancellationTokenSource _ended;

    public ServedCall(ServerCallContext caller, RehearsedNode node)
    {
        _caller = caller;
        _node = node;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(caller.CancellationToken);
        // ASP.NET Core gRPC uses this key to find the HttpContext of a custom call context.
        UserState["__HttpContext"] = caller.GetHttpContext();
        lock (node.Simulation.Gate)
        {
            _generation = node.ApiGeneration;
            node.ApiChanged += End;
        }
    }

    /// <summary>True when the node went down or restarted its API during the call.</summary>
    public bool IsCut => _node.ApiGeneration != _generation;

    protected override string MethodCore => _caller.Method;

    protected override string HostCore => _caller.Host;

    protected override string PeerCore => _caller.Peer;

    protected override DateTime DeadlineCore => _caller.Deadline;

    protected override Metadata RequestHeadersCore => _caller.RequestHeaders;

    protected override CancellationToken CancellationTokenCore => _ended.Token;

    protected override Metadata ResponseTrailersCore => _caller.ResponseTrailers;

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => _caller.AuthContext;

    public void Dispose()
    {
        lock (_node.Simulation.Gate)
        {
            _node.ApiChanged -= End;
        }

        _ended.Dispose();
    }

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        _caller.CreatePropagationToken(options);

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => _caller.WriteResponseHeadersAsync(responseHeaders);

    /// <summary>Cancels the call asynchronously, because this runs under the simulation lock.</summary>
    private void End(RehearsedNode node) => _ = _ended.CancelAsync();
}

/// <summary>The context of a call, for the service that handles it.</summary>
/// <param name="Node">The target node: the connection's node, or the node that the call was forwarded to.</param>
/// <param name="Roles">The caller's roles.</param>
internal sealed record NodeCall(RehearsedNode Node, IReadOnlyList<string> Roles)
{
    private static readonly object s_slot = new();

    public bool IsAdmin => Roles.Contains(CallPolicy.Admin);

    public static NodeCall Create(ServerCallContext context) => (NodeCall)context.UserState[s_slot];

    /// <summary>Runs a query on the target node under the simulation lock.</summary>
    public static T Ask<T>(ServerCallContext context, Func<RehearsedNode, T> question)
    {
        var node = Create(context).Node;
        lock (node.Simulation.Gate)
        {
            return question(node);
        }
    }

    public static async Task SendAsync<T>(ServerCallContext context, IServerStreamWriter<T> stream, IEnumerable<T> messages)
    {
        foreach (var message in messages)
        {
            await stream.WriteAsync(message, context.CancellationToken);
        }
    }

    public void AttachTo(ServerCallContext context) => context.UserState[s_slot] = this;
}
