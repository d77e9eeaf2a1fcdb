using Slipway.Core.Rollouts;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Upgrades installed nodes to the spec's image. No upgrade starts if any of them is refused.</summary>
internal sealed class UpgradePhase(
    LocalFacts local,
    Rollout rollout,
    NodeUpgrader upgrader,
    DesiredState desired,
    IFacts latest,
    RunClock clock
) : Phase
{
    public static UpgradePhase For(RunContext run, UpgradeStage stage) =>
        new(LocalFacts.For(run), Rollout.For(run, ValidatorGate.For(run)), NodeUpgrader.For(run, stage), run.Wanted, run.Facts, run.Clock);

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await Parallel.ForEachAsync(
            desired.ActiveNodes.Where(node =>
                latest.Nodes.GetValueOrDefault(node.Name) is { Stage: NodeStage.Upgrading or NodeStage.Rebooting or NodeStage.ShuttingDown }
            ),
            clock.Parallel(cancellationToken),
            async (node, token) => await rollout.AwaitSettledAsync(node, token)
        );
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (UpgradeRefusals.Find(actions, desired, latest.Snapshot()).FirstOrDefault() is { } refusal)
        {
            var node = desired.Spec.Nodes.First(node => node.Name == refusal.Nodes[0]);
            throw new SlipwayException(FailureReason.Unsafe, $"{node.Name} ({node.Address}): {refusal.Message}")
            {
                Node = node.Name,
                Expected = refusal.Expected,
                Found = refusal.Found,
                Step = refusal.Step.Append("; no node was upgraded"),
            };
        }

        return rollout.RunAsync(actions, upgrader, cancellationToken);
    }
}
