using Slipway.Cli.Composition;
using Slipway.Core.Access;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Cli.Serving;

/// <summary>A share in an open session. The session is closed with its last lease, so a reload of the spec cuts nobody off.</summary>
internal sealed class SessionLease : IAsyncDisposable
{
    private readonly Shared _shared;
    private int _isDisposed;

    /// <summary>The first lease, which takes over the session.</summary>
    public SessionLease(ClusterSession session)
        : this(new Shared(session)) { }

    private SessionLease(Shared shared)
    {
        _shared = shared;
        Interlocked.Increment(ref shared.Leases);
    }

    public ClusterSession Session => _shared.Session;

    /// <summary>The open connection; not to be disposed.</summary>
    public ICluster Kubernetes => _shared.Kubernetes;

    /// <summary>False once all leases of the session have ended.</summary>
    public bool IsSessionOpen => Volatile.Read(ref _shared.Leases) > 0;

    /// <summary>This copy of the session uses the open connections. The session itself would connect to Kubernetes anew.</summary>
    public ClusterSession Connected => Session with { Clusters = _shared };

    public RunContext ReadOnlyContext() => Connected.ReadOnlyContext();

    /// <summary>Returns another lease of the same session. This one must not have ended.</summary>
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

        /// <summary>The session's own connector closes the connections.</summary>
        public void Dispose() { }
    }
}
