using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>A run's clock, with its timeouts and retry helpers.</summary>
internal sealed class RunClock(TimeProvider time, RunOptions options, RunLog? log = null)
{
    public TimeProvider Time => time;

    public RunOptions Options => options;

    public Moment Now => new(time);

    public Backoff StartBackoff() => new(time, options);

    public Task<(T Answer, RequestTime Asked)> AskAsync<T>(Func<Task<T>> question) => time.AskAsync(question);

    /// <summary>Returns a <see cref="Polling"/> loop that uses the run's backoff.</summary>
    public IAsyncEnumerable<bool> AttemptsAsync(TimeSpan limit, CancellationToken cancellationToken) =>
        time.AttemptsAsync(limit, StartBackoff().WaitAsync, cancellationToken);

    /// <summary>Repeats an attempt until it succeeds or the timeout expires.</summary>
    /// <param name="attempt">Returns null on success; otherwise the reason to keep waiting.</param>
    /// <param name="outOfTime">Creates the error to throw on a timeout, from the last reason.</param>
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

    /// <summary>
    /// Like <see cref="RetryUntilAsync"/>, but while it waits, it also reports the condition, the reason and the timeout.
    /// </summary>
    /// <param name="awaited">The condition, worded as if it were met, such as <c>the Kubernetes API responds</c>.</param>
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

    /// <summary>Returns the options for working on many nodes concurrently.</summary>
    public ParallelOptions Parallel(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = options.Parallelism, CancellationToken = cancellationToken };
}
