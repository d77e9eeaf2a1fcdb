using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;

namespace Slipway.Core.Rollbacks;

/// <summary>Plans the differences from the state before a run that a plan against a spec would miss.</summary>
internal static class RollbackPlanner
{
    /// <summary>Also finds policies that only gained something: towards a spec that is somebody else's, and stays.</summary>
    public static IReadOnlyList<PlannedAction> Policies(DesiredState desired, ObservedState observed)
    {
        var actions = PolicyPlanner.Plan(desired, observed);
        var grown = desired
            .Policies.Where(policy =>
                actions.All(action => action.Target != policy.Id.ToString())
                && observed.Cluster.Objects.GetValueOrDefault(policy.Id) is { } live
                && !ManifestComparison.Covers(FormerPolicy.Create(policy.Id, live).Content, policy.Content)
            )
            .Select(policy => new PlannedAction
            {
                Target = policy.Id.ToString(),
                Kind = ActionKind.Update,
                Cost = ActionCost.Live,
                Summary = "restore: rules were added",
            });
        return [.. actions, .. grown];
    }

    public static IReadOnlyList<PlannedAction> Cilium(FormerRelease former, DesiredState desired, ObservedState observed) =>
        [
            .. CiliumPlanner
                .Plan(desired, observed)
                .Select(action =>
                    action with
                    {
                        Summary = $"roll the release back to revision {former.Revision} ({former.Chart}) with helm",
                        Consequences = [.. action.Consequences, "Cilium's custom resource definitions keep their version"],
                    }
                ),
        ];
}
