using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.MachineConfig;

namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// Installs Cilium inside the window that Talos leaves: its boot waits for a CNI, and a boot that lasts too long ends in a reboot.
/// </summary>
internal sealed class CiliumPhase(
    CiliumInstaller installer,
    PolicyModeChange mode,
    CiliumStatus status,
    RunState state,
    EffectRecorder effects
) : Phase
{
    public override ObjectFacts Objects => installer.Facts;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        HarmfulChanges.ThrowIfAny(state);
        installer.WarnAboutBootTimeout();
        FormerFiles.KeepRelease(effects, state.Cluster.Release);
        effects.Keep("configs/cilium-values.yaml", ConfigRedactor.RedactOther(CiliumValues.ToYaml(state.Desired.CiliumValues)));
        await mode.PrepareUpgradeAsync(cancellationToken);

        await effects.EffectAsync(actions[0], () => installer.UpgradeAsync(cancellationToken));
        await ObserveAsync(cancellationToken);
    }

    public override Verification Verify() => status.Verify();
}
