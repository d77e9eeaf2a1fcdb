using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Deletes the Node. Kubernetes then deletes what is left of its pods.</summary>
internal sealed class DeleteNodePhase(
    Departure departure,
    ICluster kubernetes,
    KubernetesFacts facts,
    IFacts latest,
    EffectRecorder effects
) : Phase
{
    public override Task ObserveAsync(CancellationToken cancellationToken) => facts.AwaitAsync(_ => Task.CompletedTask, cancellationToken);

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var name = DeparturePlanner.FindNode(departure, latest.Snapshot())!.Name;
            await effects.EffectAsync(action, () =>
                facts.AwaitAsync(token => kubernetes.DeleteAsync(new ManifestId("v1", "Node", "", name), token), cancellationToken)
            );
        }
    }
}
