namespace Slipway.Core.Daemon.Effects;

/// <summary>
/// One round of repairs by the leader. Before each change, it checks that this daemon is still the leader, saves the journal, and refuses
/// to take down the node that this daemon runs on.
/// </summary>
internal sealed class LeaderRound(string name, LeaderTerm term, StoredRuns stored, DaemonHostNode own, TimeProvider time)
    : ILeader,
        IDisposable
{
    /// <summary>
    /// The maximum number of attempts to save a run in the cluster. At two-second intervals they span about a minute, which is enough for
    /// an API server to restart after a config change.
    /// </summary>
    private const int MaxAttempts = 30;

    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _saving = new(1);
    private readonly HashSet<string> _runs = [];

    public string Name => name;

    public void ThrowIfOwnNodeGoesDown(PlannedAction action)
    {
        if (own.FindHold(action, standby: null) is { } reason)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{action.Node}: {reason}") { Node = action.Node };
        }
    }

    public async Task BeforeEffectAsync(string runFolder)
    {
        await _saving.WaitAsync(term.Ended);
        try
        {
            await SaveAsync(runFolder);
            if (_runs.Add(runFolder))
            {
                // Remove old runs at the start of a run, because a killed run never reaches its end.
                await RemoveOldAsync();
            }
        }
        finally
        {
            _saving.Release();
        }

        ThrowIfOver();
    }

    /// <summary>
    /// Saves the results of the round's runs. If this daemon is no longer the leader, nothing is saved and the runs count as interrupted.
    /// </summary>
    public async Task FinishAsync()
    {
        foreach (var run in _runs)
        {
            await SaveAsync(run);
        }
    }

    public void Dispose() => _saving.Dispose();

    private async Task SaveAsync(string runFolder)
    {
        for (var attempt = 1; ; attempt++)
        {
            ThrowIfOver();
            try
            {
                await stored.SaveAsync(runFolder, term.Ended);
                return;
            }
            catch (SlipwayException error)
                when (attempt < MaxAttempts && (TransientFailures.IsTransient(error.Reason) || error.Reason == FailureReason.Kubernetes))
            {
                await Task.Delay(s_retry, time, term.Ended);
            }
        }
    }

    private async Task RemoveOldAsync()
    {
        try
        {
            await stored.RemoveOldAsync(term.Ended);
        }
        catch (SlipwayException)
        {
            // A failed cleanup must not block a repair. The next run tries again.
        }
    }

    private void ThrowIfOver()
    {
        if (term.IsOver)
        {
            throw new OperationCanceledException(term.Ended);
        }
    }
}
