namespace Slipway.Core.Planning;

/// <summary>Tells the reader of a plan that the identity moves to the spare before an action stops the holder.</summary>
internal static class SwitchAnnouncement
{
    /// <summary>Adds consequences if the action stops a validator of a pair. The action's phase must be set.</summary>
    /// <param name="observed">Shows whether the other node is down. Null for a run that may install or repair that node first.</param>
    public static PlannedAction AddTo(PlannedAction action, ClusterSpec spec, ObservedState? observed = null)
    {
        var stopsValidator =
            action.Cost is ActionCost.Reboot or ActionCost.Upgrade || action.Phase is PhaseIds.ValidatorRestart or PhaseIds.Drain;
        if (!stopsValidator || spec.ValidatorOn(action.Node) is not { Nodes: [var first, var second] } validator)
        {
            return action;
        }

        var partner = first == action.Node ? second : first;
        var ifHolder = $"if this node is the holder of {validator.Name} at that point";
        if (observed is null || FindProblem(spec.Nodes.First(node => node.Name == partner), observed) is not { } problem)
        {
            return action with { Consequences = [.. action.Consequences, $"{ifHolder}, the identity first moves to {partner}"] };
        }

        var failure =
            $"{partner} {problem}: {ifHolder} and {partner} cannot take the identity, the run fails without stopping the validator";
        var advice = $"fix {partner} first; with --skip-catch-up the holder stops anyway, and no node votes meanwhile";
        return action with { Consequences = [.. action.Consequences, failure, advice] };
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
