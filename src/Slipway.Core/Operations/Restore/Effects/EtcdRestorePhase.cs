using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Restores etcd from a snapshot, then restarts the workers' kubelets.</summary>
internal sealed class EtcdRestorePhase(
    LocalFacts local,
    NodeConnector connector,
    RestoreGuard guard,
    EtcdRecovery recovery,
    KubeletRestart kubelet,
    DesiredState desired
) : Phase
{
    public static EtcdRestorePhase For(RunContext run, PlannedEtcd planned, string snapshot) =>
        new(
            LocalFacts.For(run),
            NodeConnector.For(run),
            RestoreGuard.For(run, planned),
            EtcdRecovery.For(run, snapshot),
            KubeletRestart.For(run),
            run.Wanted
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return connector.ReachAsync(desired.Spec.Nodes, cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        await guard.BackUpAsync(cancellationToken);
        await guard.ThrowIfChangedAsync(cancellationToken);
        var planned = actions.ToLookup(action => action.Target);
        await recovery.RunAsync(planned, cancellationToken);
        await NodeTasks.WhenAllAsync([.. desired.Spec.Workers], node =>
            kubelet.RunAsync(node, planned[node.Name].First(), cancellationToken)
        );
    }
}
