using System.Runtime.CompilerServices;
using Slipway.Core.Doctor;
using Slipway.Core.Ports;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <content>Services, logs and events.</content>
internal sealed partial class TalosNode
{
    public Task<IReadOnlyList<ServiceObservation>> ServicesAsync(CancellationToken cancellationToken) =>
        CallAsync(connections.LastWasMaintenance, connection => ServicesAsync(connection, cancellationToken));

    private static async Task<IReadOnlyList<ServiceObservation>> ServicesAsync(
        TalosConnection connection,
        CancellationToken cancellationToken
    )
    {
        var services = await new ServicesApi(connection).ListAsync(cancellationToken);
        return [.. services.Select(service => new ServiceObservation(service.Id, service.State, service.Healthy, service.LastMessage))];
    }

    public Task<string> ControlServiceAsync(string service, ServiceCommand command, CancellationToken cancellationToken) =>
        CallAsync(maintenance: false, connection => new ServicesApi(connection).ControlAsync(service, command, cancellationToken));

    public IAsyncEnumerable<string> LogAsync(string? service, int past, bool follow, CancellationToken cancellationToken)
    {
        var services = new ServicesApi(connections.Get(connections.LastWasMaintenance));
        return service is not null ? TextLines.ReadAsync(services.LogsAsync(service, past, follow, cancellationToken), cancellationToken)
            : follow
                // The kernel's log cannot be asked for its last lines alone.
                ? TextLines.ReadAsync(services.DmesgAsync(follow, onlyNew: past == 0, cancellationToken), cancellationToken)
            : LastAsync(TextLines.ReadAsync(services.DmesgAsync(follow, onlyNew: false, cancellationToken), cancellationToken), past);
    }

    public async IAsyncEnumerable<Core.Ports.NodeEvent> EventsAsync(int past, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var events = new EventsApi(connections.Get(connections.LastWasMaintenance));
        await foreach (var happened in events.WatchAsync(past, actorId: null, cancellationToken))
        {
            yield return EventText.Describe(happened);
        }
    }

    private static async IAsyncEnumerable<string> LastAsync(IAsyncEnumerable<string> lines, int most)
    {
        var last = new Queue<string>();
        await foreach (var line in lines)
        {
            last.Enqueue(line);
            if (last.Count > most)
            {
                last.Dequeue();
            }
        }

        foreach (var line in last)
        {
            yield return line;
        }
    }
}
