using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.Configs.Effects;

/// <summary>Changes a node's network before the rest of its config.</summary>
internal sealed class NetworkChanger(NetworkTrialRunner trials, ConfigSender sender, DesiredState desired, EffectRecorder effects)
{
    public static NetworkChanger For(RunContext run) => new(NetworkTrialRunner.For(run), ConfigSender.For(run), run.Wanted, run.Effects);

    /// <summary>Tries the new network and, where the rest needs a reboot, keeps it before that.</summary>
    public async Task ChangeAsync(NodeSpec node, NodeObservation before, NetworkTrial trial, CancellationToken cancellationToken)
    {
        var wanted = desired.Configs[node.Name];

        // The node may have been upgraded since the plan was made, but not since it was observed.
        var first =
            trial.AheadOfReboot && ConfigPlanner.Start(before, wanted) is { } live
                ? NetworkFirst.Select(live, wanted.Reveal(), before.Talos)
                : null;
        if (first is null)
        {
            await TryAsync(node, wanted, trial, cancellationToken);
            return;
        }

        effects.Keep($"configs/{node.Name}.network-first.yaml", ConfigRedactor.Redact(first.Reveal()));
        await TryAsync(node, first, trial, cancellationToken);
        await effects.StepAsync(node.Name, "confirm the new network settings; changes that need a reboot follow", () =>
            sender.SendAsync(node, first, before.Mode, ApplyMode.NoReboot, cancellationToken)
        );
    }

    private Task TryAsync(NodeSpec node, Sensitive config, NetworkTrial trial, CancellationToken cancellationToken) =>
        effects.StepAsync(node.Name, $"test the new network settings, {trial.Note}", () =>
            trials.RunAsync(node, config, trial, cancellationToken)
        );
}
