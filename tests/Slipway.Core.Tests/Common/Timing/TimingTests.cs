using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Timing;

namespace Slipway.Core.Tests.Common.Timing;

public sealed class TimingTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(10, 4, new[] { false, false, true })]
    [InlineData(10, 60, new[] { false, true })]
    [InlineData(-1, 4, new[] { true })]
    public async Task The_last_attempt_is_the_first_that_begins_after_the_limit(int limit, int latency, bool[] expected)
    {
        List<bool> attempts = [];
        await foreach (var isLast in _time.AttemptsAsync(TimeSpan.FromSeconds(limit), _ => PassAsync(1), CancellationToken.None))
        {
            attempts.Add(isLast);
            await PassAsync(latency);
        }

        Assert.Equal(expected, attempts);
    }

    [Fact]
    public async Task A_streak_counts_neither_the_wait_for_its_first_answer_nor_that_for_its_last()
    {
        var streak = new Streak(s_limit);

        Assert.False(streak.HasHeld(await AskAsync(latency: 60)));
        Assert.False(streak.HasHeld(await AskAsync(latency: 10)));
        Assert.True(streak.HasHeld(await AskAsync(latency: 0)));
    }

    [Fact]
    public async Task Another_answer_begins_a_streak_anew()
    {
        var (seen, same) = (new Streak(s_limit), new Streak(s_limit));
        List<(bool, bool)> held = [];
        foreach (var state in "aabaa")
        {
            var asked = await AskAsync(latency: 0);
            held.Add((seen.HasHeld(asked, state == 'a'), same.HasStayed(asked, state)));
            _time.Advance(s_limit);
        }

        Assert.Equal([(false, false), (true, true), (false, false), (false, false), (true, true)], held);
    }

    [Theory]
    [InlineData(9, 9, false)]
    [InlineData(0, 10, true)]
    [InlineData(10, -3600, true)]
    public void A_validity_ends_by_the_clock_that_is_further(int steady, int wall, bool isOver)
    {
        var clocks = new TwoClocks();
        var validity = new LeaseValidity(clocks, s_limit);

        clocks.Seconds = (steady, wall);

        Assert.Equal(isOver, validity.IsOver);
    }

    private async Task<RequestTime> AskAsync(int latency) => (await _time.AskAsync(() => PassAsync(latency))).Asked;

    private Task<int> PassAsync(int seconds)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return Task.FromResult(seconds);
    }

    private sealed class TwoClocks : TimeProvider
    {
        public (int Steady, int Wall) Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds.Steady;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeSeconds(Seconds.Wall);
    }
}
