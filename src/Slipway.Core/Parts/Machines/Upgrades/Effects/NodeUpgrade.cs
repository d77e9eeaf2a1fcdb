using Slipway.Core.Installers;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Upgrades one node, unless somebody else has done it meanwhile.</summary>
internal sealed class NodeUpgrade(
    UpgradeStage stage,
    SettledNode settled,
    NodeUpgrader upgrader,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log
)
{
    public static NodeUpgrade For(RunContext run, UpgradeStage stage) =>
        new(stage, SettledNode.For(run), NodeUpgrader.For(run, stage), run.Wanted, run.Facts, run.Effects, run.Log);

    public async Task RunAsync(NodeSpec node, PlannedAction action, CancellationToken cancellationToken)
    {
        var before = await settled.ReachAsync(node, cancellationToken);
        if (UpgradePlanner.ForNode(stage, desired.Spec, node, before, latest.Local) is null)
        {
            log.Notice($"{node.Name}: already upgraded by somebody else; skipping it");
            return;
        }

        FormerFiles.KeepTalos(effects, before);
        await effects.EffectAsync(action, () =>
            upgrader.UpgradeAsync(node, NodeImage.Select(desired.Spec, node), before, cancellationToken)
        );
    }
}
