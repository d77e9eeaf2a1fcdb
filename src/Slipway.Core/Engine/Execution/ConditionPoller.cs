using System.ComponentModel;
using System.Runtime.ExceptionServices;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// Polls conditions until all are met, one fails, or the timeout expires. Reports each change of a condition's verdict once.
/// </summary>
internal sealed class ConditionPoller(IReporter reporter, TimeProvider time, RunOptions options, FailingServices? services = null)
{
    public async Task WaitAsync(string phase, IReadOnlyList<Condition> conditions, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = new Moment(time);
        using var slots = new SemaphoreSlim(options.Parallelism);
        Exception? failure = null;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await foreach (
            var done in Task.WhenEach(
                conditions.Select(condition => WaitAsync(phase, condition, started, timeout, slots, stop.Token)).ToList()
            )
        )
        {
            if (!done.IsCompletedSuccessfully && !stop.IsCancellationRequested)
            {
                var error = done.Exception?.InnerException ?? new OperationCanceledException(cancellationToken);
                if (failure is null || (NamesNode(error) && !NamesNode(failure)))
                {
                    failure = error;
                }

                // Before the timeout, a failure cancels the other checks, so that the operator does not wait in vain. After the timeout,
                // let them finish, because one of their errors may name the node at fault.
                if (started.IsWithin(timeout))
                {
                    await stop.CancelAsync();
                }
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private static bool NamesNode(Exception error) => error is SlipwayException { Node: not null };

    private async Task WaitAsync(
        string phase,
        Condition condition,
        Moment started,
        TimeSpan timeout,
        SemaphoreSlim slots,
        CancellationToken cancellationToken
    )
    {
        Verdict? last = null;
        var backoff = condition.IsCostly ? Backoff.ForCostly(time, options) : new Backoff(time, options);
        while (true)
        {
            await slots.WaitAsync(cancellationToken);
            Verdict verdict;
            RequestTime asked;
            try
            {
                (verdict, asked) = await time.AskAsync(() => CheckAsync(condition, cancellationToken));
            }
            finally
            {
                slots.Release();
            }

            if (verdict != last)
            {
                reporter.Report(
                    new ConditionChanged(phase, condition.Description, verdict.State, verdict.Reason)
                    {
                        Time = time.GetUtcNow(),
                        Timeout = timeout,
                        DisplayText = condition.DisplayText,
                    }
                );
                last = verdict;
            }

            switch (verdict.State)
            {
                case ConditionState.Met or ConditionState.Skipped:
                    return;
                case ConditionState.Failed:
                    throw Failure(verdict.Cause ?? FailureReason.Rejected, phase, condition, verdict, timeout);
            }

            if (asked.IsAfter(started, timeout))
            {
                throw Failure(TransientFailures.OutOfTime(verdict.Cause), phase, condition, verdict, timeout);
            }

            if (services is not null)
            {
                await services.ReportAsync(condition.Node ?? verdict.Node, cancellationToken);
            }

            await backoff.WaitAsync(cancellationToken);
        }
    }

    private static async Task<Verdict> CheckAsync(Condition condition, CancellationToken cancellationToken)
    {
        try
        {
            return await condition.Check(cancellationToken);
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
        {
            return Verdict.Waiting(LateAnswer.Describe(error));
        }
    }

    private static SlipwayException Failure(FailureReason reason, string phase, Condition condition, Verdict verdict, TimeSpan timeout) =>
        new(
            reason,
            // The description is worded as if the condition were met, so a failure is reported with its reason instead.
            verdict.State == ConditionState.Waiting
                ? $"timed out after {DurationText.Format(timeout)} waiting for: {condition.Text}"
                : $"verification failed: {verdict.Reason}"
        )
        {
            Phase = phase,
            Node = condition.Node ?? verdict.Node,
            Expected = condition.Description,
            DisplayText = condition.DisplayText,
            Found = verdict.Reason,
            Step = verdict.Step ?? SuggestStep(reason),
        };

    private static NextStep SuggestStep(FailureReason reason) =>
        reason switch
        {
            FailureReason.Unfit => NextStep.Retry("run 'slipway doctor' for details and fixes, then run the same command again"),
            FailureReason.UntrustedPeer or FailureReason.PermissionDenied or FailureReason.WrongNode => new NextStep(
                "retrying will not help: check the node's address and the secrets file; see the current state with",
                AdvisedCommand.Status
            ),
            FailureReason.TimedOut => NextStep
                .Retry("run the same command to continue")
                .Or(new("see the current state with", AdvisedCommand.Status)),
            _ => "retrying will not help: fix the cause, then run the same command again",
        };
}

/// <summary>A condition that must become true, and a read-only function that checks it.</summary>
/// <param name="Description">Worded as if the condition were met, such as <c>etcd has 3 members</c>.</param>
/// <param name="Node">The node that the condition concerns, or null.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Condition(string Description, string? Node, Func<CancellationToken, Task<Verdict>> Check)
{
    /// <summary>True if one check sends many requests to every node or agent. Such a condition is polled less often.</summary>
    internal bool IsCostly { get; init; }

    /// <summary>
    /// Replaces the description in human-readable output. The description identifies the condition in JSON and in journals.
    /// </summary>
    internal string? DisplayText { get; init; }

    /// <summary>The text for human-readable output.</summary>
    internal string Text => DisplayText ?? Description;
}
