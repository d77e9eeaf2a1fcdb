namespace Slipway.Agent.Stake;

/// <summary>Repeats a refresh in the background, so that a slow RPC delays nothing else.</summary>
/// <param name="refresh">Its result is passed on by <see cref="Poll"/>.</param>
internal sealed class PeriodicRefresh(Func<CancellationToken, Task<bool>> refresh, TimeSpan interval, TimeProvider time)
{
    /// <summary>At boot or after a restart of the client, a full interval is too long to wait.</summary>
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(10);

    private Task<bool>? _running;
    private long? _endedAt;

    /// <summary>Starts or collects a refresh without blocking. Returns true if a refresh has ended, and returned true.</summary>
    /// <param name="isWaiting">True while the source has given no usable answer. It is then asked sooner.</param>
    public bool Poll(bool isWaiting, CancellationToken cancellationToken)
    {
        var pause = isWaiting && interval > s_retry ? s_retry : interval;
        if (_running is null && (_endedAt is not { } last || time.GetElapsedTime(last) >= pause))
        {
            _running = refresh(cancellationToken);
        }

        // A file source completes synchronously, so its stake table is available in the first round.
        if (_running is not { IsCompleted: true } ended)
        {
            return false;
        }

        _running = null;
        _endedAt = time.GetTimestamp();
        return ended is { IsCompletedSuccessfully: true, Result: true };
    }
}
