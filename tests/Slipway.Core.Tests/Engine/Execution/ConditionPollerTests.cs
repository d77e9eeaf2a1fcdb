using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Failures;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Execution;

public sealed class ConditionPollerTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly RecordingReporter _reporter = new();

    [Fact]
    public async Task A_condition_is_looked_at_until_it_is_met_and_each_reason_is_told_once()
    {
        var looks = 0;
        var condition = new Condition("three looks", null, _ => Task.FromResult(++looks < 3 ? Verdict.Waiting("not yet") : Verdict.Met));

        await RunAsync([condition], TimeSpan.FromMinutes(1));

        Assert.Equal(3, looks);
        Assert.Equal(
            [ConditionState.Waiting, ConditionState.Met],
            _reporter.Events.OfType<ConditionChanged>().Select(change => change.State)
        );
    }

    [Fact]
    public async Task When_time_is_up_the_error_says_what_was_expected_and_what_was_found()
    {
        var condition = new Condition("the impossible", "cp1", _ => Task.FromResult(Verdict.Waiting("still not")));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync([condition], TimeSpan.FromSeconds(10)));

        Assert.Equal(
            (FailureReason.TimedOut, "phase", "cp1", "the impossible", "still not"),
            (error.Reason, error.Phase, error.Node, error.Expected, error.Found)
        );
    }

    [Fact]
    public async Task A_timeout_shows_the_display_text_and_keeps_the_description_for_JSON()
    {
        var condition = new Condition("policies are in force", "w1", _ => Task.FromResult(Verdict.Waiting("not yet")))
        {
            DisplayText = "policies are loaded",
        };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync([condition], TimeSpan.FromSeconds(10)));

        Assert.EndsWith("waiting for: policies are loaded", error.Message, StringComparison.Ordinal);
        Assert.Equal("policies are in force", error.Expected);
    }

    /// <summary>A check that only warns does so once its own patience is over, which it judges at the beginning of a look.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_look_that_outlasts_the_timeout_is_followed_by_one_more(bool isMetThen)
    {
        var looks = 0;
        var condition = new Condition("slow", null, _ =>
        {
            _time.Advance(TimeSpan.FromMinutes(9));
            return Task.FromResult(++looks == 2 && isMetThen ? Verdict.Met : Verdict.Waiting($"look {looks}"));
        });

        var error = await Record.ExceptionAsync(() => RunAsync([condition], TimeSpan.FromMinutes(8)));

        Assert.Equal((2, isMetThen ? null : "look 2"), (looks, ((SlipwayException?)error)?.Found));
    }

    [Fact]
    public async Task A_condition_whose_turn_comes_after_the_timeout_is_looked_at_once()
    {
        var slow = new TaskCompletionSource<Verdict>();
        var looks = 0;
        var others = Enumerable.Repeat(new Condition("slow", null, _ => slow.Task), new RunOptions().Parallelism);
        var queued = new Condition("queued", null, _ => Task.FromResult(Verdict.Waiting($"look {++looks}")));
        var poller = new ConditionPoller(_reporter, _time, new RunOptions());
        var wait = poller.WaitAsync("phase", [.. others, queued], TimeSpan.FromMinutes(8), TestContext.Current.CancellationToken);

        _time.Advance(TimeSpan.FromMinutes(9));
        slow.SetResult(Verdict.Met);

        Assert.Equal("look 1", (await Assert.ThrowsAsync<SlipwayException>(() => PassTimeAsync(wait))).Found);
    }

    [Fact]
    public async Task When_several_are_out_of_time_the_error_is_the_one_that_names_a_node()
    {
        var nameless = new Condition("the API answers", null, _ => Task.FromResult(Verdict.Waiting("no answer")));
        var named = new Condition("all was looked at", null, _ => Task.FromResult(Verdict.Waiting("cp1 is silent", "cp1")));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync([nameless, named, nameless], TimeSpan.FromSeconds(10)));

        Assert.Equal(("cp1", "cp1 is silent"), (error.Node, error.Found));
    }

    [Fact]
    public async Task One_that_cannot_become_true_ends_the_wait_for_the_others()
    {
        var waiting = new Condition("never", null, _ => Task.FromResult(Verdict.Waiting("no")));
        var failing = new Condition("refused", null, _ => Task.FromResult(Verdict.Failed("for good")));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync([waiting, failing], TimeSpan.FromHours(1)));

        Assert.Equal((FailureReason.Rejected, "for good"), (error.Reason, error.Found));
        Assert.Equal("verification failed: for good", error.Message);
    }

    [Theory]
    [InlineData(ConditionState.Waiting, FailureReason.Unreachable, "run the same command to continue")]
    [InlineData(ConditionState.Waiting, FailureReason.PermissionDenied, "retrying will not help: check")]
    [InlineData(ConditionState.Failed, FailureReason.UntrustedPeer, "retrying will not help: check")]
    [InlineData(ConditionState.Failed, FailureReason.Rejected, "retrying will not help: fix the cause")]
    public async Task Only_where_it_can_help_is_the_same_command_the_hint(ConditionState state, FailureReason cause, string hint)
    {
        var condition = new Condition("the impossible", null, _ => Task.FromResult(new Verdict(state, "no", Cause: cause)));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync([condition], TimeSpan.FromSeconds(10)));

        Assert.StartsWith(hint, error.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(FailureReason.Unreachable, true)]
    [InlineData(FailureReason.NotYet, true)]
    [InlineData(FailureReason.WrongNode, false)]
    [InlineData(FailureReason.PermissionDenied, false)]
    public async Task A_failure_while_looking_is_waited_out_only_when_it_can_pass(FailureReason reason, bool passes)
    {
        var looks = 0;
        var condition = new Condition("ok", null, _ =>
            ++looks == 1 ? throw new SlipwayException(reason, "no") : Task.FromResult(Verdict.Met)
        );

        var run = RunAsync([condition], TimeSpan.FromMinutes(1));

        if (passes)
        {
            await run;
        }
        else
        {
            Assert.Equal(reason, (await Assert.ThrowsAsync<SlipwayException>(() => run)).Reason);
        }
    }

    private Task RunAsync(IReadOnlyList<Condition> conditions, TimeSpan timeout) =>
        PassTimeAsync(
            new ConditionPoller(_reporter, _time, new RunOptions()).WaitAsync(
                "phase",
                conditions,
                timeout,
                TestContext.Current.CancellationToken
            )
        );

    private async Task PassTimeAsync(Task wait)
    {
        while (!wait.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        await wait;
    }
}
