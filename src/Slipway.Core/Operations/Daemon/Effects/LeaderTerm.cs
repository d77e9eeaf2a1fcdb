using Slipway.Core.Timing;

namespace Slipway.Core.Daemon.Effects;

/// <summary>
/// The period in which one daemon may act as the leader. It expires unless it is extended, and cannot restart once it has ended.
/// </summary>
internal sealed class LeaderTerm(TimeProvider time) : IDisposable
{
    private readonly CancellationTokenSource _ended = new(Timeout.InfiniteTimeSpan, time);
    private volatile LeaseValidity? _validity;

    public CancellationToken Ended => _ended.Token;

    /// <summary>
    /// True if the period of leadership has ended. Reads the clocks directly, because the timer behind <see cref="Ended"/> fires late in a
    /// process that was frozen or starved of CPU.
    /// </summary>
    public bool IsOver
    {
        get
        {
            if (_validity is { IsOver: true })
            {
                _ended.Cancel();
            }

            return _ended.IsCancellationRequested;
        }
    }

    public void Extend(LeaseValidity validity)
    {
        if (!IsOver)
        {
            _validity = validity;
            _ended.CancelAfter(TimeSpan.FromTicks(Math.Max(validity.Left.Ticks, 0)));
        }
    }

    /// <summary>Ends the period of leadership. A run can still query this object afterwards.</summary>
    public void Dispose() => _ended.Cancel();
}
