using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Ports;

namespace Slipway.Core.Observing.Effects;

/// <summary>Looks at this machine, the nodes and the cluster, and writes what it sees into the run's state. Changes nothing.</summary>
/// <param name="objects">Those of each phase of a day-0 run.</param>
internal sealed class FactGatherer(
    LocalFacts local,
    NodeFacts nodes,
    KubernetesFacts kubernetes,
    IEnumerable<ObjectFacts> objects,
    RunState state
)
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
        foreach (var facts in objects)
        {
            await facts.TryObserveAsync(cancellationToken);
        }
    }
}
