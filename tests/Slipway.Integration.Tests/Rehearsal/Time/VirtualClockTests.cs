using Slipway.Rehearsal;
using Slipway.Testing.Simulation;

namespace Slipway.Integration.Tests.Rehearsal.Time;

public sealed class VirtualClockTests
{
    [Fact]
    public async Task An_idle_leaping_clock_passes_an_hour_at_once()
    {
        using var clock = VirtualClock.Leaping();
        var before = clock.GetTimestamp();
        await Task.Delay(TimeSpan.FromHours(1), clock, TestContext.Current.CancellationToken)
            .WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
        Assert.Equal(TimeSpan.FromHours(1), clock.GetElapsedTime(before));
        Assert.Equal(clock.Start + clock.Elapsed, clock.GetUtcNow());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Time_stands_still_while_a_thread_runs_code_of_the_clocks_user(bool inMemory)
    {
        using var clock = inMemory ? VirtualClock.InMemory() : VirtualClock.Leaping();
        var deadline = Task.Delay(TimeSpan.FromSeconds(10), clock, TestContext.Current.CancellationToken);

        // Longer than a clock waits for the work of others.
        Thread.Sleep(1500);

        Assert.Equal(TimeSpan.Zero, clock.Elapsed);
        await deadline;
    }

    /// <summary>A pool thread has taken a user's work from the queue, and loses its CPU before it enters the user's flow.</summary>
    [Fact]
    public async Task Time_in_memory_stands_still_while_a_thread_is_on_its_way_to_a_user()
    {
        using var clock = VirtualClock.InMemory();
        var deadline = Task.Delay(TimeSpan.FromSeconds(10), clock, TestContext.Current.CancellationToken);
        var arrived = new TaskCompletionSource();

        ThreadPool.UnsafeQueueUserWorkItem(
            _ =>
            {
                Thread.Sleep(200);
                arrived.SetResult();
            },
            null
        );
        await arrived.Task;

        Assert.Equal(TimeSpan.Zero, clock.Elapsed);
        await deadline;
    }

    [Fact]
    public async Task Time_in_memory_stands_still_while_a_users_work_passes_through_the_pools_queue()
    {
        using var clock = VirtualClock.InMemory();
        for (var round = 0; round < 20; round++)
        {
            var deadline = Task.Delay(TimeSpan.FromSeconds(1), clock, TestContext.Current.CancellationToken);

            await Parallel.ForAsync(0, 50, TestContext.Current.CancellationToken, async (_, _) => await Task.Yield());

            Assert.Equal(TimeSpan.FromSeconds(round), clock.Elapsed);
            await deadline;
        }
    }

    [Fact]
    public async Task The_user_of_a_second_clock_still_holds_the_first()
    {
        using var first = VirtualClock.InMemory();
        var deadline = Task.Delay(TimeSpan.FromSeconds(10), first, TestContext.Current.CancellationToken);
        using var second = VirtualClock.InMemory();

        Thread.Sleep(200);

        Assert.Equal(TimeSpan.Zero, first.Elapsed);
        await deadline;
    }

    /// <summary>Hangs without <see cref="SharedPool"/>.</summary>
    [Fact]
    public async Task Time_in_memory_passes_while_another_test_keeps_a_pool_thread()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var end = new ManualResetEventSlim();
        var other = Task.Run(() => end.Wait(cancel), cancel);
        using var clock = VirtualClock.InMemory();

        await Task.Delay(TimeSpan.FromSeconds(10), clock, cancel);

        Assert.Equal((TimeSpan.FromSeconds(10), false), (clock.Elapsed, other.IsCompleted));
        end.Set();
        await other;
    }

    /// <summary>Kestrel starts such a thread for its heartbeat.</summary>
    [Fact]
    public async Task A_thread_that_a_user_has_started_for_good_does_not_hold_time()
    {
        using var clock = VirtualClock.Leaping();
        using var end = new ManualResetEventSlim();
        var thread = new Thread(() => end.Wait(CancellationToken.None));
        thread.Start();
        try
        {
            // Beside a user each of these would take half a minute.
            await PassAsync(20).WaitAsync(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);
        }
        finally
        {
            end.Set();
            thread.Join();
        }

        Assert.Equal(TimeSpan.FromSeconds(20), clock.Elapsed);

        async Task PassAsync(int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), clock, TestContext.Current.CancellationToken);
            }
        }
    }

    [Fact]
    public async Task A_new_timer_does_not_take_the_place_of_one_that_is_due_at_the_start()
    {
        using var clock = VirtualClock.Leaping();
        var fired = new TaskCompletionSource();
        using var busy = clock.Busy();
        using var first = clock.CreateTimer(_ => fired.SetResult(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        var second = Task.Delay(TimeSpan.FromSeconds(1), clock, TestContext.Current.CancellationToken);

        busy.Dispose();
        await second;

        Assert.True(fired.Task.IsCompleted);
    }

    [Fact]
    public async Task Time_stands_still_while_somebody_works()
    {
        using var clock = VirtualClock.Leaping();
        var token = clock.Busy();
        var second = clock.Busy();
        var waiting = Task.Delay(TimeSpan.FromMinutes(5), clock, TestContext.Current.CancellationToken);
        token.Dispose();
        token.Dispose();
        var first = await Task.WhenAny(waiting, Task.Delay(300, TestContext.Current.CancellationToken));
        Assert.NotSame(waiting, first);
        Assert.Equal(TimeSpan.Zero, clock.Elapsed);
        second.Dispose();
        await waiting.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Many_timers_fire_in_the_order_of_their_due_time_and_then_of_their_creation()
    {
        using var clock = VirtualClock.Leaping();
        var random = new Random(7);
        var dues = Enumerable.Range(0, 5000).Select(i => (Index: i, Due: TimeSpan.FromSeconds(random.Next(1, 40)))).ToList();
        var fired = new List<int>();
        var done = new TaskCompletionSource();
        using (clock.Busy())
        {
            foreach (var (index, due) in dues)
            {
                clock.CreateTimer(
                    _ =>
                    {
                        fired.Add(index);
                        if (fired.Count == dues.Count)
                        {
                            done.SetResult();
                        }
                    },
                    null,
                    due,
                    Timeout.InfiniteTimeSpan
                );
            }
        }

        await done.Task.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(dues.OrderBy(pair => pair.Due).ThenBy(pair => pair.Index).Select(pair => pair.Index), fired);
        Assert.InRange(clock.Leaps, 1, 40);
    }

    [Fact]
    public async Task A_periodic_timer_ticks_until_it_is_disposed()
    {
        using var clock = VirtualClock.Leaping();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(10), clock);
        for (var i = 0; i < 6; i++)
        {
            Assert.True(await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken));
        }

        // Ticks merge while this thread waits for a CPU, so more time may have passed.
        Assert.True(clock.Elapsed >= TimeSpan.FromSeconds(60), $"{clock.Elapsed}");
    }

    [Fact]
    public async Task Nobody_leaps_for_a_limit_but_it_strikes_when_time_passes_by()
    {
        using var clock = VirtualClock.Leaping();
        var struck = TimeSpan.Zero;
        using var limit = clock.CreatePassiveTimer(() => struck = clock.Elapsed, TimeSpan.FromMinutes(70));
        await Task.Delay(TimeSpan.FromMinutes(69), clock, TestContext.Current.CancellationToken);
        await Task.Delay(200, TestContext.Current.CancellationToken);
        Assert.Equal(TimeSpan.Zero, struck);
        Assert.Equal(TimeSpan.FromMinutes(69), clock.Elapsed);
        await Task.Delay(TimeSpan.FromMinutes(5), clock, TestContext.Current.CancellationToken);
        Assert.Equal(TimeSpan.FromMinutes(70), struck);
    }

    [Fact]
    public async Task Cancelled_timers_neither_fire_nor_hold_memory_nor_move_time()
    {
        using var clock = VirtualClock.Leaping();
        var fired = 0;
        using (clock.Busy())
        {
            for (var i = 0; i < 1000; i++)
            {
                clock.CreateTimer(_ => fired++, null, TimeSpan.FromMinutes(1), Timeout.InfiniteTimeSpan).Dispose();
            }
        }

        await Task.Delay(TimeSpan.FromMinutes(2), clock, TestContext.Current.CancellationToken);
        Assert.Equal(0, fired);
        Assert.Equal(1, clock.Leaps);
    }
}
