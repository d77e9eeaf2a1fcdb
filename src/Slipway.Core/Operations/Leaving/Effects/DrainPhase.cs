using Slipway.Core.Draining.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Moves the node's pods elsewhere.</summary>
internal sealed class DrainPhase(NodeSpec node, NodeDrain drain, EffectRecorder effects) : Phase
{
    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await drain.CheckAsync([node], cancellationToken);
            await effects.EffectAsync(action, () => drain.DrainAsync(node, cancellationToken));
        }
    }
}

/// <summary>Stands in the place of a drain that was turned off: a validator is still not stopped before it is idle.</summary>
internal sealed class RestartWindowPhase(Departure departure, NodeDrain drain, IFacts latest) : Phase
{
    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        DeparturePlanner.HasPods(departure, latest.Snapshot())
            ? drain.AwaitValidatorAsync(departure.Node, cancellationToken)
            : Task.CompletedTask;
}
