namespace Slipway.Core.Timing;

/// <summary>A streak tells whether answers have shown the same for long enough, by the rule of <see cref="Asked"/>.</summary>
internal sealed class Streak(TimeSpan needed)
{
    private Moment? _firstArrival;
    private object? _state;

    public bool HasBegun => _firstArrival is not null;

    /// <summary>This call notes an answer that has just arrived.</summary>
    /// <param name="isSeen">False breaks the streak.</param>
    public bool HasHeld(Asked asked, bool isSeen = true)
    {
        var first = _firstArrival = isSeen ? _firstArrival ?? new(asked.Time) : null;
        return first is not null && asked.IsAfter(first, needed);
    }

    /// <summary>This call notes an answer that has just arrived. Another state than the last begins a new streak.</summary>
    public bool HasStayed(Asked asked, object state)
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
