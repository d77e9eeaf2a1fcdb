using Microsoft.Extensions.Logging;
using Prometheus;
using Slipway.Cli.Output;
using Slipway.Core.Daemon;
using Slipway.Core.Timing;

namespace Slipway.Cli.Serving;

/// <summary>
/// Keeps watches open, and reports each change of their state. A watch that fails, starts or recovers also counts as changed, because it
/// may have missed events.
/// </summary>
/// <param name="changed">Called with the name of the watch that changed.</param>
/// <param name="broken">Counts the watches that have failed and not yet recovered.</param>
internal sealed partial class WatchKeeper(
    Action<string> changed,
    Gauge broken,
    Redactor redactor,
    TimeProvider time,
    ILogger<WatchKeeper> log
)
{
    private const string Broken = "broken";

    /// <summary>
    /// The time after which a watch is reopened. It is shorter than the server and client deadlines, and also ends a watch that stalled on
    /// a working connection.
    /// </summary>
    private static readonly TimeSpan s_lifetime = TimeSpan.FromMinutes(25);

    private static readonly TimeSpan s_firstDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_longestDelay = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, KeptWatch> _kept = [];

    /// <summary>Starts the given watches if they are not running, and stops all others.</summary>
    public void Keep(IReadOnlyList<Watch> watches)
    {
        lock (_gate)
        {
            foreach (var name in _kept.Keys.Except(watches.Select(watch => watch.Name)).ToList())
            {
                _kept[name].Stop();
                _kept.Remove(name);
            }

            foreach (var watch in watches)
            {
                var kept = _kept[watch.Name] = _kept.GetValueOrDefault(watch.Name) ?? new KeptWatch(watch.Name);
                kept.Start(token => RunAsync(watch, kept, token));
            }

            CountBroken();
        }
    }

    /// <summary>
    /// Stops all watches; call it before closing the connections that they use. Each watch's last state is kept, so a watch that reopens
    /// with the same state is not reported as changed, and triggers no needless check of the cluster.
    /// </summary>
    public void Suspend()
    {
        lock (_gate)
        {
            foreach (var kept in _kept.Values)
            {
                kept.Stop();
            }
        }
    }

    private async Task RunAsync(Watch watch, KeptWatch kept, CancellationToken cancellationToken)
    {
        var delay = s_firstDelay;
        var failures = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            var started = new Moment(time);
            var failure = await FollowAsync(watch, kept, cancellationToken);
            if (!started.IsWithin(CheckSchedule.Polling))
            {
                delay = s_firstDelay;
                failures = 0;
            }

            failures = failure is null ? 0 : failures + 1;
            if (failure is not null)
            {
                SetState(kept, Broken, cancellationToken);
                // Log only the second consecutive failure, because every server restart causes one.
                if (failures == 2)
                {
                    LogBroken(watch.Name, redactor.Redact(failure));
                }
            }

            await Task.Delay(delay, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = delay * 2 < s_longestDelay ? delay * 2 : s_longestDelay;
        }
    }

    /// <returns>Why the watch failed; null if it ended normally.</returns>
    private async Task<string?> FollowAsync(Watch watch, KeptWatch kept, CancellationToken cancellationToken)
    {
        using var lifetime = new CancellationTokenSource(s_lifetime, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lifetime.Token);
        try
        {
            await foreach (var state in watch.Open(end.Token))
            {
                SetState(kept, state, cancellationToken);
            }

            return null;
        }
#pragma warning disable CA1031 // The watch is reopened after any error.
        catch (Exception error)
#pragma warning restore CA1031
        {
            return end.IsCancellationRequested ? null : error.Message;
        }
    }

    private void SetState(KeptWatch kept, string state, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (state != kept.State && !cancellationToken.IsCancellationRequested)
            {
                kept.State = state;
                CountBroken();
                changed(kept.Name);
            }
        }
    }

    private void CountBroken() => broken.Set(_kept.Values.Count(kept => kept.State == Broken));

    [LoggerMessage(Level = LogLevel.Warning, Message = "could not watch {Target}, retrying: {Problem}")]
    private partial void LogBroken(string target, string problem);

    private sealed class KeptWatch(string name)
    {
        private Action? _stop;

        public string Name => name;

        public string? State { get; set; }

        /// <summary>Starts the watch unless it is already running.</summary>
        public void Start(Func<CancellationToken, Task> run)
        {
            if (_stop is null)
            {
                var running = new CancellationTokenSource();
                // Use CancelAsync, because Cancel would run the watch's cleanup under the keeper's lock.
                _stop = () => _ = running.CancelAsync();
                _ = Task.Run(() => run(running.Token));
            }
        }

        public void Stop()
        {
            _stop?.Invoke();
            _stop = null;
        }
    }
}
