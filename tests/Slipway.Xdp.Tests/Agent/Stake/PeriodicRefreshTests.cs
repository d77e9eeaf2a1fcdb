using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Stake;

namespace Slipway.Xdp.Tests.Agent.Stake;

public sealed class PeriodicRefreshTests
{
    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 60)]
    public void A_source_that_did_not_answer_is_asked_again_after_ten_seconds(bool isWaiting, int seconds)
    {
        var time = new FakeTimeProvider();
        var refresh = new PeriodicRefresh(_ => Task.FromResult(true), TimeSpan.FromMinutes(1), time);

        Assert.True(PollAfter(0));
        Assert.False(PollAfter(seconds - 1));
        Assert.True(PollAfter(1));

        bool PollAfter(int elapsed)
        {
            time.Advance(TimeSpan.FromSeconds(elapsed));
            return refresh.Poll(isWaiting, TestContext.Current.CancellationToken);
        }
    }
}
