using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals.Effects;

namespace Slipway.Core.Running;

/// <summary>Connects to the nodes, and then takes the work that has to wait for a control plane out of the run.</summary>
internal sealed class UpConnectPhase(RunContext run) : Phase
{
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await new ConnectPhase(run).ObserveAsync(cancellationToken);
        EtcdProblems.ThrowIfSplit(run.Wanted.Spec, run.Facts.Snapshot());
        var skipped = run.Wanted.LeftOut.Where(node => node.Role == NodeRole.ControlPlane).ToList();
        if (skipped.Count == 0 && run.Wanted.ActiveControlPlanes.Count() != 2)
        {
            return;
        }

        await DayZero.Gatherer(run).ObserveAllAsync(cancellationToken);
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
