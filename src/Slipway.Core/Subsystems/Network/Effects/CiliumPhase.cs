using Slipway.Core.Policies.Effects;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// Installs or upgrades Cilium. The first install is time-critical: Talos' boot sequence waits for a CNI, and reboots the node if that
/// takes too long.
/// </summary>
internal sealed class CiliumPhase(
    CiliumInstaller installer,
    PolicyModeChange mode,
    RolloutFinisher rollout,
    CiliumStatus status,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    Action throwIfHarmful
) : Phase
{
    public static CiliumPhase For(RunContext run, Action throwIfHarmful) =>
        new(
            CiliumInstaller.For(run),
            PolicyModeChange.For(run),
            RolloutFinisher.For(run),
            CiliumStatus.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            throwIfHarmful
        );

    public override ObjectFacts Objects => installer.Facts;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        throwIfHarmful();
        if (!CiliumPlanner.NeedsHelm(desired, latest.Cluster))
        {
            var isForeign = latest.Cluster.Release?.Owner is not null;
            await effects.EffectAsync(actions[0], () =>
                isForeign ? mode.PrepareAsync(cancellationToken) : rollout.RunAsync(cancellationToken)
            );
            return;
        }

        KeepInJournal(effects, desired, latest.Cluster);
        await mode.PrepareUpgradeAsync(cancellationToken);

        var wasUnfinished = latest.Cluster.Release is { Status: not "deployed" };
        await UpgradeAsync();
        // Certificates are not read while a release is unfinished, so a due renewal is only detected after the first upgrade.
        if (wasUnfinished && HubbleCertificates.FindDue(desired, latest.Cluster).Count > 0)
        {
            await UpgradeAsync();
        }

        await rollout.RunAsync(cancellationToken);

        async Task UpgradeAsync()
        {
            await effects.EffectAsync(actions[0], () => installer.UpgradeAsync(cancellationToken));
            await ObserveAsync(cancellationToken);
        }
    }

    public override Verification Verify() => status.Verify();

    /// <summary>Records the running release for a rollback, and the masked values that replace it.</summary>
    public static void KeepInJournal(EffectRecorder effects, DesiredState desired, ClusterObservation cluster)
    {
        FormerFiles.KeepRelease(effects, desired, cluster.Release);
        var values = CiliumPlanner.GetHelmValues(desired, cluster);
        effects.Keep("configs/cilium-values.yaml", desired.SecretPlaces.Redact(ValueDiff.Document, CiliumValues.ToYaml(values)));
    }
}
