namespace Slipway.Core.Failover.Effects;

/// <summary>Keeps a <see cref="VoteWatch"/> polling while the daemon observes or acts, which may take minutes.</summary>
/// <param name="watchAsync">Runs one pass of the watch.</param>
internal sealed class WatchLoop(Func<CancellationToken, Task<WatchPass>> watchAsync, TimeProvider time)
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    /// <summary>
    /// Runs a failover while polling continues. When the failover ends, the current pass is cancelled, because its result would be out of
    /// date.
    /// </summary>
    /// <param name="pause">The delay before the first pass.</param>
    public async Task<AttemptResult> RunFailoverAsync(
        Func<CancellationToken, Task<AttemptResult>> failOverAsync,
        TimeSpan pause,
        CancellationToken cancellationToken
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = WatchUntilCancelledAsync(pause, end.Token);
        try
        {
            return await failOverAsync(cancellationToken);
        }
        finally
        {
            await end.CancelAsync();
            await watching.ConfigureAwait(Quietly);
        }
    }

    /// <summary>Runs a repair, and cancels it if a pass plans a failover. Like a switch, a repair is safe to cancel at any step.</summary>
    /// <param name="pause">The delay before the first pass.</param>
    /// <returns>The last pass.</returns>
    public async Task<WatchPass> RunRepairAsync(
        Func<CancellationToken, Task> repairAsync,
        TimeSpan pause,
        CancellationToken cancellationToken
    )
    {
        var pass = new WatchPass(pause);
        await RunWhilePollingAsync(repairAsync, PlansFailoverAsync, () => pass.Pause, time, cancellationToken);
        return pass;

        async Task<bool> PlansFailoverAsync(CancellationToken token)
        {
            pass = await TryWatchAsync(token) ?? pass;
            return pass.FailOverAsync is not null;
        }
    }

    /// <summary>
    /// Observes the pair while polling continues. If a node dies during an observation, the polls detect that sooner than the observation's
    /// timeouts would.
    /// </summary>
    /// <param name="hasStoppedWorkingAsync">Polls once, and returns true if the validator has stopped working.</param>
    /// <returns>Null if the validator has stopped working, which makes the observation out of date.</returns>
    public static async Task<PairObservation?> ObserveAsync(
        Func<CancellationToken, Task<PairObservation>> observeAsync,
        Func<CancellationToken, Task<bool>> hasStoppedWorkingAsync,
        TimeSpan pause,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        PairObservation? pair = null;
        var hasEnded = await RunWhilePollingAsync(StoreObservationAsync, hasStoppedWorkingAsync, () => pause, time, cancellationToken);
        return hasEnded ? pair : null;

        async Task StoreObservationAsync(CancellationToken token) => pair = await observeAsync(token);
    }

    /// <summary>Polls after each pause until the work ends, or until a poll returns true, which cancels the work.</summary>
    /// <returns>False if a poll has cancelled the work.</returns>
    private static async Task<bool> RunWhilePollingAsync(
        Func<CancellationToken, Task> workAsync,
        Func<CancellationToken, Task<bool>> pollAsync,
        Func<TimeSpan> getPause,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var work = workAsync(interruption.Token);
        try
        {
            while (!await EndsWithinAsync(work, getPause(), time, cancellationToken))
            {
                if (await pollAsync(cancellationToken))
                {
                    return false;
                }
            }

            await work;
            return true;
        }
        finally
        {
            // The work may hold the validator's lock, so wait for it to end before a failover starts.
            await interruption.CancelAsync();
            await work.ConfigureAwait(Quietly);
        }
    }

    private async Task WatchUntilCancelledAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(pause, time, cancellationToken);
            pause = (await TryWatchAsync(cancellationToken))?.Pause ?? pause;
        }
    }

    private static async Task<bool> EndsWithinAsync(Task work, TimeSpan pause, TimeProvider time, CancellationToken cancellationToken)
    {
        await work.WaitAsync(pause, time, cancellationToken).ConfigureAwait(Quietly);
        cancellationToken.ThrowIfCancellationRequested();
        return work.IsCompleted;
    }

    /// <returns>Null if a request has failed. That must not abort the action, and the next pass tries again.</returns>
    private async Task<WatchPass?> TryWatchAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await watchAsync(cancellationToken);
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}

/// <summary>The result of one pass of the watch, with the action that it has planned.</summary>
/// <param name="Pause">The delay before the next pass.</param>
internal sealed record WatchPass(TimeSpan Pause)
{
    /// <summary>Null if no failover is due.</summary>
    public Func<CancellationToken, Task<AttemptResult>>? FailOverAsync { get; init; }

    /// <summary>
    /// Repairs the switch history and the holder records where needed. Null on a standby daemon, and if this pass did not observe the pair.
    /// </summary>
    public Func<CancellationToken, Task>? RepairAsync { get; init; }
}
