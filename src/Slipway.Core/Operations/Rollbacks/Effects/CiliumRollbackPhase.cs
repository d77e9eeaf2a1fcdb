using Slipway.Core.Cilium.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Running;

namespace Slipway.Core.Rollbacks.Effects;

/// <summary>Rolls the Cilium release back. Where policies begin to drop packets by that, each node tries it first.</summary>
internal sealed class CiliumRollbackPhase(
    int revision,
    CiliumInstaller installer,
    PolicyModeChange mode,
    CiliumStatus status,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects
) : Phase
{
    public static CiliumRollbackPhase For(RunContext run, int revision) =>
        new(revision, CiliumInstaller.For(run), PolicyModeChange.For(run), CiliumStatus.For(run), run.Wanted, run.Facts, run.Effects);

    public override ObjectFacts Objects => installer.Facts;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        FormerFiles.KeepRelease(effects, latest.Cluster.Release);
        if (mode.EndsAudit)
        {
            HarmfulChanges.ThrowIfAny([.. PolicyRefusals.Find(desired, latest.Snapshot())]);
        }

        await mode.PrepareAsync(cancellationToken);

        await effects.EffectAsync(actions[0], () => installer.RollBackAsync(revision, cancellationToken));
        await ObserveAsync(cancellationToken);
    }

    public override Verification Verify() => status.Verify();
}
