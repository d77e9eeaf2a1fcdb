using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Reads helm's release of Cilium, and compares the live objects with it.</summary>
internal sealed class CiliumFacts(ICluster kubernetes, KubernetesFacts api, RunState state) : ObjectFacts(CiliumPlanner.Target, api, state)
{
    /// <summary>Without the comparison, which takes a request for each object.</summary>
    public async Task ObserveReleaseAsync(CancellationToken cancellationToken)
    {
        if (State.Cluster.ApiReady)
        {
            var release = await kubernetes.FindReleaseAsync(CiliumPlanner.ReleaseNamespace, CiliumPlanner.Release, cancellationToken);
            State.Cluster = State.Cluster with { Release = release };
        }
    }

    protected override async Task ReadAsync(CancellationToken cancellationToken)
    {
        await ObserveReleaseAsync(cancellationToken);
        var drift = await ReleaseComparison.FindDriftAsync(kubernetes, State.Cluster.Release, cancellationToken);
        State.Cluster = State.Cluster with { ReleaseDrift = drift };
    }
}
