using Slipway.Core.Reporting;

namespace Slipway.Core.Observing.Effects;

/// <summary>
/// Sends a reboot or wipe request to a node. If the connection is lost during the call, it checks whether the node went down before it
/// sends the request again.
/// </summary>
internal sealed class NodeShutdownRequest(NodeWaiter waiter, EffectRecorder effects, RunLog log, RunClock clock)
{
    public static NodeShutdownRequest For(RunContext run) => new(NodeWaiter.For(run), run.Effects, run.Log, run.Clock);

    /// <param name="before">The node before the call.</param>
    /// <param name="ask">Sends the request. Ctrl-C must not cancel it, or the node would stay drained without being rebooted.</param>
    public Task SendAsync(NodeSpec node, NodeObservation before, Func<Task> ask, CancellationToken cancellationToken) =>
        Resend.UntilArrivedAsync(ask, async _ => HasGoneDown(before, await AwaitAnswerAsync(node, cancellationToken)), error => error);

    /// <summary>Like <see cref="SendAsync"/>, but also records the request as a step in the journal.</summary>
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
