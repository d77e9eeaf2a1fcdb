namespace Slipway.Core.Timing;

/// <summary>
/// The time at which a request was sent. A response may arrive late, and was true at some time between the request and its arrival. Each
/// rule therefore uses the more cautious of these two times:
/// <list type="bullet">
/// <item>A wait times out only on a response that was requested after the deadline: <see cref="Polling"/>, <see cref="IsAfter"/>.</item>
/// <item>A state has lasted from the arrival of its first response until the request of its last: <see cref="Streak"/>.</item>
/// <item>A lease is valid from before its request: <see cref="LeaseValidity"/>, <see cref="Moment.IsWithin"/>.</item>
/// </list>
/// Only <see cref="AskAsync{T}"/> creates an instance, so the time cannot be taken after the response by mistake.
/// </summary>
internal sealed class RequestTime
{
    private readonly Moment _at;

    private RequestTime(TimeProvider time)
    {
        Time = time;
        _at = new(time);
    }

    public TimeProvider Time { get; }

    public static async Task<(T Answer, RequestTime Asked)> AskAsync<T>(TimeProvider time, Func<Task<T>> question)
    {
        var asked = new RequestTime(time);
        return (await question(), asked);
    }

    /// <returns>Zero if the query was sent before the start.</returns>
    public TimeSpan Since(Moment start) => _at.Since(start);

    public bool IsAfter(Moment start, TimeSpan limit) => Since(start) >= limit;
}
