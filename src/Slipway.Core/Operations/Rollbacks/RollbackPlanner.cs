using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;

namespace Slipway.Core.Rollbacks;

/// <summary>Plans the rollback of Cilium's release.</summary>
internal static class RollbackPlanner
{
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
