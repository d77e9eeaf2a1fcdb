using System.ComponentModel;

namespace Slipway.Core.Running;

/// <summary>The phases of an operation, in their order.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunPhases
{
    internal RunPhases(params IReadOnlyList<PhaseDefinition> all) => All = all;

    internal IReadOnlyList<PhaseDefinition> All { get; }

    /// <summary>Called before the first phase, to keep files beside the record of the run.</summary>
    internal Action<EffectRecorder>? Begin { get; init; }

    /// <summary>True for a run towards the spec, which continues an unfinished one before it.</summary>
    internal bool IsUp { get; init; }

    /// <summary>True for a run that has something to do also when its plan is empty.</summary>
    internal bool AlwaysRuns
    {
        get => field || Verifies;
        init;
    }

    /// <summary>What the daemon is told of the run; null for nothing.</summary>
    internal OperatorWork? Work { get; init; }

    /// <summary>Plans again after the last phase, for the warnings of the report.</summary>
    internal Func<DesiredState, ObservedState, Plan>? Remaining { get; init; }

    /// <summary>True when the run ends with a check of the cluster.</summary>
    internal bool Verifies => All.Any(phase => phase.Id == PhaseIds.Verify);

    /// <summary>Plans the actions of the phases.</summary>
    public IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [.. All.SelectMany(phase => phase.Plan(desired, observed))];
}
