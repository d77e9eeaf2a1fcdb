using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Doctor;

namespace Slipway.Core.Ports;

/// <summary>Access to the services, logs and events of one Talos node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INodeServices
{
    Task<IReadOnlyList<ServiceObservation>> ServicesAsync(CancellationToken cancellationToken);

    /// <summary>Starts, stops or restarts a service. Talos refuses this for essential services.</summary>
    /// <returns>The node's response text.</returns>
    Task<string> ControlServiceAsync(string service, ServiceCommand command, CancellationToken cancellationToken);

    /// <summary>Lines of a service's log, or of the kernel's.</summary>
    /// <param name="service">Null for the kernel.</param>
    /// <param name="past">The maximum number of past lines. Fewer may be available than the service has logged.</param>
    /// <param name="follow">True to stream new lines until the call is cancelled or the connection ends.</param>
    IAsyncEnumerable<string> LogAsync(string? service, int past, bool follow, CancellationToken cancellationToken);

    /// <summary>Streams the events of the current boot, and then new events until the call is cancelled or the connection ends.</summary>
    /// <param name="past">The maximum number of past events.</param>
    IAsyncEnumerable<NodeEvent> EventsAsync(int past, CancellationToken cancellationToken);
}

public enum ServiceCommand
{
    Restart,
    Start,
    Stop,
}

/// <param name="At">The event's time; null if the node does not report it.</param>
/// <param name="Actor">An ID shared by all events that one API call caused; empty if no call caused the event.</param>
/// <param name="Kind">Such as <c>sequence</c> or <c>service</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeEvent(DateTimeOffset? At, string Actor, string Kind, string Text)
{
    /// <summary>Talos' reason, when this event says that the installation failed.</summary>
    [JsonIgnore]
    public string? InstallFailure { get; init; }
}
