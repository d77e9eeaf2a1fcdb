using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades.Effects;
using Slipway.MachineConfig;

namespace Slipway.Core.Configs.Effects;

/// <summary>Brings one config onto a node, with the reboot that it needs. A node that has to reboot is drained first.</summary>
internal sealed class ConfigDelivery(NetworkChanger network, DrainedReboot drained, ConfigSender sender, NodeReboot reboot, RunLog log)
{
    public static ConfigDelivery For(RunContext run) =>
        new(NetworkChanger.For(run), DrainedReboot.For(run), ConfigSender.For(run), NodeReboot.For(run), run.Log);

    public async Task DeliverAsync(
        NodeSpec node,
        Sensitive config,
        NodeObservation before,
        PlannedAction action,
        CancellationToken cancellationToken
    )
    {
        log.Report(node, "sending the machine config");
        var apply = ApplyMode.Auto;
        if (before.Mode == NodeMode.Configured && action.Trial is { Refusal: null } trial)
        {
            await network.ChangeAsync(node, before, trial, cancellationToken);
            apply = ApplyMode.NoReboot;
        }

        if (action.Cost != ActionCost.Reboot)
        {
            await SendAsync(apply);
            return;
        }

        // Talos does not drain a node for a changed config.
        await drained.RunAsync(
            node,
            before,
            async () =>
            {
                // Staged, so that a run which ends before the reboot leaves a node that says what it still needs.
                await SendAsync(ApplyMode.Staged);
                await reboot.RunAsync(node, before, "reboot into the new config", cancellationToken);
            },
            cancellationToken
        );

        async Task SendAsync(ApplyMode mode)
        {
            var outcome = await sender.SendAsync(node, config, before.Mode, mode, cancellationToken);
            foreach (var warning in outcome?.Warnings ?? [])
            {
                log.Notice($"{node.Name}: {warning}", warning: true);
            }
        }
    }
}
