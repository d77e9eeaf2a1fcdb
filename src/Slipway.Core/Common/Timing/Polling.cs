using System.Runtime.CompilerServices;

namespace Slipway.Core.Timing;

/// <summary>
/// Runs a query once, or repeats it until a time limit. It times out only on a query that was sent after the limit (see
/// <see cref="RequestTime"/>).
/// </summary>
internal static class Polling
{
    public static Task<(T Answer, RequestTime Asked)> AskAsync<T>(this TimeProvider time, Func<Task<T>> question) =>
        RequestTime.AskAsync(time, question);

    /// <summary>Yields once for each attempt. The last attempt is the first one that starts after the limit.</summary>
    /// <param name="pause">Waits between two attempts.</param>
    /// <returns>Whether the attempt is the last.</returns>
    public static async IAsyncEnumerable<bool> AttemptsAsync(
        this TimeProvider time,
        TimeSpan limit,
        Func<CancellationToken, Task> pause,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (var started = new Moment(time); started.IsWithin(limit); await pause(cancellationToken))
        {
            yield return false;
        }

        yield return true;
    }

    public static IAsyncEnumerable<bool> AttemptsAsync(
        this TimeProvider time,
        TimeSpan limit,
        TimeSpan pause,
        CancellationToken cancellationToken
    ) => time.AttemptsAsync(limit, token => Task.Delay(pause, time, token), cancellationToken);

    /// <param name="attempt">Returns null on success, or else the reason to keep waiting.</param>
    /// <returns>Null on success, or else the last attempt's reason.</returns>
    public static async Task<string?> UntilAsync(
        this IAsyncEnumerable<bool> attempts,
        Func<CancellationToken, Task<string?>> attempt,
        CancellationToken cancellationToken
    )
    {
        string? reason = null;
        await foreach (var _ in attempts)
        {
            if ((reason = await attempt(cancellationToken)) is null)
            {
                break;
            }
        }

        return reason;
    }
}
