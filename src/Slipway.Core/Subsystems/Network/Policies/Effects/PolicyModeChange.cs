using Slipway.Core.Cilium;
using Slipway.Core.Reporting;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Prepares a change of the Cilium release. If the change turns policy enforcement on, each node is tested first. If it turns enforcement
/// off, all nodes switch to audit mode at once.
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

    /// <summary>True if the cluster is in audit mode and this run turns enforcement on.</summary>
    public bool EndsAudit => latest.Cluster.Release is { } live && CiliumPlanner.EndsAudit(live.Values, desired.CiliumValues);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (EndsAudit)
        {
            await ApplyPoliciesAsync(cancellationToken);
            await trial.RunAsync(cancellationToken);
        }
        else if (latest.Cluster.Release is { } live && CiliumPlanner.EndsAudit(desired.CiliumValues, live.Values))
        {
            await policies.StopEnforcingAsync(cancellationToken);
        }
    }

    /// <summary>Applies pending policies and waits for the agents to load them, or a trial could pass with the previous policies.</summary>
    public async Task ApplyPoliciesAsync(CancellationToken cancellationToken)
    {
        await policies.PrepareAsync(cancellationToken);
        var poller = new ConditionPoller(log, clock.Time, clock.Options);
        await poller.WaitAsync(PhaseIds.Cilium, [.. agents.CreateLoaded()], clock.Options.PolicyTimeout, cancellationToken);
    }

    /// <summary>
    /// Prepares a helm upgrade. The upgrade may revert a manual edit that disabled enforcement, so the corrected policies are applied
    /// first.
    /// </summary>
    public async Task PrepareUpgradeAsync(CancellationToken cancellationToken)
    {
        if (latest.Cluster.ReleaseDrift.TouchesEnforcement && !CiliumPlanner.IsAudit(desired.CiliumValues) && !EndsAudit)
        {
            await policies.PrepareAsync(cancellationToken);
        }

        await PrepareAsync(cancellationToken);
    }
}
