namespace Slipway.Core.Ports;

/// <summary>Streams container logs. An <see cref="ICluster"/> may implement this interface.</summary>
internal interface IPodLogs
{
    /// <summary>Streams log lines, each prefixed with a fixed-width timestamp and a space.</summary>
    IAsyncEnumerable<string> StreamLogAsync(ManifestId pod, string container, LogQuery query, CancellationToken cancellationToken);
}

/// <summary>Selects a part of a container's log.</summary>
/// <param name="Tail">The number of past lines; null for all.</param>
/// <param name="Follows">True to stream new lines until the container exits.</param>
/// <param name="IsPrevious">True to read the log from before the container's last restart.</param>
internal sealed record LogQuery(int? Tail, bool Follows, bool IsPrevious = false);
