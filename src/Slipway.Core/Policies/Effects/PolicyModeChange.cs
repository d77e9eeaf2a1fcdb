using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Prepares a Cilium release change. If it starts policy enforcement, each node tests that first; if it ends enforcement,
/// all nodes open at once.
/// </summary>
internal sealed class PolicyModeChange(PoliciesPhase policies, EnforcementTrial trial, RunState state)
{
    /// <summary>Whether policies only count now, and are enforced afterwards.</summary>
    public bool EndsAudit => state.Cluster.Release is { } live && CiliumPlanner.EndsAudit(live.Values, state.Desired.CiliumValues);

    /// <param name="planner">Finds what differs from the live policies.</param>
    public async Task PrepareAsync(
        Func<DesiredState, ObservedState, IReadOnlyList<PlannedAction>> planner,
        CancellationToken cancellationToken
    )
    {
        if (EndsAudit)
        {
            await policies.PrepareAsync(planner, cancellationToken);
            await trial.RunAsync(cancellationToken);
        }
        else if (state.Cluster.Release is { } live && CiliumPlanner.EndsAudit(state.Desired.CiliumValues, live.Values))
        {
            await policies.StopEnforcingAsync(cancellationToken);
        }
    }
}
