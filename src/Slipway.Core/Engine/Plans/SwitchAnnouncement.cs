namespace Slipway.Core.Planning;

/// <summary>
/// Adds a note to each planned action that stops a validator of a pair. The note says whether the staked identity first moves to the other
/// node.
/// </summary>
internal static class SwitchAnnouncement
{
    /// <summary>Adds consequences if the action stops a validator of a pair. The action's phase must be set.</summary>
    /// <param name="createsSetsFirst">True if the run creates missing StatefulSets before this action.</param>
    public static PlannedAction AddTo(PlannedAction action, ClusterSpec spec, ObservedState observed, bool createsSetsFirst = false)
    {
        var stopsValidator =
            action.Cost is ActionCost.Reboot or ActionCost.Upgrade || action.Phase is PhaseIds.ValidatorRestart or PhaseIds.Drain;
        if (!stopsValidator || spec.ValidatorOn(action.Node) is not { Nodes: [var first, var second] } validator)
        {
            return action;
        }

        var partner = first == action.Node ? second : first;
        var ifHolder = $"if this node is the holder of {validator.Name} at that point";
        var pair = observed.Cluster.Pairs?.FirstOrDefault(seen => seen.Name == validator.Name);
        if (!createsSetsFirst && pair?.On(action.Target) is not null && pair.On(partner) is null)
        {
            return Add(
                $"{partner} has no StatefulSet of {validator.Name}: {ifHolder}, the identity cannot move, "
                    + "and no node votes while this node is down",
                "'slipway up' creates the missing StatefulSet, but only after its own reboots and upgrades"
            );
        }

        // The upgrade of a blank machine completes its install, so no validator runs there yet.
        var completesInstall = action.Cost == ActionCost.Upgrade && observed.Nodes.GetValueOrDefault(action.Target) is { IsBlank: true };
        if (!completesInstall && FindProblem(spec.Nodes.First(node => node.Name == partner), pair, observed) is { } problem)
        {
            return Add(
                $"{partner} {problem} now: {ifHolder} and {partner} still cannot take the identity, "
                    + "the run fails without stopping the validator",
                $"unless this run fixes {partner}, fix it first; with --skip-catch-up the holder stops anyway, and no node votes meanwhile"
            );
        }

        return Add($"{ifHolder}, the identity first moves to {partner}");

        PlannedAction Add(params string[] consequences) => action with { Consequences = [.. action.Consequences, .. consequences] };
    }

    private static string? FindProblem(NodeSpec node, PairObservation? pair, ObservedState observed) =>
        observed.Nodes.GetValueOrDefault(node.Name) switch
        {
            { IsBlank: true } => "is in maintenance mode",
            { Mode: NodeMode.Unreachable } => "is unreachable",
            _ when observed.Cluster.NodeFor(node) is { Ready: false } => "is not ready",
            _ when pair?.On(node.Name) is { IsStopped: true } => "is stopped on purpose",
            _ => null,
        };
}
