using Slipway.Core.Timing;

namespace Slipway.Core.Daemon.Effects;

/// <summary>The time in which one daemon may act. It ends by itself unless it is extended, and never begins again.</summary>
internal sealed class LeaderTerm(TimeProvider time) : IDisposable
{
    private readonly CancellationTokenSource _ended = new(Timeout.InfiniteTimeSpan, time);
    private volatile Validity? _validity;

    public CancellationToken Ended => _ended.Token;

    /// <summary>Asks the clocks: the timer behind <see cref="Ended"/> is late in a process that was frozen or starved.</summary>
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

    public void Extend(Validity validity)
    {
        if (!IsOver)
        {
            _validity = validity;
            _ended.CancelAfter(TimeSpan.FromTicks(Math.Max(validity.Left.Ticks, 0)));
        }
    }

    /// <summary>Ends the term. A run may go on asking it.</summary>
    public void Dispose() => _ended.Cancel();
}
