using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Observing.Effects;

/// <summary>
/// Waits through a node's installation and reboots until a condition holds. It watches the node's stage instead of polling, because with
/// 500 nodes polling would cost more than the run itself.
/// </summary>
internal sealed class NodeWaiter(ITalosFleet fleet, FailingServices services, FactStore latest, RunLog log, RunClock clock)
{
    public static NodeWaiter For(RunContext run) => new(run.Ports.Fleet, run.Services, run.Facts, run.Log, run.Clock);

    /// <param name="expected">The awaited condition, worded for an error message.</param>
    /// <param name="silence">The progress text to show while the node is unreachable, if that is expected.</param>
    /// <exception cref="SlipwayException">
    /// The wait timed out (TimedOut), or the node kept refusing the connection (with the reason of that refusal).
    /// </exception>
    public Task<NodeObservation> WaitAsync(
        NodeSpec node,
        string expected,
        TimeSpan timeout,
        Func<NodeObservation, bool> arrived,
        CancellationToken cancellationToken,
        string? silence = null
    ) => WaitAsync(node, expected, timeout, (seen, _) => arrived(seen), cancellationToken, silence);

    public async Task<NodeObservation> WaitAsync(
        NodeSpec node,
        string expected,
        TimeSpan timeout,
        Func<NodeObservation, RequestTime, bool> arrived,
        CancellationToken cancellationToken,
        string? silence = null
    )
    {
        using var deadline = new CancellationTokenSource(timeout, clock.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        var last = "no response yet";
        var isNotAnswering = false;
        var backoff = clock.StartBackoff();
        var waiting = new NodeProgress(node.Name, last)
        {
            Time = default,
            Timeout = timeout,
            Awaited = expected,
        };
        var refusal = new Streak(clock.Options.RefusalTimeout);
        try
        {
            while (true)
            {
                var (seen, asked) = await clock.AskAsync(() => fleet.Node(node).ObserveAsync(ObservationDepth.Full, either.Token));
                latest.Nodes[node.Name] = seen;
                isNotAnswering = seen.IsNotAnswering;
                if (arrived(seen, asked))
                {
                    ReportProgress(seen, last, waiting with { Timeout = null, Awaited = null, HasArrived = true }, silence);
                    return seen;
                }

                last = ReportProgress(seen, last, waiting, silence);
                if (refusal.HasHeld(asked, NodeRefusal.Is(seen)))
                {
                    throw NodeRefusal.Create(log.Phase, node, seen.Failure!, expected);
                }

                if (seen.Unmet.Any(unmet => unmet.Name == "services"))
                {
                    await services.ReportAsync(node.Name, either.Token);
                }

                if (seen.Mode != NodeMode.Unreachable)
                {
                    last = await FollowAsync(node, seen, last, waiting, either.Token);
                }

                await backoff.WaitAsync(either.Token);
            }
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new SlipwayException(
                FailureReason.TimedOut,
                $"{node.Name} ({node.Address}): timed out after {DurationText.Format(timeout)} waiting for: {expected}"
            )
            {
                Node = node.Name,
                Expected = expected,
                Found = last,
                Kind = isNotAnswering ? WaitFault.NotAnswering : null,
                Step = NextStep.Do(
                    new ManualStep.PowerOn(node.Name),
                    latest.Nodes.GetValueOrDefault(node.Name)?.Failure?.IsLate == true
                        ? $"check the machine's console; {LateAnswer.Hint}"
                        : "check the machine's console, then run the same command to continue"
                ),
            };
        }
    }

    /// <summary>
    /// Watches the node until its stage or readiness changes, the connection is lost (as in a reboot), or the watch's time limit passes.
    /// </summary>
    private async Task<string> FollowAsync(
        NodeSpec node,
        NodeObservation seen,
        string last,
        NodeProgress waiting,
        CancellationToken cancellationToken
    )
    {
        using var enough = new CancellationTokenSource(clock.Options.FollowAtMost, clock.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, enough.Token);
        try
        {
            await foreach (var stage in fleet.Node(node).WatchStageAsync(either.Token))
            {
                last = ReportProgress(seen with { Stage = stage.Stage, Ready = stage.Ready, Unmet = stage.Unmet }, last, waiting);
                if (stage.Stage != seen.Stage || stage.Ready != seen.Ready)
                {
                    break;
                }
            }
        }
        catch (SlipwayException)
        {
            // The watch failed. The next observation shows the node's state.
        }
        catch (OperationCanceledException) when (enough.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            // The watch reached its time limit, so the caller observes the node again.
        }

        return last;
    }

    private string ReportProgress(NodeObservation seen, string last, NodeProgress progress, string? silence = null)
    {
        var text = NodeDescription.Describe(seen);
        if (text != last)
        {
            var state = seen.IsNotAnswering && silence is not null ? silence : text;
            log.Report(progress with { State = state, Time = clock.Time.GetUtcNow() });
        }

        return text;
    }
}

/// <summary>The <see cref="SlipwayException.Kind"/> of a timeout in <see cref="NodeWaiter"/>.</summary>
internal enum WaitFault
{
    /// <summary>The node did not answer the last request before the timeout.</summary>
    NotAnswering,
}
