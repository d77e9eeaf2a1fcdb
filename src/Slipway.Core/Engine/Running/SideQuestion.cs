using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// Asks why a wait takes long, beside the wait. An answer that does not come at once is picked up by a later look, so that a slow node
/// never keeps the wait from seeing that it is over.
/// </summary>
/// <param name="delay">Before the question is asked for the first time.</param>
internal sealed class SideQuestion<T>(Func<CancellationToken, Task<T?>> ask, TimeProvider time, TimeSpan delay)
    where T : class
{
    private readonly Lock _gate = new();
    private (Moment Since, TimeSpan Length) _rest = (new(time), delay);
    private Task _open = Task.CompletedTask;
    private T? _answer;

    /// <summary>Asks again if that is due, and if the last question has ended.</summary>
    /// <returns>The latest answer; null before the first, and after a question that failed.</returns>
    public async Task<T?> PollAsync(CancellationToken cancellationToken)
    {
        var asked = Task.CompletedTask;
        lock (_gate)
        {
            if (_open.IsCompleted && !_rest.Since.IsWithin(_rest.Length))
            {
                _rest = (new(time), SideQuestion.Interval);
                asked = _open = AskAsync(cancellationToken);
            }
        }

        // Network deadlines use the system clock, also in a rehearsal.
        await asked
            .WaitAsync(SideQuestion.Patience, TimeProvider.System, cancellationToken)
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
            // The wait itself tells of a node that does not answer, and it may have ended by now.
            _answer = null;
        }
    }
}

internal static class SideQuestion
{
    /// <summary>Between two questions.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>How long the look that asks waits for the answer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
}
