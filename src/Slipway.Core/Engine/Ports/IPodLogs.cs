namespace Slipway.Core.Ports;

/// <summary>An <see cref="ICluster"/> with this port streams the logs of containers.</summary>
internal interface IPodLogs
{
    /// <summary>Reads lines that each begin with their time, in a fixed width, and a space.</summary>
    IAsyncEnumerable<string> StreamLogAsync(ManifestId pod, string container, LogQuery query, CancellationToken cancellationToken);
}

/// <summary>A query chooses a part of a container's log.</summary>
/// <param name="Tail">The number of past lines; null for all.</param>
/// <param name="Follows">New lines follow until the container ends.</param>
/// <param name="IsPrevious">The log is that from before the container's last restart.</param>
internal sealed record LogQuery(int? Tail, bool Follows, bool IsPrevious = false);
