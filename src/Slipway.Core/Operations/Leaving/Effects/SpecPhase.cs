using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Writes the spec: a run that is cut off before finds in it what it still has to do.</summary>
internal sealed class SpecPhase(SpecEdit edit, EffectRecorder effects) : Phase
{
    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await effects.EffectAsync(action, () =>
            {
                edit.Write();
                return Task.CompletedTask;
            });
        }
    }
}
