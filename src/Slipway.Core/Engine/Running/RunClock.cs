using Slipway.Core.Failures;

namespace Slipway.Core.Running;

/// <summary>The clock of a run, and how long it waits for what.</summary>
internal sealed class RunClock(TimeProvider time, RunOptions options)
{
    public TimeProvider Time => time;

    public RunOptions Options => options;

    public Backoff StartBackoff() => new(time, options);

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
        var (started, backoff) = (time.GetTimestamp(), StartBackoff());
        while (await attempt(cancellationToken) is { } reason)
        {
            if (time.GetElapsedTime(started) >= timeout)
            {
                throw outOfTime(reason);
            }

            await backoff.WaitAsync(cancellationToken);
        }
    }

    /// <summary>For work on many nodes at once.</summary>
    public ParallelOptions Parallel(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = options.Parallelism, CancellationToken = cancellationToken };
}
