namespace Slipway.Core.Running;

/// <summary>
/// An entry in the phase list of <see cref="UpPhases"/>. Its actions are planned by a pure function, so that the plan shown to an operator
/// and the executed plan cannot differ.
/// </summary>
/// <param name="Id">One of <see cref="PhaseIds"/>. It appears in plans, journals and events.</param>
/// <param name="Title">The name that is shown to the operator.</param>
/// <param name="Planner">Plans the remaining actions from desired and observed state; null for a phase that changes nothing.</param>
/// <param name="Create">Creates the object that runs the phase.</param>
internal sealed record PhaseDefinition(
    string Id,
    string Title,
    Func<DesiredState, ObservedState, IReadOnlyList<PlannedAction>>? Planner,
    Func<RunContext, Phase> Create
)
{
    /// <summary>
    /// True if this phase may change targets outside the run's scope. Its planner derives those targets from the nodes in scope.
    /// </summary>
    public bool ReachesOthers { get; init; }

    /// <summary>True if an earlier phase of the run creates the validators' missing StatefulSets.</summary>
    public bool FollowsStatefulSetCreation { get; init; }

    public IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        if (Planner is null)
        {
            return [];
        }

        var inScope = Planner(desired, observed)
            .Where(action => ReachesOthers || desired.Allows(Id, action.TargetKey))
            .Where(action => desired.Steps?.Contains((Id, action.TargetKey)) != false)
            .Select(action => desired.SecretPlaces.Mask(action with { Phase = Id }));
        return [.. inScope.Select(action => SwitchAnnouncement.AddTo(action, desired.Spec, observed, FollowsStatefulSetCreation))];
    }
}
