using Slipway.Core.Cilium;
using Slipway.Core.Observing.Effects;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Prepares a Cilium release change. If it starts policy enforcement, each node tests that first; if it ends enforcement,
/// all nodes open at once.
/// </summary>
internal sealed class PolicyModeChange(PoliciesPhase policies, EnforcementTrial trial, RunState state)
{
    /// <summary>Whether policies only count now, and are enforced afterwards.</summary>
    public bool EndsAudit => state.Cluster.Release is { } live && CiliumPlanner.EndsAudit(live.Values, state.Desired.CiliumValues);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (EndsAudit)
        {
            await policies.PrepareAsync(cancellationToken);
            await trial.RunAsync(cancellationToken);
        }
        else if (state.Cluster.Release is { } live && CiliumPlanner.EndsAudit(state.Desired.CiliumValues, live.Values))
        {
            await policies.StopEnforcingAsync(cancellationToken);
        }
    }

    /// <summary>An upgrade may overwrite an edit that switched policies off, so corrected policies must be there first.</summary>
    public async Task PrepareUpgradeAsync(CancellationToken cancellationToken)
    {
        if (state.Cluster.ReleaseDrift.TouchesEnforcement && !CiliumPlanner.IsAudit(state.Desired.CiliumValues) && !EndsAudit)
        {
            await policies.PrepareAsync(cancellationToken);
        }

        await PrepareAsync(cancellationToken);
    }
}
