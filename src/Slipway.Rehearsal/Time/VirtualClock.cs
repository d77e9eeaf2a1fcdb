namespace Slipway.Rehearsal;

/// <summary>
/// The virtual time of a rehearsal. It jumps to the next timer whenever the process is idle, so a 40-minute cluster bootstrap takes
/// seconds. Timers fire sequentially, ordered by due time and then by creation.
/// </summary>
/// <remarks>
/// <para>For <see cref="Leaping"/>, idle means three things. No <see cref="Busy"/> token is held, for example for a call or a helm process.
/// No pool thread is running a user, which is an asynchronous flow that created the clock or one of its timers. Finally, the thread pool
/// and the clock have been unused for a few real milliseconds. That last condition is a heuristic for data in transit on a loopback socket;
/// a wrong guess causes one premature jump.</para> <para>A user must await its timers. Blocking on a timer costs 30 seconds of real time
/// per jump.</para>
/// </remarks>
public sealed partial class VirtualClock : TimeProvider, IDisposable
{
    /// <summary>
    /// The clock's resolution. Timers due in the same interval of this length fire together, so that many polling loops share one wait for
    /// idleness.
    /// </summary>
    private static readonly long s_grain = TimeSpan.FromMilliseconds(100).Ticks;

    private readonly object _gate = new();
    private readonly SortedSet<VirtualTimer> _timers = new(VirtualTimer.Order);
    private readonly DateTimeOffset _start;
    private readonly ClockUsers _users = new();
    private readonly bool _isInMemory;
    private long _now;
    private long _sequence;
    private long _leaps;
    private int _active;
    private int _busy;
    private bool _stopped;

    private VirtualClock(DateTimeOffset start, bool isInMemory)
    {
        _start = start;
        _isInMemory = isInMemory;
        _users.Join();
        new Thread(Drive) { IsBackground = true, Name = "virtual clock" }.UnsafeStart();
    }

    /// <summary>
    /// Creates a clock that jumps to the next timer whenever the process is idle. By default it starts at the current time, in whole
    /// seconds.
    /// </summary>
    /// <remarks>
    /// The caller and all work that it starts afterwards become users of the clock. That registration ends when an async method returns, so
    /// create the clock in the method that uses it, not in an async helper.
    /// </remarks>
    public static VirtualClock Leaping(DateTimeOffset? start = null) => new(start ?? Present(), isInMemory: false);

    /// <summary>
    /// Creates a clock for a simulation that runs only on the thread pool. It jumps only when <see cref="ClockUsers.AreIdle"/>, however
    /// loaded the machine is. Hold <see cref="Busy"/> during work outside the pool. A user that blocks on a timer deadlocks.
    /// </summary>
    internal static VirtualClock InMemory() => new(Present(), isInMemory: true);

    /// <summary>Virtual time since the clock was made.</summary>
    public TimeSpan Elapsed
    {
        get
        {
            lock (_gate)
            {
                return TimeSpan.FromTicks(_now);
            }
        }
    }

    /// <summary>The number of time jumps so far. Each jump costs a short wait in real time.</summary>
    public long Leaps => Interlocked.Read(ref _leaps);

    public DateTimeOffset Start => _start;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => _start + Elapsed;

    public override long GetTimestamp() => Elapsed.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        _users.Join();
        var timer = new VirtualTimer(this, callback, state, passive: false);
        Schedule(timer, dueTime, period);
        return timer;
    }

    /// <summary>
    /// Creates a timer that never causes a time jump and fires only when other timers move time past it. Long timeouts use this, or an idle
    /// rehearsal would jump through them while waiting for the operator.
    /// </summary>
    internal ITimer CreatePassiveTimer(Action callback, TimeSpan dueTime)
    {
        var timer = new VirtualTimer(this, _ => callback(), null, passive: true);
        Schedule(timer, dueTime, Timeout.InfiniteTimeSpan);
        return timer;
    }

    /// <summary>Pauses virtual time until the returned token, and any others, are disposed.</summary>
    public IDisposable Busy()
    {
        lock (_gate)
        {
            _busy++;
            Touch();
        }

        return new BusyToken(this);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _stopped = true;
            _timers.Clear();
            Monitor.PulseAll(_gate);
        }
    }

    private static DateTimeOffset Present()
    {
        var now = System.GetUtcNow();
        return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerSecond));
    }

    internal bool Schedule(VirtualTimer timer, TimeSpan dueTime, TimeSpan period)
    {
        lock (_gate)
        {
            Unschedule(timer);
            if (_stopped || timer.Disposed)
            {
                return false;
            }

            timer.Period = period <= TimeSpan.Zero ? 0 : period.Ticks;
            if (dueTime >= TimeSpan.Zero)
            {
                timer.Due = _now + dueTime.Ticks;
                Put(timer);
            }

            Touch();
            return true;
        }
    }

    internal void Cancel(VirtualTimer timer)
    {
        lock (_gate)
        {
            timer.Disposed = true;
            Unschedule(timer);
        }
    }

    private void Put(VirtualTimer timer)
    {
        // Start at 1: a timer that was never scheduled has 0, and must not compare equal to a scheduled timer.
        timer.Sequence = ++_sequence;
        _timers.Add(timer);
        _active += timer.Passive ? 0 : 1;
    }

    private void Unschedule(VirtualTimer timer)
    {
        if (_timers.Remove(timer))
        {
            _active -= timer.Passive ? 0 : 1;
        }
    }

    private void Release()
    {
        lock (_gate)
        {
            _busy--;
            Touch();
        }
    }

    private sealed class BusyToken(VirtualClock clock) : IDisposable
    {
        private VirtualClock? _clock = clock;

        public void Dispose() => Interlocked.Exchange(ref _clock, null)?.Release();
    }
}
