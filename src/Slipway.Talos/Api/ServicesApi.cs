using Google.Protobuf.WellKnownTypes;
using Slipway.Core.Ports;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Api;

/// <summary>Services of Talos, and logs of services, containers and the kernel.</summary>
/// <example>
/// With a connection from <see cref="TalosChannelFactory"/>:
/// <code>
/// foreach (var service in await new ServicesApi(connection).ListAsync(CancellationToken.None))
/// {
///     Console.WriteLine($"{service.Id} {service.State}"); // kubelet Running
/// }
/// </code>
/// </example>
public sealed class ServicesApi(TalosConnection connection)
{
    /// <summary>The tail length that requests all past log lines. The protobuf default, 0, would return none.</summary>
    private const int AllLines = -1;

    private readonly Wire.Machine.MachineService.MachineServiceClient _machine = new(connection.Invoker);

    public async Task<IReadOnlyList<ServiceState>> ListAsync(CancellationToken cancellationToken)
    {
        var answer = (await _machine.ServiceListAsync(new Empty(), cancellationToken: cancellationToken)).Messages.Only(
            connection,
            "ServiceList"
        );
        return
        [
            .. answer.Services.Select(service => new ServiceState(
                service.Id,
                service.State,
                service.Health is { Unknown: false } health ? health.Healthy : null,
                service.Health?.LastMessage ?? ""
            )
            {
                Failure = FindFailure(service),
                LastEvent = service.Events?.Events.LastOrDefault()?.Msg,
            }),
        ];
    }

    /// <returns>The node's response.</returns>
    public Task<string> RestartAsync(string service, CancellationToken cancellationToken) =>
        ControlAsync(service, ServiceCommand.Restart, cancellationToken);

    /// <returns>The node's response.</returns>
    public async Task<string> ControlAsync(string service, ServiceCommand command, CancellationToken cancellationToken)
    {
        switch (command)
        {
            case ServiceCommand.Start:
                var started = await _machine.ServiceStartAsync(new() { Id = service }, cancellationToken: cancellationToken);
                return started.Messages.Only(connection, "ServiceStart").Resp;
            case ServiceCommand.Stop:
                var stopped = await _machine.ServiceStopAsync(new() { Id = service }, cancellationToken: cancellationToken);
                return stopped.Messages.Only(connection, "ServiceStop").Resp;
            default:
                var restarted = await _machine.ServiceRestartAsync(new() { Id = service }, cancellationToken: cancellationToken);
                return restarted.Messages.Only(connection, "ServiceRestart").Resp;
        }
    }

    /// <summary>Streams the log of a Talos service in chunks.</summary>
    /// <param name="lastLines">Number of past lines; null for all.</param>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> LogsAsync(
        string service,
        int? lastLines,
        bool follow,
        CancellationToken cancellationToken
    ) => StreamLogAsync("system", Wire.Common.ContainerDriver.Containerd, service, lastLines, follow, cancellationToken);

    /// <summary>Streams the log of a Kubernetes container, by its id in the node's container list.</summary>
    /// <inheritdoc cref="LogsAsync"/>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> ContainerLogsAsync(
        string container,
        int? lastLines,
        bool follow,
        CancellationToken cancellationToken
    ) => StreamLogAsync("k8s.io", Wire.Common.ContainerDriver.Cri, container, lastLines, follow, cancellationToken);

    /// <summary>Streams the kernel log since boot.</summary>
    /// <param name="onlyNew">Leaves out what was logged before the call.</param>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> DmesgAsync(bool follow, bool onlyNew, CancellationToken cancellationToken) =>
        Messages.PiecesAsync(
            () => _machine.Dmesg(new Wire.Machine.DmesgRequest { Follow = follow, Tail = onlyNew }, cancellationToken: cancellationToken),
            cancellationToken
        );

    /// <summary>
    /// Finds the cause of a service failure in its past events. Talos restarts a service that exits, so the current state and health check
    /// do not show the cause (Talos: system/runner/restart/restart.go, system/system.go).
    /// </summary>
    private static string? FindFailure(Wire.Machine.ServiceInfo service)
    {
        if (service is { State: "Running", Health: { Unknown: false, Healthy: true } })
        {
            return null;
        }

        foreach (var happened in (service.Events?.Events ?? []).Reverse().TakeWhile(happened => happened.Msg != "Health check successful"))
        {
            if (happened.State == "Failed" || happened.Msg.Contains(", going to restart", StringComparison.Ordinal))
            {
                // "Error running Containerd(kubelet), going to restart forever: CAUSE"
                return happened.Msg.StartsWith("Error running ", StringComparison.Ordinal) ? happened.Msg.Split(": ", 2)[^1] : happened.Msg;
            }
        }

        return null;
    }

    private IAsyncEnumerable<ReadOnlyMemory<byte>> StreamLogAsync(
        string ns,
        Wire.Common.ContainerDriver driver,
        string id,
        int? lastLines,
        bool follow,
        CancellationToken cancellationToken
    ) =>
        Messages.PiecesAsync(
            () =>
                _machine.Logs(
                    new Wire.Machine.LogsRequest
                    {
                        Namespace = ns,
                        Id = id,
                        Driver = driver,
                        TailLines = lastLines ?? AllLines,
                        Follow = follow,
                    },
                    cancellationToken: cancellationToken
                ),
            cancellationToken
        );
}

/// <param name="State">State in Talos: <c>Running</c>, <c>Waiting</c>, <c>Finished</c> …</param>
/// <param name="Healthy">Null when the service has no health check or none has run yet.</param>
public sealed record ServiceState(string Id, string State, bool? Healthy, string LastMessage)
{
    /// <summary>Why the service last exited or failed to start, from its events; null if it has been healthy since.</summary>
    public string? Failure { get; init; }

    /// <summary>The message of the service's newest event.</summary>
    public string? LastEvent { get; init; }
}
