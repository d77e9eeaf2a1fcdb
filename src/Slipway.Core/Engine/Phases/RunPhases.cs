using System.ComponentModel;

namespace Slipway.Core.Running;

/// <summary>The phases of an operation, in their order.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunPhases
{
    internal RunPhases(params IReadOnlyList<PhaseDefinition> all) => All = all;

    internal IReadOnlyList<PhaseDefinition> All { get; }

    /// <summary>Called before the first phase, to store files in the run's directory.</summary>
    internal Action<EffectRecorder>? Begin { get; init; }

    /// <summary>True for an 'up' run, which applies the spec and resumes a preceding unfinished run.</summary>
    internal bool IsUp { get; init; }

    /// <summary>True if the phases run even when the plan is empty.</summary>
    internal bool AlwaysRuns
    {
        get => field || Verifies;
        init;
    }

    /// <summary>The description of the run that is recorded for the daemon; null to record nothing.</summary>
    internal OperatorRunInfo? Work { get; init; }

    /// <summary>Computes what is still pending after the last phase. The run's report takes its warnings from this plan.</summary>
    internal Func<DesiredState, ObservedState, Plan>? Remaining { get; init; }

    /// <summary>True when the run ends with a check of the cluster.</summary>
    internal bool Verifies => All.Any(phase => phase.Id == PhaseIds.Verify);

    /// <summary>Plans the actions of the phases.</summary>
    public IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [.. All.SelectMany(phase => phase.Plan(desired, observed))];
}
