using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>The clock of a run, and how long it waits for what.</summary>
internal sealed class RunClock(TimeProvider time, RunOptions options, RunLog? log = null)
{
    public TimeProvider Time => time;

    public RunOptions Options => options;

    public Moment Now => new(time);

    public Backoff StartBackoff() => new(time, options);

    public Task<(T Answer, Asked Asked)> AskAsync<T>(Func<Task<T>> question) => time.AskAsync(question);

    /// <summary>This is the loop of <see cref="Polling"/> with the run's backoff.</summary>
    public IAsyncEnumerable<bool> AttemptsAsync(TimeSpan limit, CancellationToken cancellationToken) =>
        time.AttemptsAsync(limit, StartBackoff().WaitAsync, cancellationToken);

    /// <summary>The same attempt again and again until it is done or out of time.</summary>
    /// <param name="attempt">Null when it is done; else why not yet.</param>
    /// <param name="outOfTime">Gives the run's failure on timeout, from the last reason.</param>
    public async Task RetryUntilAsync(
        TimeSpan timeout,
        Func<CancellationToken, Task<string?>> attempt,
        Func<string, SlipwayException> outOfTime,
        CancellationToken cancellationToken
    )
    {
        if (await AttemptsAsync(timeout, cancellationToken).UntilAsync(attempt, cancellationToken) is { } reason)
        {
            throw outOfTime(reason);
        }
    }

    /// <summary>As <see cref="RetryUntilAsync"/>. If it has to wait, it reports for what, why, and for how long at most.</summary>
    /// <param name="awaited">As it reads when it is met: <c>the Kubernetes API answers</c>.</param>
    public async Task WaitUntilAsync(
        string awaited,
        TimeSpan timeout,
        Func<CancellationToken, Task<string?>> attempt,
        Func<string, SlipwayException> outOfTime,
        CancellationToken cancellationToken
    )
    {
        string? told = null;
        await RetryUntilAsync(timeout, AttemptAsync, outOfTime, cancellationToken);

        async Task<string?> AttemptAsync(CancellationToken token)
        {
            var reason = await attempt(token);
            if (reason != told)
            {
                var state = reason is null ? ConditionState.Met : ConditionState.Waiting;
                log?.Report(new ConditionChanged(log.Phase, awaited, state, reason) { Time = time.GetUtcNow(), Timeout = timeout });
            }

            return told = reason;
        }
    }

    /// <summary>For work on many nodes at once.</summary>
    public ParallelOptions Parallel(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = options.Parallelism, CancellationToken = cancellationToken };
}
