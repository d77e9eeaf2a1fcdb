using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>A Lease in kube-system. The cluster's Lease is named <c>slipway</c>, and coordinates runs from different machines.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ILeases
{
    Task<SharedLease> LeaseAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Writes the lease if it is unchanged since <paramref name="seen"/>. Returns false if another client changed it first.
    /// </summary>
    /// <param name="holder">The new holder; null to release the lease.</param>
    /// <param name="duration">The duration that other clients should respect. Kubernetes itself never expires a Lease.</param>
    Task<bool> TryHoldAsync(SharedLease seen, string? holder, TimeSpan duration, CancellationToken cancellationToken);
}

/// <param name="Holder">Null if the lease is free.</param>
/// <param name="Version">The resource version, which changes with each write; null before the first write.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SharedLease(string? Holder, string? Version)
{
    /// <summary>How long other clients should wait for the holder's next renewal; null if the holder set no duration.</summary>
    public TimeSpan? Duration { get; init; }
}
