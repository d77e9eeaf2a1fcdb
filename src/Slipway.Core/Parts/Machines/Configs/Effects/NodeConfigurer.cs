using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Configs.Effects;

/// <summary>Changes the config of one node, and stays with it until it serves again.</summary>
internal sealed class NodeConfigurer(
    NodeConnector connector,
    ConfigRecord record,
    ConfigDelivery delivery,
    ConfiguredNode configured,
    InstallWatch installs,
    DataGuard guard,
    EffectRecorder effects
)
{
    public static NodeConfigurer For(RunContext run) =>
        new(
            NodeConnector.For(run),
            ConfigRecord.For(run),
            ConfigDelivery.For(run),
            ConfiguredNode.For(run),
            run.Installs,
            DataGuard.For(run),
            run.Effects
        );

    public async Task ConfigureAsync(NodeSpec node, PlannedAction action, CancellationToken cancellationToken)
    {
        // Asked again right before the effect: a machine may have been swapped, or configured by someone, since the plan.
        var before = await connector.ReachAsync(node, cancellationToken);
        var config = record.Keep(node, before);
        var pods = await configured.BeginAsync(node, before, cancellationToken);
        if (before.Mode == NodeMode.Maintenance)
        {
            await installs.BeginAsync(node, before, cancellationToken);
        }

        await guard.CheckConfigAsync(node, action, cancellationToken);
        await effects.EffectAsync(action, () => delivery.DeliverAsync(node, config, before, action, cancellationToken));
        await configured.AwaitReturnAsync(node, before, pods, action.Cost == ActionCost.Reboot, cancellationToken);
    }
}
