using Slipway.Core.Etcd;

namespace Slipway.Core.Observing.Effects;

/// <summary>Looks at this machine, the nodes and the cluster, and writes what it sees into the run's state. Changes nothing.</summary>
/// <param name="others">Nodes outside the run that a plan looks at too.</param>
/// <param name="objects">Those of each phase of a day-0 run.</param>
internal sealed class FactGatherer(
    LocalFacts local,
    NodeFacts nodes,
    KubernetesFacts kubernetes,
    IEnumerable<NodeSpec> others,
    IEnumerable<ObjectFacts> objects,
    DesiredState desired,
    IFacts latest
)
{
    public static FactGatherer For(RunContext run, IEnumerable<NodeSpec> others, IEnumerable<ObjectFacts> objects) =>
        new(LocalFacts.For(run), NodeFacts.For(run), KubernetesFacts.For(run), others, objects, run.Wanted, run.Facts);

    /// <summary>Everything, once: what a plan and a status are made of.</summary>
    public async Task ObserveAllAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await nodes.ObserveAsync(desired.ActiveNodes.Union(others), ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdAsync(cancellationToken);
        if (EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false)
        {
            // No API server would answer.
            await kubernetes.ObserveForeignEndpointAsync(cancellationToken);
            return;
        }

        await kubernetes.ObserveAsync(cancellationToken);
        foreach (var facts in objects)
        {
            await facts.TryObserveAsync(cancellationToken);
        }
    }
}
