using Slipway.Core.Timing;

namespace Slipway.Cli.Serving;

/// <summary>Decides when the next check starts: soon after a change, and after the interval at the latest. Thread-safe.</summary>
internal sealed class CheckSchedule(TimeSpan interval, TimeProvider time)
{
    /// <summary>The polling interval for state that no watch reports, such as a validator's slot or the end of a problem.</summary>
    public static readonly TimeSpan Polling = TimeSpan.FromSeconds(50);

    /// <summary>
    /// The number of checks that one source of changes can trigger in a burst (its token bucket size). Each source has its own bucket, so a
    /// flapping source does not delay the others.
    /// </summary>
    private const int Burst = 10;

    private static readonly TimeSpan s_refill = TimeSpan.FromSeconds(15);

    /// <summary>The debounce delay, which merges the changes of one command and lets an editor finish writing its file.</summary>
    private static readonly TimeSpan s_settle = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan s_rest = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_firstRetry = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum time between checks. It must stay below a day, because the daemon's client certificates expire after a day and only a
    /// check renews them.
    /// </summary>
    private static readonly TimeSpan s_longest = TimeSpan.FromHours(12);

    private readonly Lock _gate = new();
    private readonly TimeSpan _interval = Min(interval, s_longest);
    private readonly Moment _start = new(time);
    private readonly HashSet<string> _changed = [];

    /// <summary>The time at which each source's token bucket will be full again. Full buckets have no entry.</summary>
    private readonly Dictionary<string, TimeSpan> _fullAt = [];

    private TaskCompletionSource _moved = new();
    private TimeSpan _due;
    private TimeSpan _restsUntil;
    private TimeSpan _retry = s_firstRetry;

    private TimeSpan Now => _start.Age;

    /// <param name="source">The name of a watch.</param>
    public void ReportChange(string source)
    {
        lock (_gate)
        {
            _changed.Add(source);
            MoveUp(Max(Now + s_settle, _fullAt.GetValueOrDefault(source) - ((Burst - 1) * s_refill)));
        }
    }

    /// <summary>Requests a check immediately, or right after the running one.</summary>
    public void Request()
    {
        lock (_gate)
        {
            MoveUp(Now);
        }
    }

    /// <summary>Waits until the next check is due. That check covers all changes reported so far.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        while (!TryStart(out var wait, out var moved))
        {
            await moved.WaitAsync(wait, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Records the end of a check.</summary>
    /// <param name="isHealthy">False to repeat the check with backoff, because a problem may resolve without any event.</param>
    public void Finish(bool isHealthy)
    {
        lock (_gate)
        {
            _restsUntil = Now + s_rest;
            if (!isHealthy)
            {
                MoveUp(Now + _retry);
            }

            _retry = isHealthy ? s_firstRetry : Min(_retry * 2, Polling);
        }
    }

    /// <param name="wait">Time until the next check is due.</param>
    /// <param name="moved">Completes if the check is rescheduled to an earlier time.</param>
    internal bool TryStart(out TimeSpan wait, out Task moved)
    {
        lock (_gate)
        {
            var now = Now;
            _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
            wait = Max(_due, _restsUntil) - now;
            moved = _moved.Task;
            if (wait > TimeSpan.Zero)
            {
                // Timers count whole milliseconds.
                wait = Max(wait, TimeSpan.FromMilliseconds(1));
                return false;
            }

            foreach (var source in _changed)
            {
                _fullAt[source] = Min(Max(_fullAt.GetValueOrDefault(source), now) + s_refill, now + (Burst * s_refill));
            }

            foreach (var (source, _) in _fullAt.Where(bucket => bucket.Value <= now).ToList())
            {
                _fullAt.Remove(source);
            }

            _changed.Clear();
            _due = now + _interval;
            return true;
        }
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private void MoveUp(TimeSpan due)
    {
        if (due < _due)
        {
            _due = due;
            _moved.TrySetResult();
        }
    }
}
