namespace Slipway.Core.Timing;

/// <summary>A moment is the time of its creation, on the steady clock. To judge an answer, use <see cref="Asked"/>.</summary>
internal sealed class Moment(TimeProvider time)
{
    private readonly long _timestamp = time.GetTimestamp();

    /// <summary>The age is for reports and for the length of a timer. The analyzer refuses to compare it.</summary>
    public TimeSpan Age => time.GetElapsedTime(_timestamp);

    /// <summary>This test is for things that run out whatever anybody answers: a cache, a rest, a timer on a node.</summary>
    public bool IsWithin(TimeSpan last) => Age < last;

    /// <returns>Zero if the start is later.</returns>
    public TimeSpan Since(Moment start) => time.GetElapsedTime(Math.Min(start._timestamp, _timestamp), _timestamp);
}
