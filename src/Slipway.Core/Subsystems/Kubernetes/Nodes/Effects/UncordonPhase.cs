namespace Slipway.Core.Draining.Effects;

/// <summary>
/// Uncordons nodes that an interrupted run left cordoned for a reboot. Runs before the Cilium phase, whose pods need schedulable nodes.
/// </summary>
internal sealed class UncordonPhase(KubernetesFacts facts, ICluster kubernetes, DesiredState desired, IFacts latest, EffectRecorder effects)
    : Phase
{
    public static UncordonPhase For(RunContext run) => new(KubernetesFacts.For(run), run.Kubernetes, run.Wanted, run.Facts, run.Effects);

    public override Task ObserveAsync(CancellationToken cancellationToken) => facts.AwaitAsync(_ => Task.CompletedTask, cancellationToken);

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var node = desired.Spec.Nodes.First(node => node.Name == action.Target);
            await effects.EffectAsync(action, () =>
                facts.AwaitAsync(
                    token => kubernetes.UncordonAsync(latest.Cluster.NodeFor(node)?.Name ?? node.Name, token),
                    cancellationToken
                )
            );
        }
    }
}
