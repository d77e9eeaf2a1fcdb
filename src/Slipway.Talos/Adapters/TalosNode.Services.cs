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
        QueryAsync(connections.LastWasMaintenance, connection => ServicesAsync(connection, cancellationToken), cancellationToken);

    internal static async Task<IReadOnlyList<ServiceObservation>> ServicesAsync(
        TalosConnection connection,
        CancellationToken cancellationToken
    )
    {
        var services = await new ServicesApi(connection).ListAsync(cancellationToken);
        return
        [
            .. services.Select(service => new ServiceObservation(service.Id, service.State, service.Healthy, service.LastMessage)
            {
                Failure = service.Failure,
                LastEvent = service.LastEvent,
            }),
        ];
    }

    public Task<string> ControlServiceAsync(string service, ServiceCommand command, CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            connection => new ServicesApi(connection).ControlAsync(service, command, cancellationToken),
            cancellationToken
        );

    public IAsyncEnumerable<string> LogAsync(string? service, int past, bool follow, CancellationToken cancellationToken) =>
        StreamAsync(connection => LogAsync(new ServicesApi(connection), service, past, follow, cancellationToken), cancellationToken);

    public IAsyncEnumerable<Core.Ports.NodeEvent> EventsAsync(int past, CancellationToken cancellationToken) =>
        StreamAsync(
            connection => new EventsApi(connection).WatchAsync(past, actorId: null, cancellationToken).Select(EventText.Describe),
            cancellationToken
        );

    /// <summary>
    /// Opens a stream. In maintenance mode the stream gets its own connection, because Talos keeps serving it after it starts rejecting new
    /// calls, and a rejected call drops the shared connection.
    /// </summary>
    private async IAsyncEnumerable<T> StreamAsync<T>(
        Func<TalosConnection, IAsyncEnumerable<T>> open,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var own = connections.LastWasMaintenance ? connections.ToOwnerOf(Spec.MaintenanceFingerprint) : null;
        await foreach (var item in open(own ?? await connections.GetAsync(maintenance: false, cancellationToken)))
        {
            yield return item;
        }
    }

    private static IAsyncEnumerable<string> LogAsync(
        ServicesApi services,
        string? service,
        int past,
        bool follow,
        CancellationToken cancellationToken
    )
    {
        return service is not null ? TextLines.ReadAsync(services.LogsAsync(service, past, follow, cancellationToken), cancellationToken)
            : follow
                // The Dmesg API has no option for the last N lines.
                ? TextLines.ReadAsync(services.DmesgAsync(follow, onlyNew: past == 0, cancellationToken), cancellationToken)
            : TextLines.ReadAsync(services.DmesgAsync(follow, onlyNew: false, cancellationToken), cancellationToken).TakeLast(past);
    }
}
