using System.Diagnostics;

namespace Slipway.Rehearsal;

/// <content>The thread that advances virtual time.</content>
public sealed partial class VirtualClock
{
    /// <summary>How long the process must be idle before time jumps.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// How long the process must be idle before time jumps if a pool thread is still busy. That thread may be working for this clock, or be
    /// blocked indefinitely.
    /// </summary>
    private static readonly TimeSpan s_quietBeside = TimeSpan.FromMilliseconds(20);

    /// <summary>The longest wait for an idle pool, so that unrelated work cannot stop time indefinitely.</summary>
    private static readonly TimeSpan s_quietAtMost = TimeSpan.FromMilliseconds(60);

    /// <summary>
    /// Time jumps of at least this length require a longer idle period. Such a jump nearly always means that a timeout is about to fire
    /// before its work has started, which can happen on a loaded machine.
    /// </summary>
    private static readonly long s_farLeap = TimeSpan.FromMinutes(2).Ticks;

    private static readonly TimeSpan s_quietBeforeFarLeap = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long to wait before time jumps while code that uses this clock is still running. That code may be blocked on a timer. The wait
    /// is longer than any thread stall on a busy machine.
    /// </summary>
    private static readonly TimeSpan s_quietBesideUser = TimeSpan.FromSeconds(30);

    /// <summary>Raised after timers have fired, while time is still paused. Unlike polling, subscribing causes no time jumps.</summary>
    internal event Action? Fired;

    private long _touched;
    private long _poolChanged;
    private long _poolCompleted;

    /// <summary>
    /// How often to check for idleness. The interval grows with the wait so that many clocks use little CPU, but stays short enough to
    /// catch a brief pause of a busy pool.
    /// </summary>
    private TimeSpan PollInterval =>
        TimeSpan.FromMilliseconds(Math.Min(10, 1 + (Stopwatch.GetElapsedTime(_touched).TotalMilliseconds / 5)));

    private void Touch()
    {
        _touched = Stopwatch.GetTimestamp();
        if (_busy == 0)
        {
            Monitor.PulseAll(_gate);
        }
    }

    private void Drive()
    {
        lock (_gate)
        {
            while (!_stopped)
            {
                if (Pause() is { } wait)
                {
                    Monitor.Wait(_gate, wait);
                    continue;
                }

                FireDue();
            }
        }
    }

    /// <summary>Returns how long to wait before the next check, or null if timers should fire now.</summary>
    private TimeSpan? Pause()
    {
        if (_timers.Min is not { } next)
        {
            return Timeout.InfiniteTimeSpan;
        }

        if (_busy > 0 || _active == 0)
        {
            return Timeout.InfiniteTimeSpan;
        }

        // A timer that is due already needs no jump.
        return next.Due <= _now || (_isInMemory ? _users.AreIdle : IsQuiet(next.Due - _now)) ? null : PollInterval;
    }

    private bool IsQuiet(long leap)
    {
        var completed = ThreadPool.CompletedWorkItemCount;
        if (completed != _poolCompleted || ThreadPool.PendingWorkItemCount > 0)
        {
            _poolCompleted = completed;
            _poolChanged = Stopwatch.GetTimestamp();
        }

        var untouched = Stopwatch.GetElapsedTime(_touched);
        if (_users.Rested < s_quiet)
        {
            return untouched >= s_quietBesideUser;
        }

        if (leap >= s_farLeap)
        {
            return untouched >= s_quietBeforeFarLeap;
        }

        var idle = Stopwatch.GetElapsedTime(Math.Max(_touched, _poolChanged));
        ThreadPool.GetMaxThreads(out var most, out _);
        ThreadPool.GetAvailableThreads(out var free, out _);
        return idle >= (free == most ? s_quiet : s_quietBeside) || untouched >= s_quietAtMost;
    }

    private void FireDue()
    {
        var now = _now;
        if (_timers.Min!.Due > now)
        {
            now = (_timers.Min.Due + s_grain - 1) / s_grain * s_grain;
            _now = now;
            Interlocked.Increment(ref _leaps);
        }

        var due = new List<VirtualTimer>();
        var again = new List<VirtualTimer>();
        while (_timers.Min is { } timer && timer.Due <= now)
        {
            Unschedule(timer);
            due.Add(timer);
            if (timer.Period > 0)
            {
                // Schedule the next run after the current time, so that a timer whose period is below the clock's resolution (s_grain)
                // fires only once per step.
                timer.Due = Math.Max(timer.Due + timer.Period, now + 1);
                again.Add(timer);
            }
        }

        again.ForEach(Put);

        // Run callbacks on the pool so that a blocking one cannot stall the clock thread, and in one work item to keep their order.
        _busy++;
        ThreadPool.UnsafeQueueUserWorkItem(Fire, due, preferLocal: false);
    }

    private void Fire(List<VirtualTimer> due)
    {
        try
        {
            foreach (var timer in due)
            {
                timer.Fire();
            }

            Fired?.Invoke();
        }
        finally
        {
            Release();
        }
    }
}
