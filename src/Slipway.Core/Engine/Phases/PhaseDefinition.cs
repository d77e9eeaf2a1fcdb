namespace Slipway.Core.Running;

/// <summary>
/// A phase as <see cref="DayZero"/> lists it. Its actions are planned by a pure function, so that the plan an operator saw and the
/// plan that is carried out cannot be two things.
/// </summary>
/// <param name="Id">One of <see cref="PhaseIds"/>, as plans, journals and events carry it.</param>
/// <param name="Title">As an operator reads it.</param>
/// <param name="Planner">Plans the remaining actions from desired and observed state; null for a phase that changes nothing.</param>
/// <param name="Create">Makes what carries it out.</param>
internal sealed record PhaseDefinition(
    string Id,
    string Title,
    Func<DesiredState, ObservedState, IReadOnlyList<PlannedAction>>? Planner,
    Func<RunContext, Phase> Create
)
{
    /// <summary>True when a run for some nodes may change others here.</summary>
    public bool ReachesOthers { get; init; }

    public IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        Planner is null
            ? []
            :
            [
                .. Planner(desired, observed)
                    .Where(action => ReachesOthers || desired.Allows(Id, action.TargetKey))
                    .Where(action => desired.Steps?.Contains((Id, action.TargetKey)) != false)
                    .Select(action => WithSwitch(action with { Phase = Id }, desired)),
            ];

    /// <summary>Whatever stops a validator passes its gate, and the gate moves a staked identity to the spare.</summary>
    private static PlannedAction WithSwitch(PlannedAction action, DesiredState desired) =>
        (action.Cost is ActionCost.Reboot or ActionCost.Upgrade || action.Phase is PhaseIds.ValidatorRestart or PhaseIds.Drain)
        && desired.Spec.ValidatorOn(action.Node) is { Nodes: [var first, var second] } validator
            ? action with
            {
                Consequences =
                [
                    .. action.Consequences,
                    $"if it is the holder of {validator.Name} then, the identity first moves to {(first == action.Node ? second : first)}",
                ],
            }
            : action;
}
