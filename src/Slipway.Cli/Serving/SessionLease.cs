using Slipway.Cli.Composition;
using Slipway.Core.Access;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Cli.Serving;

/// <summary>
/// A counted reference to an open session. The session closes when its last lease is disposed, so reloading the spec does not interrupt its
/// users.
/// </summary>
internal sealed class SessionLease : IAsyncDisposable
{
    private readonly Shared _shared;
    private int _isDisposed;

    /// <summary>Creates the first lease, which takes ownership of the session.</summary>
    public SessionLease(ClusterSession session)
        : this(new Shared(session)) { }

    private SessionLease(Shared shared)
    {
        _shared = shared;
        Interlocked.Increment(ref shared.Leases);
    }

    public ClusterSession Session => _shared.Session;

    /// <summary>The shared Kubernetes connection. Callers must not dispose it.</summary>
    public ICluster Kubernetes => _shared.Kubernetes;

    /// <summary>False once all leases of the session have been disposed.</summary>
    public bool IsSessionOpen => Volatile.Read(ref _shared.Leases) > 0;

    /// <summary>A copy of the session that reuses the open Kubernetes connection, where the original would open a new one.</summary>
    public ClusterSession Connected => Session with { Clusters = _shared };

    public RunContext ReadOnlyContext() => Connected.ReadOnlyContext();

    /// <summary>Returns another lease on the same session. This lease must not be disposed yet.</summary>
    public SessionLease Share() => new(_shared);

    public ValueTask DisposeAsync() =>
        Interlocked.Exchange(ref _isDisposed, 1) == 0 && Interlocked.Decrement(ref _shared.Leases) == 0
            ? Session.DisposeAsync()
            : ValueTask.CompletedTask;

    private sealed class Shared(ClusterSession session) : IClusterConnector
    {
        public int Leases;

        public ClusterSession Session => session;

        public ICluster Kubernetes { get; } = session.Clusters.Connect(session.Desired.Kubernetes);

        public ICluster Connect(KubernetesAccess access) =>
            access == session.Desired.Kubernetes ? Kubernetes : session.Clusters.Connect(access);

        /// <summary>Does nothing, because the session's own connector closes the connections.</summary>
        public void Dispose() { }
    }
}
