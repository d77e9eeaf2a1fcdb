using Slipway.Core.Reporting;

namespace Slipway.Core.Observing.Effects;

/// <summary>
/// Asks a node to go down: to reboot, or to wipe itself. When the connection is lost around the call, the node tells whether it went down,
/// before it is asked again.
/// </summary>
internal sealed class DownRequest(NodeWaiter waiter, EffectRecorder effects, RunLog log, RunClock clock)
{
    public static DownRequest For(RunContext run) => new(NodeWaiter.For(run), run.Effects, run.Log, run.Clock);

    /// <param name="before">The node before the call.</param>
    /// <param name="ask">Not to be cancelled by Ctrl-C: a drained node that waits for its reboot helps nobody.</param>
    public Task SendAsync(NodeSpec node, NodeObservation before, Func<Task> ask, CancellationToken cancellationToken) =>
        Resend.UntilArrivedAsync(ask, async _ => HasGoneDown(before, await AwaitAnswerAsync(node, cancellationToken)), error => error);

    /// <summary>The same as a step of the journal.</summary>
    public Task StepAsync(NodeSpec node, NodeObservation before, string step, Func<Task> ask, CancellationToken cancellationToken)
    {
        log.Report(node, step);
        return SendAsync(node, before, () => effects.StepAsync(node.Name, step, ask), cancellationToken);
    }

    private async Task<NodeObservation> AwaitAnswerAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
        return await waiter.WaitAsync(
            node,
            "the node reports whether it went down",
            clock.Options.InstallTimeout,
            seen => seen.IsBlank || seen.Mode == NodeMode.Configured,
            cancellationToken
        );
    }

    private static bool HasGoneDown(NodeObservation before, NodeObservation seen) =>
        seen.IsBlank
        || (before.BootId is { } last && seen.BootId is { } boot && boot != last)
        || seen.Stage is NodeStage.Resetting or NodeStage.Rebooting or NodeStage.ShuttingDown;
}
