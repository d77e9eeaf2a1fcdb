using Slipway.Core.Cilium;
using Slipway.Core.Reporting;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Prepares a Cilium release change. If it starts policy enforcement, each node tests that first; if it ends enforcement,
/// all nodes open at once.
/// </summary>
internal sealed class PolicyModeChange(
    PoliciesPhase policies,
    AgentConditions agents,
    EnforcementTrial trial,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    public static PolicyModeChange For(RunContext run) =>
        new(PoliciesPhase.For(run), AgentConditions.For(run), EnforcementTrial.For(run), run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>Whether policies only count now, and are enforced afterwards.</summary>
    public bool EndsAudit => latest.Cluster.Release is { } live && CiliumPlanner.EndsAudit(live.Values, desired.CiliumValues);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (EndsAudit)
        {
            await policies.PrepareAsync(cancellationToken);
            // Else the trial might pass with the former policies.
            var poller = new ConditionPoller(log, clock.Time, clock.Options);
            await poller.WaitAsync(PhaseIds.Cilium, [.. agents.CreateLoaded()], clock.Options.PolicyTimeout, cancellationToken);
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
