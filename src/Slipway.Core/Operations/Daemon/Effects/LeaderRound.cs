namespace Slipway.Core.Daemon.Effects;

/// <summary>One round of repairs by a leader: each effect needs the term and a saved journal, and spares the own node.</summary>
internal sealed class LeaderRound(string name, LeaderTerm term, StoredRuns stored, OwnNode own, TimeProvider time) : ILeader, IDisposable
{
    /// <summary>An API server restarts when its control plane gets a new config.</summary>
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
                // Not at its end, which a run that is killed never reaches.
                await RemoveOldAsync();
            }
        }
        finally
        {
            _saving.Release();
        }

        ThrowIfOver();
    }

    /// <summary>Saves how the round's runs ended. After the term that is left undone, and they count as interrupted.</summary>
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
            // No reason against a repair; the next one tries again.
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
