namespace Slipway.Core.Planning;

/// <summary>Tells the reader of a plan whether the identity moves to the spare before an action stops the holder.</summary>
internal static class SwitchAnnouncement
{
    /// <summary>Adds consequences if the action stops a validator of a pair. The action's phase must be set.</summary>
    public static PlannedAction AddTo(PlannedAction action, ClusterSpec spec, ObservedState observed)
    {
        var stopsValidator =
            action.Cost is ActionCost.Reboot or ActionCost.Upgrade || action.Phase is PhaseIds.ValidatorRestart or PhaseIds.Drain;
        if (!stopsValidator || spec.ValidatorOn(action.Node) is not { Nodes: [var first, var second] } validator)
        {
            return action;
        }

        var partner = first == action.Node ? second : first;
        var ifHolder = $"if this node is the holder of {validator.Name} at that point";

        // A run creates missing StatefulSets after its reboots and upgrades, but before it restarts validators.
        if (action.Phase != PhaseIds.ValidatorRestart && IsOnlyMember(action.Target, validator, observed))
        {
            return Add(
                $"{partner} has no StatefulSet of {validator.Name}: {ifHolder}, the identity cannot move, "
                    + "and no node votes while this node is down",
                "'slipway up' creates the missing StatefulSet, but only after its own reboots and upgrades"
            );
        }

        // The upgrade of a blank machine completes its install, so no validator runs there yet.
        var completesInstall = action.Cost == ActionCost.Upgrade && observed.Nodes.GetValueOrDefault(action.Target) is { IsBlank: true };
        if (!completesInstall && FindProblem(spec.Nodes.First(node => node.Name == partner), observed) is { } problem)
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

    /// <summary>True if only this node of the pair has a StatefulSet. False if the StatefulSets have not been read.</summary>
    private static bool IsOnlyMember(string node, ValidatorSpec validator, ObservedState observed)
    {
        var pair = observed.Cluster.Pairs?.FirstOrDefault(seen => seen.Name == validator.Name);
        return pair?.On(node) is not null && validator.Nodes.Any(other => pair.On(other) is null);
    }

    private static string? FindProblem(NodeSpec node, ObservedState observed) =>
        observed.Nodes.GetValueOrDefault(node.Name) switch
        {
            { IsBlank: true } => "is in maintenance mode",
            { Mode: NodeMode.Unreachable } => "is unreachable",
            _ when observed.Cluster.NodeFor(node) is { Ready: false } => "is not ready",
            _ => null,
        };
}
