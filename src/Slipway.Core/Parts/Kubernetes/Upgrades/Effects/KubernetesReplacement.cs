using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.KubernetesUpgrades.Effects;

/// <summary>Sends a node the config that it has, with other images of Kubernetes. The rest of its new config follows later.</summary>
internal sealed class KubernetesReplacement(
    NodeConnector connector,
    ConfigSender sender,
    DesiredState desired,
    EffectRecorder effects,
    RunLog log
)
{
    public static KubernetesReplacement For(RunContext run) =>
        new(NodeConnector.For(run), ConfigSender.For(run), run.Wanted, run.Effects, run.Log);

    /// <param name="settled">Returns when the node serves with the new images.</param>
    public async Task RunAsync(
        NodeSpec node,
        KubernetesStep step,
        PlannedAction action,
        Func<Task> settled,
        CancellationToken cancellationToken
    )
    {
        var seen = await connector.ReachAsync(node, cancellationToken);
        var changes = KubernetesPlanner.Changes(desired, node, seen).Where(change => step.Parts.Contains(change.Part)).ToList();
        if (changes.Count == 0)
        {
            log.Notice($"{node.Name}: the {step.Title} was already upgraded by somebody else; skipping it");
            return;
        }

        var config = KubernetesImages.Replace(ConfigPlanner.Start(seen, desired.Configs[node.Name])!, changes);
        FormerFiles.KeepConfig(effects, seen);
        effects.Keep($"configs/{node.Name}.kubernetes.yaml", ConfigRedactor.Redact(config));
        await effects.EffectAsync(action, async () =>
        {
            await sender.SendAsync(node, new Sensitive(config), seen.Mode, ApplyMode.NoReboot, cancellationToken);
            await settled();
        });
    }
}
