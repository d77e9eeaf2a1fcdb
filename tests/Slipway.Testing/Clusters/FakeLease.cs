using Slipway.Core.Ports;

namespace Slipway.Testing.Clusters;

internal sealed class FakeLease : ILeases
{
    private SharedLease _lease = new(null, null);

    public void GiveTo(string holder) => _lease = new(holder, Guid.NewGuid().ToString());

    public Task<SharedLease> LeaseAsync(CancellationToken cancellationToken) => Task.FromResult(_lease);

    public Task<bool> TryHoldAsync(SharedLease seen, string? holder, TimeSpan duration, CancellationToken cancellationToken) =>
        Task.FromResult(Interlocked.CompareExchange(ref _lease, new(holder, Guid.NewGuid().ToString()), seen) == seen);
}
