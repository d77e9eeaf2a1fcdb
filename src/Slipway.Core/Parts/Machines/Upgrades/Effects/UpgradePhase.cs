using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Brings installed nodes to the image that the spec wants.</summary>
internal sealed class UpgradePhase(
    LocalFacts local,
    SettledNode settled,
    UpgradeOrder order,
    DesiredState desired,
    IFacts latest,
    RunClock clock
) : Phase
{
    public static UpgradePhase For(RunContext run, UpgradeStage stage) =>
        new(LocalFacts.For(run), SettledNode.For(run), UpgradeOrder.For(run, stage), run.Wanted, run.Facts, run.Clock);

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await Parallel.ForEachAsync(
            desired.Spec.Nodes.Where(node =>
                latest.Nodes.GetValueOrDefault(node.Name) is { Stage: NodeStage.Upgrading or NodeStage.Rebooting or NodeStage.ShuttingDown }
            ),
            clock.Parallel(cancellationToken),
            async (node, token) => await settled.WaitAsync(node, token)
        );
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        order.UpgradeAsync(actions, cancellationToken);
}
