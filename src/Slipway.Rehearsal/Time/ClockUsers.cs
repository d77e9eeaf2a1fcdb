using System.Diagnostics;

namespace Slipway.Rehearsal;

/// <summary>Knows whether a pool thread is running code of one of the asynchronous flows that use a clock.</summary>
internal sealed class ClockUsers
{
    // The runtime calls the handler whenever a thread enters or leaves a flow that has a value.
    private static readonly AsyncLocal<ClockUsers[]?> s_current = new(change =>
    {
        // Another thread, such as that of Kestrel's heartbeat, stays in the flow that started it also while it sleeps.
        if (Thread.CurrentThread.IsThreadPoolThread)
        {
            // In this order a user's thread is never taken for another clock's.
            Array.ForEach(change.CurrentValue ?? [], users => users.Count(1));
            Interlocked.Add(ref s_entered, change.PreviousValue is null ? 1 : 0);
            Interlocked.Add(ref s_left, change.CurrentValue is null ? 1 : 0);
            Array.ForEach(change.PreviousValue ?? [], users => users.Count(-1));
        }
    });

    // How often pool threads entered and left known flows: those of Join and JoinNone. Both only grow, so a reader sees every change.
    private static long s_entered;
    private static long s_left;

    private int _running;
    private long _changed;

    /// <summary>Real time since the last thread left; zero while one runs.</summary>
    public TimeSpan Rested => Volatile.Read(ref _running) > 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(Volatile.Read(ref _changed));

    /// <summary>
    /// Whether the pool has no work of these users. Work that is queued may be anybody's, and so may that of a thread outside
    /// all known flows, so the queue must be empty and each working thread must be in a flow of others.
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
                // The counts were read one by one, and fit together only if nothing moved meanwhile.
                && ReadPool() == before;
        }
    }

    /// <summary>Makes the caller's flow known as one that uses no clock, so that <see cref="AreIdle"/> need not wait for it.</summary>
    public static void JoinNone() => s_current.Value = [];

    /// <summary>Adds the caller's flow, with all that it starts from now on. A flow may use several clocks.</summary>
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
