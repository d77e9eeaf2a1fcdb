using Slipway.Core.Validators;

namespace Slipway.Core.Tests.Subsystems.Validators.Rpc;

/// <summary>The rule of 'agave-validator wait-for-restart-window'.</summary>
public sealed class RestartWindowTests
{
    private static readonly TimeSpan s_minIdle = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(400, 1000, new long[] { }, null)]
    [InlineData(400, 1000, new long[] { 999, 2500 }, null)]
    [InlineData(400, 1000, new long[] { 2499 }, "it is leader in 10 min")]
    [InlineData(250, 1000, new long[] { 2500 }, "it is leader in 6.3 min")]
    [InlineData(250, 1000, new long[] { 3400 }, null)]
    [InlineData(400, 1000, new long[] { 5000, 1000 }, "it is leader now")]
    [InlineData(400, 430_501, new long[] { }, "the epoch ends in 10 min, and the next leader schedule is not known")]
    [InlineData(400, 430_500, new long[] { }, null)]
    public void A_gap_in_the_leader_schedule_must_be_long_enough(int milliseconds, long slot, long[] leader, string? problem) =>
        Assert.Equal(problem, RestartWindow.Problem(slot, new(leader, 432_000), TimeSpan.FromMilliseconds(milliseconds), s_minIdle));

    [Theory]
    [InlineData(0, null, 400)]
    [InlineData(0, 20_000, null)]
    [InlineData(0, 200_000, 400)]
    [InlineData(430_000, 200_000, null)]
    [InlineData(430_000, null, 400)]
    public void A_wait_is_in_vain_when_no_gap_begins_before_its_timeout(long slot, int? free, int? seconds)
    {
        long[] leader = [.. Enumerable.Range(0, 432).Select(turn => turn * 1000L).Where(own => own != free)];

        Assert.Equal(seconds, (int?)RestartWindow.FindShortGap(slot, new(leader, 432_000), RestartWindow.LongestSlot, new())?.TotalSeconds);
    }

    [Theory]
    [InlineData(4.9, null)]
    [InlineData(5, "5.0% of the cluster's stake is delinquent")]
    public void Enough_others_must_vote(double delinquent, string? problem) =>
        Assert.Equal(problem, RestartWindow.Problem(new StakeBalance(delinquent, 100), 0.05));
}
