using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals.Effects;

namespace Slipway.Core.Running;

/// <summary>Connects to the nodes, refuses a split etcd, and defers the changes that <see cref="DeferralRule"/> blocks.</summary>
internal sealed class UpConnectPhase(RunContext run) : Phase
{
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await new ConnectPhase(run).ObserveAsync(cancellationToken);
        EtcdProblems.ThrowIfSplit(run.Wanted.Spec, run.Facts.Snapshot());
        await DeferBlockedChangesAsync(cancellationToken);
    }

    private async Task DeferBlockedChangesAsync(CancellationToken cancellationToken)
    {
        var skipped = run.Wanted.LeftOut.Where(node => node.Role == NodeRole.ControlPlane).ToList();
        if (skipped.Count == 0 && run.Wanted.ActiveControlPlanes.Count() != 2)
        {
            // DeferralRule cannot apply here, so there is no need to observe the whole cluster.
            return;
        }

        await UpPhases.Gatherer(run).ObserveAllAsync(cancellationToken);
        await NodeFacts.For(run).ObserveAsync(skipped, ObservationDepth.Full, cancellationToken);
        var observed = run.Facts.Snapshot();
        var actions = Planner.Plan(run.Wanted, observed).Actions;
        if (DeferralRule.Find(run.Wanted, observed, actions) is not { } deferral)
        {
            return;
        }

        if (DeferralRule.FindRefusal(deferral, actions) is { } refusal)
        {
            HarmfulChangesCheck.ThrowIfAny([refusal]);
        }

        run.Defer(deferral);
        run.Log.Notice($"{deferral}", warning: true);
    }
}
