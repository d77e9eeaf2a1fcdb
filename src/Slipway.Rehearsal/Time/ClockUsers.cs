using System.Diagnostics;

namespace Slipway.Rehearsal;

/// <summary>Knows whether a pool thread is running code of one of the asynchronous flows that use a clock.</summary>
internal sealed class ClockUsers
{
    // The runtime calls the handler whenever a thread enters or leaves a flow that has a value.
    private static readonly AsyncLocal<ClockUsers?> s_current = new(change =>
    {
        // Another thread, such as that of Kestrel's heartbeat, stays in the flow that started it also while it sleeps.
        if (Thread.CurrentThread.IsThreadPoolThread)
        {
            change.CurrentValue?.Count(1);
            change.PreviousValue?.Count(-1);
        }
    });

    private int _running;
    private long _changed;

    /// <summary>Real time since the last thread left; zero while one runs.</summary>
    public TimeSpan Rested => Volatile.Read(ref _running) > 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(Volatile.Read(ref _changed));

    /// <summary>Adds the caller's flow, with all that it starts from now on.</summary>
    public void Join() => s_current.Value = this;

    private void Count(int threads)
    {
        Volatile.Write(ref _changed, Stopwatch.GetTimestamp());
        Interlocked.Add(ref _running, threads);
    }
}
