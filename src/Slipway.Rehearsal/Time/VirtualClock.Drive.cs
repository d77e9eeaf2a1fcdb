using System.Diagnostics;

namespace Slipway.Rehearsal;

/// <content>The one thread that moves time.</content>
public sealed partial class VirtualClock
{
    /// <summary>How long nothing may have happened before time jumps.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromMilliseconds(2);

    /// <summary>The same while some pool thread is occupied: it may be at work for us, or be blocked for good.</summary>
    private static readonly TimeSpan s_quietBeside = TimeSpan.FromMilliseconds(20);

    /// <summary>A pool that others keep busy for ever must not hold time for ever.</summary>
    private static readonly TimeSpan s_quietAtMost = TimeSpan.FromMilliseconds(60);

    /// <summary>
    /// A leap this far is nearly always over a limit that somebody set before beginning to work, and a loaded machine may keep
    /// them from beginning for a while.
    /// </summary>
    private static readonly long s_farLeap = TimeSpan.FromMinutes(2).Ticks;

    private static readonly TimeSpan s_quietBeforeFarLeap = TimeSpan.FromSeconds(1);

    /// <summary>A user that runs may be blocked until a timer fires. This is longer than a busy machine stalls a thread.</summary>
    private static readonly TimeSpan s_quietBesideUser = TimeSpan.FromSeconds(30);

    /// <summary>Raised after timers have fired, while time still stands. Watching costs no leaps, unlike polling.</summary>
    internal event Action? Fired;

    private long _touched;
    private long _poolChanged;
    private long _poolCompleted;

    /// <summary>Grows with the wait, so that many clocks keep no CPU busy, but stays short enough to catch a busy pool at rest.</summary>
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

    /// <summary>How long to wait before looking again, or null when timers are to fire now.</summary>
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
                // A period shorter than a grain gets one tick a grain.
                timer.Due = Math.Max(timer.Due + timer.Period, now + 1);
                again.Add(timer);
            }
        }

        again.ForEach(Put);

        // Off this thread, so that a callback that blocks cannot stop time for the others; in one work item, so that order holds.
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
