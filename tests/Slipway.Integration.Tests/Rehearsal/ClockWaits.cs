using Slipway.Rehearsal;

namespace Slipway.Integration.Tests.Rehearsal;

/// <summary>Waits in virtual time with few leaps: in a busy process each of them takes 60 ms of real time.</summary>
internal static class ClockWaits
{
    /// <summary>Looks whenever a timer has fired, and seldom in between, for what a call has changed.</summary>
    public static async Task UntilAsync(this VirtualClock clock, Func<bool> condition, TimeSpan? atMost, Func<string> explain)
    {
        var limit = clock.Elapsed + (atMost ?? TimeSpan.FromMinutes(20));
        for (var seconds = 1; !condition(); seconds = Math.Min(seconds * 2, 30))
        {
            var left = limit - clock.Elapsed;
            if (left <= TimeSpan.Zero)
            {
                Assert.Fail($"did not come about in time:\n{explain()}");
            }

            await NextLookAsync(clock, condition, TimeSpan.FromSeconds(Math.Min(seconds, left.TotalSeconds)));
        }
    }

    private static async Task NextLookAsync(VirtualClock clock, Func<bool> condition, TimeSpan latest)
    {
        var due = new TaskCompletionSource();
        using var timer = clock.CreateTimer(_ => due.TrySetResult(), null, latest, Timeout.InfiniteTimeSpan);
        clock.Fired += Look;
        try
        {
            await due.Task.WaitAsync(TestContext.Current.CancellationToken);
        }
        finally
        {
            clock.Fired -= Look;
        }

        void Look()
        {
            try
            {
                if (condition())
                {
                    due.TrySetResult();
                }
            }
            catch (Exception error)
            {
                // In the clock's work item it would end the whole process.
                due.TrySetException(error);
            }
        }
    }
}
