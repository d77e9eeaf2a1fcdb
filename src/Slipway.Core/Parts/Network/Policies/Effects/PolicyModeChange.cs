using Slipway.Core.Cilium;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Prepares a Cilium release change. If it starts policy enforcement, each node tests that first; if it ends enforcement,
/// all nodes open at once.
/// </summary>
internal sealed class PolicyModeChange(PoliciesPhase policies, EnforcementTrial trial, DesiredState desired, IFacts latest)
{
    public static PolicyModeChange For(RunContext run) => new(PoliciesPhase.For(run), EnforcementTrial.For(run), run.Wanted, run.Facts);

    /// <summary>Whether policies only count now, and are enforced afterwards.</summary>
    public bool EndsAudit => latest.Cluster.Release is { } live && CiliumPlanner.EndsAudit(live.Values, desired.CiliumValues);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (EndsAudit)
        {
            await policies.PrepareAsync(cancellationToken);
            await trial.RunAsync(cancellationToken);
        }
        else if (latest.Cluster.Release is { } live && CiliumPlanner.EndsAudit(desired.CiliumValues, live.Values))
        {
            await policies.StopEnforcingAsync(cancellationToken);
        }
    }

    /// <summary>An upgrade may overwrite an edit that switched policies off, so corrected policies must be there first.</summary>
    public async Task PrepareUpgradeAsync(CancellationToken cancellationToken)
    {
        if (latest.Cluster.ReleaseDrift.TouchesEnforcement && !CiliumPlanner.IsAudit(desired.CiliumValues) && !EndsAudit)
        {
            await policies.PrepareAsync(cancellationToken);
        }

        await PrepareAsync(cancellationToken);
    }
}
