namespace Slipway.FaultInjection;

/// <summary>
/// Virtual time that moves only when nothing else can run. The thread pool has one thread, so that moment is known and not guessed, and all
/// work happens in the same order whatever the load.
/// </summary>
internal sealed class SteppedClock : TimeProvider
{
    public static readonly DateTimeOffset Start = new(2026, 1, 5, 8, 0, 0, TimeSpan.Zero);

    /// <summary>Longer than any timeout of Slipway.</summary>
    private static readonly TimeSpan s_forever = TimeSpan.FromHours(24);

    private readonly SortedSet<Alarm> _alarms = new(Comparer<Alarm>.Create((a, b) => a.Due.CompareTo(b.Due)));

    private long _sequence;

    public TimeSpan Elapsed { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Call it before the first task.</summary>
    public static void UseOneThread()
    {
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1))
        {
            throw new InvalidOperationException("the thread pool cannot be limited to one thread");
        }
    }

    public override DateTimeOffset GetUtcNow() => Start + Elapsed;

    public override long GetTimestamp() => Elapsed.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var alarm = new Alarm(this, () => callback(state));
        alarm.Change(dueTime, period);
        return alarm;
    }

    public void After(TimeSpan delay, Action action) => new Alarm(this, action).Change(delay, Timeout.InfiniteTimeSpan);

    public Task PassAsync(TimeSpan time) => TryFinishAsync(Task.Delay(time, this));

    /// <summary>Lets time pass until the task ends; false when it never does.</summary>
    public async Task<bool> TryFinishAsync(Task task)
    {
        var limit = Elapsed + s_forever;
        while (true)
        {
            while (ThreadPool.PendingWorkItemCount > 0)
            {
                await Task.Yield();
            }

            if (task.IsCompleted || _alarms.Min is not { } next || next.Due.Time > limit)
            {
                return task.IsCompleted;
            }

            Elapsed = next.Due.Time;
            next.Ring();
        }
    }

    private sealed class Alarm(SteppedClock clock, Action action) : ITimer
    {
        private TimeSpan _period;

        public (TimeSpan Time, long Sequence) Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Dispose();
            (Due, _period) = ((clock.Elapsed + dueTime, ++clock._sequence), period);
            return dueTime < TimeSpan.Zero || clock._alarms.Add(this);
        }

        public void Ring()
        {
            Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            action();
        }

        public void Dispose() => clock._alarms.Remove(this);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
