using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>
/// Plans the end of an audit mode that was set on the Cilium agents, and not in the Helm release. Only a restart ends it.
/// </summary>
internal static class EnforcementPlanner
{
    public static PlannedAction Restart { get; } =
        PlannedAction.Execute(CiliumPlanner.Target, "test enforced policies, and restart the agents that are in audit mode") with
        {
            TargetKind = TargetKind.Release,
            Risks = Risks.Restart | Risks.Network,
            Consequences =
            [
                "packets that no policy allows are dropped",
                "Jupiter's pods cannot resolve names for up to 20 s while their node's agent restarts",
            ],
        };

    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        observed.Cluster.SwitchedToAudit.Count > 0 && !CiliumPlanner.IsAudit(desired.CiliumValues) ? [Restart] : [];
}
