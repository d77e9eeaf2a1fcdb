using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class WatchKeeperTests : IDisposable
{
    private readonly DelayRecorder _time = new();
    private readonly DriftMetrics _metrics = new();
    private readonly Channel<(ChannelWriter<string> States, CancellationToken Ended)> _opened = Channel.CreateUnbounded<(
        ChannelWriter<string>,
        CancellationToken
    )>();
    private readonly WatchKeeper _keeper;
    private readonly Watch _watch;
    private int _changes;

    public WatchKeeperTests()
    {
        _keeper = new(_ => _changes++, _metrics.BrokenWatches, new Redactor(), _time, NullLogger<WatchKeeper>.Instance);
        _watch = new("node w1", token =>
        {
            var states = Channel.CreateUnbounded<string>();
            _opened.Writer.TryWrite((states.Writer, token));
            return states.Reader.ReadAllAsync(token);
        });
        _keeper.Keep([_watch]);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_new_state_is_a_change_also_after_the_server_has_ended_the_watch()
    {
        await PlayAsync(null, "a", "a", "b", "b");
        Assert.Equal(2, _changes);

        await PlayAsync(null, "b");
        Assert.Equal(2, _changes);
    }

    [Fact]
    public async Task A_broken_watch_is_retried_with_backoff_and_its_break_and_recovery_are_one_change_each()
    {
        var delays = new List<double> { await PlayAsync(new IOException("reset"), "a") };
        for (var attempt = 0; attempt < 6; attempt++)
        {
            delays.Add(await PlayAsync(new IOException("refused")));
        }

        Assert.Equal([0.5, 1, 2, 4, 8, 10, 10], delays);
        Assert.Equal((2, 1), (_changes, _metrics.BrokenWatches.Value));

        await PlayAsync(null, "a");
        Assert.Equal((3, 0), (_changes, _metrics.BrokenWatches.Value));
    }

    [Fact]
    public async Task A_watch_that_stays_silent_is_opened_again()
    {
        await NextAsync(_opened);

        _time.Advance(TimeSpan.FromMinutes(25));
        _time.Advance(await NextAsync(_time.Delays));

        await PlayAsync(null, "a");
        Assert.Equal(1, _changes);
    }

    [Fact]
    public async Task New_connections_cause_no_change_and_a_watch_that_is_no_longer_wanted_ends()
    {
        await PlayAsync(null, "a");
        await NextAsync(_opened);

        _keeper.Suspend();
        // The stopped watch sets no timer, because its token is cancelled.
        _keeper.Keep([_watch]);
        await PlayAsync(null, "a");
        var (_, ended) = await NextAsync(_opened);
        _keeper.Keep([]);

        await Assert.ThrowsAsync<TaskCanceledException>(() => Task.Delay(TimeSpan.FromMinutes(1), ended));
        Assert.Equal(1, _changes);
    }

    public void Dispose() => _keeper.Keep([]);

    private static Task<T> NextAsync<T>(Channel<T> channel) =>
        channel.Reader.ReadAsync(Cancel).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Cancel);

    /// <summary>Plays one watch to its end, and lets the delay before the next one pass.</summary>
    /// <returns>That delay in seconds.</returns>
    private async Task<double> PlayAsync(Exception? end, params string[] states)
    {
        var (watch, _) = await NextAsync(_opened);
        Array.ForEach(states, state => watch.TryWrite(state));
        watch.Complete(end);
        var delay = await NextAsync(_time.Delays);
        _time.Advance(delay);
        return delay.TotalSeconds;
    }

    /// <summary>Tells when the keeper has begun to wait, so that time passes only then.</summary>
    private sealed class DelayRecorder : FakeTimeProvider
    {
        public Channel<TimeSpan> Delays { get; } = Channel.CreateUnbounded<TimeSpan>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime < TimeSpan.FromMinutes(1))
            {
                Delays.Writer.TryWrite(dueTime);
            }

            return timer;
        }
    }
}
