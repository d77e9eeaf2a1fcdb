using Slipway.Core.Verdicts;

namespace Slipway.Core.Diagnosis.Effects;

/// <summary>Ensures that a status or an error suggests only commands that Slipway would accept.</summary>
internal static class CheckedAdvice
{
    /// <summary>
    /// Gathers the cluster status like <see cref="ClusterStatus.JudgeAsync"/>, adds failing control plane components, and checks that the
    /// suggested commands would not be refused.
    /// </summary>
    public static async Task<ClusterStatus> JudgeAsync(RunContext run, bool checkups, CancellationToken cancellationToken)
    {
        var seen = await ClusterStatus.JudgeAsync(run, checkups, cancellationToken);
        return await AddAsync(run, seen, cancellationToken);
    }

    /// <summary>Checks the advice of an error against the cluster as the failed command has left it.</summary>
    /// <param name="readOnly">A context for the whole spec that has not observed the cluster yet.</param>
    /// <returns>The error with corrected advice, or the same error if its advice is valid or the cluster cannot be observed.</returns>
    public static async Task<SlipwayException> CorrectAsync(
        RunContext readOnly,
        SlipwayException error,
        CancellationToken cancellationToken
    )
    {
        // The daemon's errors need no corrected advice, because the daemon observes the cluster again anyway.
        if (!CommandRefusals.CanCheck(error.Step) || readOnly.Options.Supervisor is not null)
        {
            return error;
        }

        try
        {
            var seen = await ClusterStatus.GatherAsync(readOnly, cancellationToken);
            seen = await AddAsync(readOnly, seen, cancellationToken);
            var step = seen.AdviceCheck!.Correct(error.Step!);
            return step.ToString() == error.Hint ? error : error.WithStep(step);
        }
        catch (Exception other) when (other is SlipwayException or OperationCanceledException)
        {
            return error;
        }
    }

    private static async Task<ClusterStatus> AddAsync(RunContext run, ClusterStatus seen, CancellationToken cancellationToken)
    {
        var observed = run.Facts.Snapshot();
        var components = await FailingComponents.FindAsync(run, observed, seen.Pending, cancellationToken);
        var uncorrected = components.Where(finding => finding.Step!.Manual is not null && StopsUp(finding, seen));
        var refusals = new CommandRefusals(
            run.Wanted,
            observed,
            seen.Pending,
            [.. uncorrected.Select(finding => new Advice(finding.Problem, finding.Step!))]
        );
        return seen with { UpgradeFindings = [.. components, .. seen.UpgradeFindings], AdviceCheck = new(refusals.Find) };
    }

    /// <summary>
    /// True if the failing component would stop 'up', which changes no control plane while a component on another control plane is failing.
    /// </summary>
    private static bool StopsUp(ClusterFinding component, ClusterStatus seen)
    {
        var others = seen
            .Conditions.Select(one => one.Node)
            .Where(node => node.Role == NodeRole.ControlPlane && node.Name != component.Subject);
        return component.StopsKubernetes || others.Any(node => seen.Pending.Actions.Any(action => action.Node == node.Name));
    }
}
