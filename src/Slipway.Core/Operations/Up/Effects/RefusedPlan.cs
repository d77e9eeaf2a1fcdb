using System.ComponentModel;
using Slipway.Core.Identity;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Maintenance.Effects;

namespace Slipway.Core.Refusals.Effects;

/// <summary>Tells that 'up' would refuse a plan, before anybody is asked to approve it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RefusedPlan
{
    /// <param name="run">One whose cluster was looked at.</param>
    /// <returns>The refusal that a run would end with; null when it would go on.</returns>
    public static SlipwayException? Find(RunContext run)
    {
        var narrowed = WithoutSkipped(run);
        return Catch(PhaseIds.Connect, () => EtcdProblems.ThrowIfSplit(run.Wanted.Spec, run.Facts.Snapshot()))
            ?? Catch(PhaseIds.Connect, () => FingerprintGate.For(narrowed).ThrowIfUnproven(narrowed.Wanted.ActiveNodes))
            ?? Catch(PhaseIds.Preflight, DayZero.Preflight(narrowed).ThrowIfRefused);
    }

    /// <returns>The refusal of a plan that has to wait for a maintenance window; null when it may begin now.</returns>
    public static SlipwayException? FindClosedWindow(RunContext run, Plan plan) => MaintenanceGate.For(run).FindRefusal(plan);

    /// <summary>Runs the preflight for a plan that <see cref="Find"/> has let pass. It asks nodes and helm, and changes nothing.</summary>
    /// <inheritdoc cref="Find"/>
    internal static async Task<SlipwayException?> PreviewAsync(RunContext run, Plan plan, CancellationToken cancellationToken)
    {
        try
        {
            if (ReachesPreflight(run))
            {
                await DayZero.Preflight(WithoutSkipped(run)).PreviewAsync(plan, cancellationToken);
            }

            return null;
        }
        catch (SlipwayException refusal) when (!cancellationToken.IsCancellationRequested)
        {
            refusal.Phase = PhaseIds.Preflight;
            return refusal;
        }
    }

    /// <returns>The error of a run that cannot have all its nodes; null when it has them.</returns>
    internal static SlipwayException? FindEnding(RunContext run, Plan plan)
    {
        var desired = run.Wanted;
        var observed = run.Facts.Snapshot();
        var conditions = NodeCondition
            .DecideAll(desired, observed)
            .Where(condition => condition.IsMissing)
            .ToLookup(condition => SkippedNodes.IsSkipped(desired, condition));
        try
        {
            conditions[false].ToList().ForEach(NodeConnector.For(run).ThrowIfRefusing);
        }
        catch (SlipwayException stranger)
        {
            return stranger;
        }

        if (conditions[false].FirstOrDefault(condition => condition.IsSilent) is { } needed)
        {
            return new(FailureReason.Unreachable, $"a run would wait for it: {needed.Problem}")
            {
                Node = needed.Node.Name,
                Step = needed.Advice?.Step,
            };
        }

        if (DeferralRule.Find(desired, observed, plan.Actions) is { } deferral)
        {
            return new(deferral.Reason, $"{deferral}") { Step = deferral.Step };
        }

        return conditions[true].Where(condition => desired.Concerns(condition.Node.Name)).ToList() is [_, ..] skipped
            ? SkippedNodes.CreateError(skipped, desired, observed, isPreview: true)
            : null;
    }

    /// <summary>A run stops earlier at a wrong machine, and at a silent one that it needs. The plan lists both as unknown.</summary>
    private static bool ReachesPreflight(RunContext run) =>
        NodeCondition
            .DecideAll(run.Wanted, run.Facts.Snapshot())
            .All(condition => !condition.IsMissing || SkippedNodes.IsSkipped(run.Wanted, condition));

    /// <summary>The same context as a run has it after its first phase, without the wiped nodes that it skips.</summary>
    private static RunContext WithoutSkipped(RunContext run) =>
        run.Without([.. SkippedNodes.Find(run.Wanted, run.Facts.Snapshot()).Where(one => !one.IsSilent).Select(one => one.Node)]);

    private static SlipwayException? Catch(string phase, Action check)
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
