using Slipway.Core.Observing;
using Slipway.Core.Planning;

namespace Slipway.Core.Running;

/// <summary>The phases of another run than 'up', such as one that goes back to a former state or takes nodes out.</summary>
public sealed class RunPhases
{
    internal RunPhases(params IReadOnlyList<PhaseDefinition> all) => All = all;

    internal IReadOnlyList<PhaseDefinition> All { get; }

    /// <summary>Called before the first phase, to keep files beside the record of the run.</summary>
    internal Action<EffectRecorder>? Begin { get; init; }

    /// <summary>Plans the actions of the phases.</summary>
    public IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [.. All.SelectMany(phase => phase.Plan(desired, observed))];
}
