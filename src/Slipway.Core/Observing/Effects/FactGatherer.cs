using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Core.Observing.Effects;

/// <summary>Looks at this machine, the nodes and the cluster, and writes what it sees into the run's state. Changes nothing.</summary>
internal sealed class FactGatherer(LocalFacts local, NodeFacts nodes, KubernetesFacts kubernetes, RunState state)
{
    /// <summary>Everything, once: what a plan and a status are made of.</summary>
    public async Task ObserveAllAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await nodes.ObserveAsync(state.Spec.Nodes.Union(FirewallPlanner.Others(state.Desired)), ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdAsync(cancellationToken);
        if (EtcdBootstrap.HasHappened(state.Spec, state.Snapshot()) == false)
        {
            // Nobody would answer.
            return;
        }

        await kubernetes.ObserveAsync(cancellationToken);
        await TryAsync(kubernetes.ObserveReleaseAndObjectsAsync, (gaps, reason) => gaps with { Release = reason }, cancellationToken);
        await TryAsync(kubernetes.ObservePoliciesAsync, (gaps, reason) => gaps with { Policies = reason }, cancellationToken);
    }

    /// <summary>One part that does not tell keeps nobody from the others.</summary>
    private async Task TryAsync(
        Func<CancellationToken, Task> observe,
        Func<ClusterGaps, string, ClusterGaps> because,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await observe(cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            state.Cluster = state.Cluster with { Gaps = because(state.Cluster.Gaps, error.Message) };
        }
    }
}
