namespace Slipway.Core.Timing;

/// <summary>
/// A point in time on the monotonic clock, taken at creation. To evaluate the response to a query, use <see cref="RequestTime"/>.
/// </summary>
internal sealed class Moment(TimeProvider time)
{
    private readonly long _timestamp = time.GetTimestamp();

    /// <summary>
    /// The elapsed time, for reports and timer durations. Do not compare it with a limit, which a code analyzer rejects; see
    /// <see cref="IsWithin"/>.
    /// </summary>
    public TimeSpan Age => time.GetElapsedTime(_timestamp);

    /// <summary>
    /// True if less than the given time has elapsed. Use it only for expiry that does not depend on a response, such as a cache, a pause or
    /// a timer on a node.
    /// </summary>
    public bool IsWithin(TimeSpan last) => Age < last;

    /// <returns>Zero if the start is later.</returns>
    public TimeSpan Since(Moment start) => time.GetElapsedTime(Math.Min(start._timestamp, _timestamp), _timestamp);
}
