using Slipway.Core.Failures;
using Slipway.Core.Running;
using Slipway.Rehearsal;

namespace Slipway.Core.Tests.Engine.Execution;

public sealed class RunClockTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_attempt_that_outlasts_the_timeout_is_followed_by_one_more(bool isDoneThen)
    {
        using var time = VirtualClock.InMemory();
        var attempts = 0;

        var error = await Record.ExceptionAsync(() =>
            new RunClock(time, new RunOptions()).RetryUntilAsync(
                TimeSpan.FromSeconds(30),
                AttemptAsync,
                reason => new SlipwayException(FailureReason.TimedOut, reason),
                TestContext.Current.CancellationToken
            )
        );

        Assert.Equal((2, isDoneThen ? null : "attempt 2"), (attempts, error?.Message));

        async Task<string?> AttemptAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(TimeSpan.FromSeconds(40), time, cancellationToken);
            return ++attempts == 2 && isDoneThen ? null : $"attempt {attempts}";
        }
    }
}
