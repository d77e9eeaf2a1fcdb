namespace Slipway.Core.Failover.Effects;

/// <summary>Keeps a <see cref="VoteWatch"/> polling while the daemon runs an action, which may wait for minutes.</summary>
/// <param name="watchAsync">Runs one pass of the watch.</param>
internal sealed class WatchLoop(Func<CancellationToken, Task<WatchPass>> watchAsync, TimeProvider time)
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    /// <summary>Runs a failover. Its end cancels the current pass, whose result would be out of date.</summary>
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

    /// <summary>Runs a repair, and cancels it if a pass plans a failover. Like a switch, it may be cancelled at any step.</summary>
    /// <param name="pause">The delay before the first pass.</param>
    /// <returns>The last pass.</returns>
    public async Task<WatchPass> RunRepairAsync(
        Func<CancellationToken, Task> repairAsync,
        TimeSpan pause,
        CancellationToken cancellationToken
    )
    {
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var repairing = repairAsync(interruption.Token);
        var pass = new WatchPass(pause);
        try
        {
            while (!await EndsWithinAsync(repairing, pass.Pause, cancellationToken))
            {
                pass = await TryWatchAsync(cancellationToken) ?? pass;
                if (pass.FailOverAsync is not null)
                {
                    return pass;
                }
            }
        }
        finally
        {
            // The repair holds the validator's lock until it has ended, so a failover must not start before.
            await interruption.CancelAsync();
            await repairing.ConfigureAwait(Quietly);
        }

        await repairing;
        return pass;
    }

    private async Task WatchUntilCancelledAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(pause, time, cancellationToken);
            pause = (await TryWatchAsync(cancellationToken))?.Pause ?? pause;
        }
    }

    private async Task<bool> EndsWithinAsync(Task repairing, TimeSpan pause, CancellationToken cancellationToken)
    {
        await repairing.WaitAsync(pause, time, cancellationToken).ConfigureAwait(Quietly);
        cancellationToken.ThrowIfCancellationRequested();
        return repairing.IsCompleted;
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

    /// <summary>Repairs the switch history and the holder records where needed. Null on a standby, and without an observation.</summary>
    public Func<CancellationToken, Task>? RepairAsync { get; init; }
}
