namespace Slipway.Core.Timing;

/// <summary>
/// The time at which this object was created, on the monotonic clock. To decide whether a response shows a timeout, use
/// <see cref="RequestTime"/> instead, because a response may arrive long after the state that it describes.
/// </summary>
internal sealed class Moment(TimeProvider time)
{
    private readonly long _timestamp = time.GetTimestamp();

    /// <summary>
    /// The time elapsed since this moment, for display and for calculating delays. Analyzer rule SLIP001 rejects comparing it with a limit;
    /// use <see cref="IsWithin"/> or <see cref="RequestTime"/> for that.
    /// </summary>
    public TimeSpan Age => time.GetElapsedTime(_timestamp);

    /// <summary>
    /// True if less than the given time has elapsed since this moment. Use it only for things that expire by time alone, such as a cache
    /// entry, a pause or a timer on a node. To time out a wait that polls for a state, use <see cref="RequestTime"/>.
    /// </summary>
    public bool IsWithin(TimeSpan last) => Age < last;

    /// <returns>Zero if the start is later.</returns>
    public TimeSpan Since(Moment start) => time.GetElapsedTime(Math.Min(start._timestamp, _timestamp), _timestamp);
}
