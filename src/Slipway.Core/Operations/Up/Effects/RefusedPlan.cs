using System.ComponentModel;
using Slipway.Core.Identity;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Maintenance.Effects;

namespace Slipway.Core.Refusals.Effects;

/// <summary>Predicts whether 'up' would refuse a plan, before anyone is asked to approve it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RefusedPlan
{
    /// <param name="run">A context whose facts have been gathered.</param>
    /// <returns>The error with which the run would be refused; null if it would proceed.</returns>
    public static SlipwayException? Find(RunContext run)
    {
        var narrowed = WithoutSkipped(run);
        return CatchRefusal(PhaseIds.Connect, () => EtcdProblems.ThrowIfSplit(run.Wanted.Spec, run.Facts.Snapshot()))
            ?? CatchRefusal(PhaseIds.Connect, () => FingerprintGate.For(narrowed).ThrowIfUnproven(narrowed.Wanted.ActiveNodes))
            ?? CatchRefusal(PhaseIds.Preflight, UpPhases.Preflight(narrowed).ThrowIfRefused);
    }

    /// <returns>The refusal of a plan that has to wait for a maintenance window; null when it may begin now.</returns>
    public static SlipwayException? FindClosedWindow(RunContext run, Plan plan) => MaintenanceGate.For(run).FindRefusal(plan);

    /// <summary>
    /// Runs the preflight checks for a plan that <see cref="Find"/> accepted. Queries nodes and Helm, but changes nothing.
    /// </summary>
    /// <inheritdoc cref="Find"/>
    internal static async Task<SlipwayException?> PreviewAsync(RunContext run, Plan plan, CancellationToken cancellationToken)
    {
        try
        {
            if (ReachesPreflight(run))
            {
                await UpPhases.Preflight(WithoutSkipped(run)).PreviewAsync(plan, cancellationToken);
            }

            return null;
        }
        catch (SlipwayException refusal) when (!cancellationToken.IsCancellationRequested)
        {
            refusal.Phase = PhaseIds.Preflight;
            return refusal;
        }
    }

    /// <returns>The error that the run would end with because nodes are missing, deferred or skipped; null if there is none.</returns>
    internal static SlipwayException? FindEnding(RunContext run, Plan plan)
    {
        var desired = run.Wanted;
        var observed = run.Facts.Snapshot();
        var missing = NodeCondition.DecideAll(desired, observed).Where(condition => condition.IsMissing).ToList();
        var required = missing.FindAll(condition => !SkippedNodes.IsSkipped(desired, condition));
        try
        {
            required.ForEach(NodeConnector.For(run).ThrowIfRefusing);
        }
        catch (SlipwayException refusal)
        {
            return refusal;
        }

        if (required.Find(condition => condition.IsSilent) is { } unreachable)
        {
            return new(FailureReason.Unreachable, $"a run would wait for it: {unreachable.Problem}")
            {
                Node = unreachable.Node.Name,
                Step = unreachable.Advice?.Step,
            };
        }

        if (DeferralRule.Find(desired, observed, plan.Actions) is { } deferral)
        {
            return new(deferral.Reason, $"{deferral}") { Step = deferral.Step };
        }

        var skipped = missing.FindAll(condition => SkippedNodes.IsSkipped(desired, condition) && desired.Concerns(condition.Node.Name));
        return skipped.Count > 0 ? SkippedNodes.CreateError(skipped, desired, observed, isPreview: true) : null;
    }

    /// <summary>
    /// False if the run would stop in the connect phase, because of an unrecognized machine or an unreachable node that it needs. The plan
    /// lists both as unknown.
    /// </summary>
    private static bool ReachesPreflight(RunContext run) =>
        NodeCondition
            .DecideAll(run.Wanted, run.Facts.Snapshot())
            .All(condition => !condition.IsMissing || SkippedNodes.IsSkipped(run.Wanted, condition));

    /// <summary>Returns the context as it is after the connect phase, without the wiped nodes that the run skips.</summary>
    private static RunContext WithoutSkipped(RunContext run) =>
        run.Without([.. SkippedNodes.Find(run.Wanted, run.Facts.Snapshot()).Where(one => !one.IsSilent).Select(one => one.Node)]);

    private static SlipwayException? CatchRefusal(string phase, Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (SlipwayException refusal) when (refusal.Reason == FailureReason.Unsafe)
        {
            refusal.Phase = phase;
            return refusal;
        }
    }
}
