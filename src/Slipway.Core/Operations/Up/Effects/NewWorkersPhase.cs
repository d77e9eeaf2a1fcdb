using Slipway.Core.Identity;

namespace Slipway.Core.Configs.Effects;

/// <summary>Skips the <see cref="RunContext.LateWorkers"/> that stay unreachable, then waits until the other workers have booted.</summary>
internal sealed class NewWorkersPhase(RunContext run) : Phase
{
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await NodeTasks.WhenAllAsync(run.LateWorkers, node => AwaitResponseAsync(node, cancellationToken));
        SkipUnreachableWorkers();
        await InstallPhase.For(run, isAfterBootstrap: true).ObserveAsync(cancellationToken);
    }

    public override Verification Verify() => InstallPhase.For(run, isAfterBootstrap: true).Verify();

    private async Task AwaitResponseAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var waiter = NodeWaiter.For(run);
        try
        {
            await waiter.WaitAsync(node, "the Talos API responds", run.Options.ConnectTimeout, seen => !seen.IsSilent, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut)
        {
            // The worker is skipped, and the run reports that at its end.
        }
    }

    private void SkipUnreachableWorkers()
    {
        var observed = run.Facts.Snapshot();
        var unreachable = run.LateWorkers.Where(node => observed.Nodes[node.Name].IsSilent).ToList();
        if (unreachable.Count == 0)
        {
            return;
        }

        var conditions = NodeCondition.DecideAll(run.Wanted.Spec, unreachable, observed);
        if (run.Skipped is null)
        {
            run.Log.RepeatWarning(SkippedNodes.Notice(conditions));
            run.Skipped = SkippedNodes.CreateError(conditions, run.Wanted, observed);
            run.SkipWarnings = [.. conditions.Select(SkippedNodes.CreateWarning)];
        }
        else
        {
            // The run already fails with an error about other nodes, so only warn about these.
            run.Log.Notice(SkippedNodes.Notice(conditions), warning: true);
        }

        run.LeaveOut(unreachable);
    }
}
