using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Starts etcd again from a snapshot. All control planes lose their data at the same time: one that came back alone would join those that
/// still have theirs.
/// </summary>
internal sealed class EtcdRecovery(
    string snapshot,
    EtcdDataWipe wipe,
    ClusterLock held,
    EtcdStarter starter,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects
)
{
    public static EtcdRecovery For(RunContext run, string snapshot) =>
        new(snapshot, EtcdDataWipe.For(run), run.Lock, EtcdStarter.For(run), run.Wanted, run.Facts, run.Effects);

    public async Task RunAsync(ILookup<string, PlannedAction> planned, CancellationToken cancellationToken)
    {
        await NodeTasks.WhenAllAsync([.. desired.Spec.ControlPlanes], node =>
            effects.EffectAsync(planned[node.Name].First(), () => wipe.RunAsync(node, latest.Nodes[node.Name], cancellationToken))
        );
        if (desired.Spec.ControlPlanes.FirstOrDefault(node => latest.Nodes[node.Name].EtcdMemberId is not null) is { } member)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{member.Name} still is a member of etcd, so no other cluster was started")
            {
                Node = member.Name,
                Hint = "run the same command again",
            };
        }

        held.ExpectFormerData();
        var first = EtcdBootstrap.Choose(desired.Spec, latest.Nodes);
        await effects.EffectAsync(planned[RestorePlanner.Target].First(), () => starter.RecoverAsync(first, snapshot, cancellationToken));
    }
}
