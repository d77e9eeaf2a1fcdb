namespace Slipway.Core.Planning;

/// <summary>Tells the reader of a plan that the identity moves to the spare before an action stops the holder.</summary>
internal static class SwitchAnnouncement
{
    /// <summary>Adds a consequence if the action stops a validator of a pair. The action's phase must be set.</summary>
    public static PlannedAction AddTo(PlannedAction action, ClusterSpec spec)
    {
        var stopsValidator =
            action.Cost is ActionCost.Reboot or ActionCost.Upgrade || action.Phase is PhaseIds.ValidatorRestart or PhaseIds.Drain;
        if (!stopsValidator || spec.ValidatorOn(action.Node) is not { Nodes: [var first, var second] } validator)
        {
            return action;
        }

        var partner = first == action.Node ? second : first;
        var consequence = $"if this node is the holder of {validator.Name} at that point, the identity first moves to {partner}";
        return action with { Consequences = [.. action.Consequences, consequence] };
    }
}
