namespace Slipway.Rehearsal;

/// <summary>
/// The time of a rehearsal. It jumps to the next timer as soon as nobody works, so that a day-0 run of forty minutes takes seconds. Timers
/// fire in the order of their due time, then of their creation, one after the other.
/// </summary>
/// <remarks>
/// <para>
/// For <see cref="Leaping"/>, "nobody works" means three things. No token of <see cref="Busy"/> is held (a call being served, a helm
/// process). No pool thread runs code of a user, which is the asynchronous flow that made the clock or one of its timers. And for a couple
/// of real milliseconds the thread pool had nothing to do and nobody touched the clock. The last covers bytes that are on their way through
/// a loopback socket; it is a heuristic, and a wrong guess costs one jump.
/// </para>
/// <para>A user must await its timers: one that blocks on a timer costs half a minute of real time for each jump.</para>
/// </remarks>
public sealed partial class VirtualClock : TimeProvider, IDisposable
{
    /// <summary>Timers due within one grain fire together, so that many pollers do not each cost a pause of their own.</summary>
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

    /// <summary>A clock that jumps to the next timer whenever nobody works. Starts at the real present, in whole seconds.</summary>
    /// <remarks>
    /// The caller becomes a user, with all that it starts afterwards. That ends when an async method returns, so make the clock in the
    /// method that goes on to use it, and not in an async helper.
    /// </remarks>
    public static VirtualClock Leaping(DateTimeOffset? start = null) => new(start ?? Present(), isInMemory: false);

    /// <summary>
    /// A clock for a simulation that runs on the thread pool alone. It jumps only when <see cref="ClockUsers.AreIdle"/>, however busy the
    /// machine is. Hold <see cref="Busy"/> around work elsewhere. A user that blocks on a timer waits for ever.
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

    /// <summary>How often a leaping clock jumped; tells what a run costs in pauses.</summary>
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
    /// A timer that time does not leap for: it fires when time passes by for another reason. Long limits are such, or an idle
    /// rehearsal would leap from limit to limit while its user thinks.
    /// </summary>
    internal ITimer CreatePassiveTimer(Action callback, TimeSpan dueTime)
    {
        var timer = new VirtualTimer(this, _ => callback(), null, passive: true);
        Schedule(timer, dueTime, Timeout.InfiniteTimeSpan);
        return timer;
    }

    /// <summary>Holds time still until the token is disposed; tokens add up.</summary>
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
        // From 1: a timer that was never scheduled has 0, and must not compare equal to one that is waiting.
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
