using System.Diagnostics;

namespace Slipway.Rehearsal;

/// <summary>
/// Tracks whether any thread pool thread is running an asynchronous flow that uses a clock. Such a flow is called a user.
/// </summary>
internal sealed class ClockUsers
{
    // The runtime calls the handler whenever a thread enters or leaves a flow that has a value.
    private static readonly AsyncLocal<ClockUsers[]?> s_current = new(change =>
    {
        // Count only pool threads. A dedicated thread, such as Kestrel's heartbeat, stays in its flow even while it sleeps.
        if (Thread.CurrentThread.IsThreadPoolThread)
        {
            // Increment the per-clock counts before the global counters and decrement them afterwards, so that AreIdle never mistakes a
            // user's thread for unrelated work.
            Array.ForEach(change.CurrentValue ?? [], users => users.Count(1));
            Interlocked.Add(ref s_entered, change.PreviousValue is null ? 1 : 0);
            Interlocked.Add(ref s_left, change.CurrentValue is null ? 1 : 0);
            Array.ForEach(change.PreviousValue ?? [], users => users.Count(-1));
        }
    });

    // How often pool threads entered and left flows registered with Join or JoinNone. Both counters only grow, so a reader can detect any
    // change.
    private static long s_entered;
    private static long s_left;

    private int _running;
    private long _changed;

    /// <summary>The real time since a thread last left a user's flow; zero while a user is running.</summary>
    public TimeSpan Rested => Volatile.Read(ref _running) > 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(Volatile.Read(ref _changed));

    /// <summary>
    /// Whether no thread pool work can belong to code that uses this clock. This requires an empty queue, and that every busy thread runs
    /// an async flow known not to use this clock.
    /// </summary>
    public bool AreIdle
    {
        get
        {
            var before = ReadPool();
            ThreadPool.GetMaxThreads(out var most, out _);
            ThreadPool.GetAvailableThreads(out var free, out _);
            return before.Queued == 0
                && most - free == before.Entered - before.Left
                && Volatile.Read(ref _running) == 0
                // The counters were read separately, and are consistent only if none has changed since.
                && ReadPool() == before;
        }
    }

    /// <summary>Registers the caller's flow as using no clock, so that <see cref="AreIdle"/> need not wait for it.</summary>
    public static void JoinNone() => s_current.Value = [];

    /// <summary>Registers the caller's flow, and all work that it starts afterwards, as a user. A flow may use several clocks.</summary>
    public void Join()
    {
        if (s_current.Value?.Contains(this) != true)
        {
            s_current.Value = [.. s_current.Value ?? [], this];
        }
    }

    private static (long Entered, long Left, long Completed, long Queued) ReadPool() =>
        (Volatile.Read(ref s_entered), Volatile.Read(ref s_left), ThreadPool.CompletedWorkItemCount, ThreadPool.PendingWorkItemCount);

    private void Count(int threads)
    {
        Volatile.Write(ref _changed, Stopwatch.GetTimestamp());
        Interlocked.Add(ref _running, threads);
    }
}
