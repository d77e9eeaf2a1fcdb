namespace Slipway.Core.Timing;

/// <summary>
/// Tracks whether responses have shown the same state for long enough. The duration is counted from the arrival of the first response to
/// the sending of the latest request (see <see cref="RequestTime"/>).
/// </summary>
internal sealed class Streak(TimeSpan needed)
{
    private Moment? _firstArrival;
    private object? _state;

    public bool HasBegun => _firstArrival is not null;

    /// <summary>Records a response that has just arrived, and returns true if the state has held long enough.</summary>
    /// <param name="isSeen">False breaks the streak.</param>
    public bool HasHeld(RequestTime asked, bool isSeen = true)
    {
        var first = _firstArrival = isSeen ? _firstArrival ?? new(asked.Time) : null;
        return first is not null && asked.IsAfter(first, needed);
    }

    /// <summary>
    /// Records a response that has just arrived, and returns true if its state has been unchanged long enough. A different state starts a
    /// new streak.
    /// </summary>
    public bool HasStayed(RequestTime asked, object state)
    {
        if (!state.Equals(_state))
        {
            _state = state;
            _firstArrival = null;
        }

        return HasHeld(asked);
    }

    public void Break() => _firstArrival = null;
}
