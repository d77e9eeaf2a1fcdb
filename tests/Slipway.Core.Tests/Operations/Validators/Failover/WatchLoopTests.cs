using Slipway.Core.Failover.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Rehearsal;

namespace Slipway.Core.Tests.Operations.Validators.Failover;

public sealed class WatchLoopTests : IDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private VirtualClock? _time;

    private bool _hasRepairEnded;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _time?.Dispose();

    [Fact]
    public async Task A_failover_cancels_the_repair_and_waits_until_that_has_released_its_lock()
    {
        var due = new WatchPass(s_pause) { FailOverAsync = _ => Task.FromResult(new AttemptResult(AttemptOutcome.Over)) };
        var loop = CreateLoop(() => due);

        var pass = await loop.RunRepairAsync(RepairAsync, s_pause, Cancel);

        Assert.Same(due, pass);
        Assert.True(_hasRepairEnded);
        Assert.Equal(3, _time!.Elapsed.TotalSeconds);
    }

    [Fact]
    public async Task A_failed_request_of_the_watch_neither_aborts_the_repair_nor_ends_the_watch()
    {
        var polls = 0;
        var loop = CreateLoop(() => throw new SlipwayException(FailureReason.NotYet, $"poll {++polls} has failed"));

        await loop.RunRepairAsync(RepairAsync, s_pause, Cancel);

        Assert.Equal((30, 61.5), (polls, _time!.Elapsed.TotalSeconds));
    }

    [Fact]
    public async Task A_bug_in_the_watch_is_thrown_without_waiting_for_the_whole_repair()
    {
        var loop = CreateLoop(() => throw new InvalidOperationException());

        await Assert.ThrowsAsync<InvalidOperationException>(() => loop.RunRepairAsync(RepairAsync, s_pause, Cancel));

        Assert.Equal(3, _time!.Elapsed.TotalSeconds);
    }

    [Fact]
    public async Task An_observation_that_hangs_is_abandoned_when_a_poll_shows_that_the_votes_have_stopped()
    {
        _time = VirtualClock.InMemory();
        var polls = 0;

        var pair = await WatchLoop.ObserveAsync(HangAsync, _ => Task.FromResult(++polls == 3), s_pause, _time, Cancel);

        Assert.Null(pair);
        Assert.Equal(7, _time.Elapsed.TotalSeconds);

        async Task<PairObservation> HangAsync(CancellationToken token)
        {
            await RepairAsync(token);
            return new("main", "validators", null, []);
        }
    }

    private WatchLoop CreateLoop(Func<WatchPass> watch)
    {
        _time = VirtualClock.InMemory();
        return new(_ => Task.FromResult(watch()), _time);
    }

    /// <summary>Works for 60.5 seconds, and needs another second to release its lock.</summary>
    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(TimeSpan.FromSeconds(60.5), _time!, cancellationToken);
        }
        finally
        {
            await Task.Delay(TimeSpan.FromSeconds(1), _time!, CancellationToken.None);
            _hasRepairEnded = true;
        }
    }
}
