using Slipway.Core.Etcd;

namespace Slipway.Core.Observing.Effects;

/// <summary>Observes the local machine, the nodes and the cluster, and stores the results in the run's facts. Changes nothing.</summary>
/// <param name="others">Nodes outside the run that a plan also observes.</param>
/// <param name="objects">The readers of Kubernetes objects, one for each phase of 'up' that reads any.</param>
/// <param name="observeLast">Gathers the facts that depend on all the others.</param>
internal sealed class FactGatherer(
    LocalFacts local,
    NodeFacts nodes,
    KubernetesFacts kubernetes,
    IEnumerable<NodeSpec> others,
    IEnumerable<ObjectFacts> objects,
    Func<CancellationToken, Task> observeLast,
    DesiredState desired,
    IFacts latest
)
{
    public static FactGatherer For(
        RunContext run,
        IEnumerable<NodeSpec> others,
        IEnumerable<ObjectFacts> objects,
        Func<CancellationToken, Task> observeLast
    ) => new(LocalFacts.For(run), NodeFacts.For(run), KubernetesFacts.For(run), others, objects, observeLast, run.Wanted, run.Facts);

    /// <summary>Gathers all the facts that a plan or a status needs, once.</summary>
    public async Task ObserveAllAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await nodes.ObserveAsync(desired.ActiveNodes.Union(others), ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdAsync(cancellationToken);
        if (EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false)
        {
            // etcd has not been bootstrapped, so no API server can respond.
            await kubernetes.ObserveForeignEndpointAsync(cancellationToken);
            return;
        }

        await kubernetes.ObserveAsync(cancellationToken);
        foreach (var facts in objects)
        {
            await facts.TryObserveAsync(cancellationToken);
        }

        await observeLast(cancellationToken);
    }
}
