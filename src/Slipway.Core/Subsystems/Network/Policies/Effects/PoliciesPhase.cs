using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Policies.Effects;

/// <summary>Applies namespaces and network policies server-side, and reads their status back.</summary>
internal sealed class PoliciesPhase(
    PolicyFacts facts,
    ManifestApplier applier,
    PolicyStatus status,
    EnforcementStop stop,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log
) : Phase
{
    public static PoliciesPhase For(RunContext run) =>
        new(
            PolicyFacts.For(run),
            ManifestApplier.For(run),
            PolicyStatus.For(run),
            EnforcementStop.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log
        );

    public override ObjectFacts Objects => facts;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count > 0)
        {
            FormerFiles.KeepPolicies(effects, latest.Cluster);
        }

        var manifests = AuditedPolicies.For(desired, latest.Cluster).Policies.ToDictionary(manifest => manifest.Id.ToString());
        foreach (var action in actions)
        {
            await effects.EffectAsync(action, () =>
                action.Kind == ActionKind.Delete
                    ? applier.DeleteAsync(action, cancellationToken)
                    : applier.ApplyAsync(manifests[action.Target], cancellationToken)
            );
        }
    }

    /// <summary>
    /// Applies the policies before Cilium starts to enforce them, so that the trial tests the final rules. All DNS names stay allowed until
    /// the trial has passed.
    /// </summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await KeepAsync(cancellationToken);
        var actions = PolicyPlanner.Plan(AuditedPolicies.For(desired, latest.Cluster), latest.Snapshot());
        await ApplyAsync([.. actions.Select(action => action with { Phase = PhaseIds.Policies })], cancellationToken);
    }

    /// <summary>Switches all nodes to audit mode at once, before the agents restart in that mode one at a time.</summary>
    public async Task StopEnforcingAsync(CancellationToken cancellationToken)
    {
        await KeepAsync(cancellationToken);
        var dead = desired.LeftOut.Select(latest.Cluster.NodeFor).Where(node => node is { IsLost: true }).Select(node => node!.Name);
        foreach (var problem in (await stop.RunAsync([.. dead], cancellationToken)).Problems)
        {
            log.Notice($"still enforces policies until Cilium's agent restarts: {problem}", warning: true);
        }
    }

    /// <summary>
    /// Saves the live policies for a rollback, even if none has changed, because rolling back the audit mode also needs the matching
    /// policies.
    /// </summary>
    private async Task KeepAsync(CancellationToken cancellationToken)
    {
        await ObserveAsync(cancellationToken);
        FormerFiles.KeepPolicies(effects, latest.Cluster);
    }

    public override Verification Verify() => status.Verify();
}
