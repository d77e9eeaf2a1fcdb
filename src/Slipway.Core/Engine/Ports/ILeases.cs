using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>A Lease in kube-system. A cluster's own is <c>slipway</c>, by which runs on all machines know of each other.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ILeases
{
    Task<SharedLease> LeaseAsync(CancellationToken cancellationToken);

    /// <summary>Writes the lease if it still is as <paramref name="seen"/>; false when somebody was faster.</summary>
    /// <param name="holder">Null gives it back.</param>
    /// <param name="duration">For others who read it; nothing in Kubernetes ends it.</param>
    Task<bool> TryHoldAsync(SharedLease seen, string? holder, TimeSpan duration, CancellationToken cancellationToken);
}

/// <param name="Holder">Null while nobody has it.</param>
/// <param name="Version">Another one after each write; null before the first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SharedLease(string? Holder, string? Version)
{
    /// <summary>How long the holder asked others to wait for its next renewal; null when it did not say.</summary>
    public TimeSpan? Duration { get; init; }
}
