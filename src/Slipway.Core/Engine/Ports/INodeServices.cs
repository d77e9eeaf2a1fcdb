using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Doctor;

namespace Slipway.Core.Ports;

/// <summary>Services of one Talos node, and what the node writes about its work.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INodeServices
{
    Task<IReadOnlyList<ServiceObservation>> ServicesAsync(CancellationToken cancellationToken);

    /// <summary>Talos refuses this for services that a node cannot do without.</summary>
    /// <returns>The node's answer.</returns>
    Task<string> ControlServiceAsync(string service, ServiceCommand command, CancellationToken cancellationToken);

    /// <summary>Lines of a service's log, or of the kernel's.</summary>
    /// <param name="service">Null for the kernel.</param>
    /// <param name="past">Lines from before the call, at most; a service's past may be shorter than its log.</param>
    /// <param name="follow">Goes on with new lines until it is cancelled or the connection ends.</param>
    IAsyncEnumerable<string> LogAsync(string? service, int past, bool follow, CancellationToken cancellationToken);

    /// <summary>Events of this boot, then new ones until it is cancelled or the connection ends.</summary>
    /// <param name="past">Events from before the call, at most.</param>
    IAsyncEnumerable<NodeEvent> EventsAsync(int past, CancellationToken cancellationToken);
}

public enum ServiceCommand
{
    Restart,
    Start,
    Stop,
}

/// <param name="At">Null when the node does not tell.</param>
/// <param name="Actor">The same for all events that one call caused; empty when none did.</param>
/// <param name="Kind">Such as <c>sequence</c> or <c>service</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeEvent(DateTimeOffset? At, string Actor, string Kind, string Text)
{
    /// <summary>Talos' reason, when this event says that the installation failed.</summary>
    [JsonIgnore]
    public string? InstallFailure { get; init; }
}
