using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// Runs a diagnostic query in the background of a wait. A slow result is picked up by a later poll, so that a slow node never delays the
/// end of the wait.
/// </summary>
/// <param name="delay">The delay before the first query.</param>
internal sealed class BackgroundQuery<T>(Func<CancellationToken, Task<T?>> ask, TimeProvider time, TimeSpan delay)
    where T : class
{
    private readonly Lock _gate = new();
    private (Moment Since, TimeSpan Length) _rest = (new(time), delay);
    private Task _open = Task.CompletedTask;
    private T? _answer;

    /// <summary>Starts a new query if one is due and the previous query has finished.</summary>
    /// <returns>The latest result; null before the first result and after a failed query.</returns>
    public async Task<T?> PollAsync(CancellationToken cancellationToken)
    {
        var asked = Task.CompletedTask;
        lock (_gate)
        {
            if (_open.IsCompleted && !_rest.Since.IsWithin(_rest.Length))
            {
                _rest = (new(time), BackgroundQuery.Interval);
                asked = _open = AskAsync(cancellationToken);
            }
        }

        // This timeout waits for the network, so it uses the system clock even in a rehearsal, whose simulated clock runs faster.
        await asked
            .WaitAsync(BackgroundQuery.Patience, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        cancellationToken.ThrowIfCancellationRequested();
        return _answer;
    }

    private async Task AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            _answer = await ask(cancellationToken);
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException or ObjectDisposedException)
        {
            // The wait itself reports an unreachable node, and may already have ended.
            _answer = null;
        }
    }
}

internal static class BackgroundQuery
{
    /// <summary>The interval between two queries.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>How long the poll that starts a query waits for its result.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
}
