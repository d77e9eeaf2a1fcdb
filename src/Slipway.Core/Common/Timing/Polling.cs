using System.Runtime.CompilerServices;

namespace Slipway.Core.Timing;

/// <summary>These methods ask once, or until a limit, by the rule of <see cref="Asked"/>.</summary>
internal static class Polling
{
    public static Task<(T Answer, Asked Asked)> AskAsync<T>(this TimeProvider time, Func<Task<T>> question) =>
        Asked.AskAsync(time, question);

    /// <summary>This loop has one turn for each attempt, and ends with the first attempt that begins after the limit.</summary>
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

    /// <param name="attempt">Null when it is done; else why not yet.</param>
    /// <returns>Null when it is done; else the reason of the last attempt.</returns>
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
