using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Intercepts every call before a service sees it: routing, roles, the rules of maintenance, faults on order, and
/// the token that keeps virtual time still while it is served. Refusals become gRPC statuses here.
/// </summary>
internal sealed class CallGate(CallFaultsState faults) : Interceptor
{
    /// <summary>Faults that strike a config on its way are not used up by asking whether it would be taken.</summary>
    private const string DryRun = "DryRun";

    /// <summary>These wait for what happens in virtual time, so time must not wait for them.</summary>
    private static readonly string[] Waiting =
    [
        "/machine.MachineService/Events",
        "/machine.MachineService/Logs",
        "/machine.MachineService/Dmesg",
        "/cosi.resource.State/Watch",
        "/machine.LifecycleService/Install",
        "/machine.LifecycleService/Upgrade",
        "/machine.ImageService/Pull",
        "/machine.MachineService/ImagePull",
    ];

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request,
        ServerCallContext context,
        UnaryServerMethod<TRequest, TResponse> continuation
    ) => GuardAsync(context, () => continuation(request, context), request is ApplyConfigurationRequest { DryRun: true } ? DryRun : null);

    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation
    ) => GuardAsync(context, () => continuation(requestStream, context));

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation
    ) => GuardAsync(context, async () =>
        {
            await continuation(request, responseStream, context);
            return true;
        });

    /// <param name="nameForFaults">Null for the method's own.</param>
    private async Task<T> GuardAsync<T>(ServerCallContext context, Func<Task<T>> serve, string? nameForFaults = null)
    {
        var http = context.GetHttpContext();
        var connection = http.Features.Get<NodeConnection>()
            ?? throw new RpcException(new Status(StatusCode.Internal, "no node behind this connection"));
        Hold(connection, context, http);
        // The node's connections are closed by another thread, and a call can be faster.
        if (connection.IsStale)
        {
            await CutAsync(connection);
        }

        var (service, method) = Split(context.Method);
        try
        {
            var node = CallRouting.Target(connection, service, context.RequestHeaders);
            var roles = Admit(connection, service, method);
            new NodeCall(node, roles).AttachTo(context);
            await CutIfOrdered(FaultKind.CutBefore, connection, nameForFaults ?? method);
            var answer = await serve();
            await CutIfOrdered(FaultKind.CutAfter, connection, nameForFaults ?? method);
            return answer;
        }
        catch (Refusal refusal)
        {
            throw new RpcException(new Status((StatusCode)refusal.Code, refusal.Message));
        }
    }

    private static void Hold(NodeConnection connection, ServerCallContext context, HttpContext http)
    {
        if (!Waiting.Contains(context.Method))
        {
            var token = connection.Node.Simulation.Clock.Busy();
            // Until the answer is out, not only until the handler is through.
            http.Response.OnCompleted(() =>
            {
                token.Dispose();
                return Task.CompletedTask;
            });
        }
    }

    private static IReadOnlyList<string> Admit(NodeConnection connection, string service, string method)
    {
        var traits = connection.Node.Traits;
        if (service is "machine.LifecycleService" or "machine.ImageService" && !traits.HasLifecycleService)
        {
            throw Refusal.NotServed($"unknown service {service}");
        }

        if (connection.Api == ApiPresence.Maintenance && !traits.MaintenanceIsReader)
        {
            return CallPolicy.IsServedInOldMaintenance(service, method)
                ? [CallPolicy.Reader]
                : throw Refusal.NotServed(
                    service is "machine.MachineService" ? "API is not implemented in maintenance mode" : $"unknown service {service}"
                );
        }

        IReadOnlyList<string> roles = connection.Api == ApiPresence.Maintenance ? [CallPolicy.Reader] : connection.Roles;
        var open = connection.Api == ApiPresence.Maintenance && CallPolicy.IsOpenInMaintenance(service, method);
        return open || CallPolicy.IsAllowed(service, method, roles) ? roles : throw Refusal.NotAuthorized();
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
            await CutAsync(connection);
        }
    }

    /// <summary>Always throws, so that the call ends with its connection.</summary>
    private static async Task CutAsync(NodeConnection connection)
    {
        await connection.CutAsync();
        throw new RpcException(new Status(StatusCode.Unavailable, "connection cut"));
    }

    private static (string Service, string Method) Split(string path)
    {
        var slash = path.LastIndexOf('/');
        return (path[1..slash], path[(slash + 1)..]);
    }
}
