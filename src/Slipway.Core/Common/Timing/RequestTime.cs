namespace Slipway.Core.Timing;

/// <summary>
/// This is the moment at which an answer was asked for. An answer was true at some time between its question and its arrival, and may
/// arrive late. So the rule for time is to take the end that proves less:
/// <list type="bullet">
/// <item>"Until" gives up only on an answer that was asked after the limit: <see cref="Polling"/>, <see cref="IsAfter"/>.</item>
/// <item>"Held for" counts from the arrival of the first such answer to the question of the last: <see cref="Streak"/>.</item>
/// <item>"Valid for" counts from before the request to now: <see cref="LeaseValidity"/>, <see cref="Moment.IsWithin"/>.</item>
/// </list>
/// Only <see cref="AskAsync{T}"/> makes one, so it cannot be taken after the answer.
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
