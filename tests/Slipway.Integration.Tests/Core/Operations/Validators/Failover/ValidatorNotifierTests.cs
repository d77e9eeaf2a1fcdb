using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Daemon;
using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Timing;
using Slipway.Integration.Tests.Core.Checks.Verdicts;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Validators.Failover;

public sealed class ValidatorNotifierTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<ValidatorNotification> _heard = [];
    private readonly List<ReinstallRequest> _approvals = [];

    private ValidatorNotifier News => field ??= new(_heard.Add, _time);

    private string Kinds => string.Join(' ', _heard.Select(news => news.Kind));

    [Fact]
    public async Task A_lasting_silence_is_told_every_half_hour_with_the_command_of_the_status()
    {
        await PassAsync("dead holder", seconds: 70 * 60, hasVotes: false);

        Assert.Equal(
            Enumerable.Repeat("slipway validator switch main --switched-off --to w2", 3),
            _heard.Select(news => $"{news.Command}")
        );
    }

    [Fact]
    public async Task A_spare_that_keeps_crashing_is_told_once_and_then_its_return()
    {
        await PassAsync("crashed spare", seconds: 10);
        await PassAsync("well", seconds: 10);
        Assert.Empty(_heard);

        await PassAsync("crashed spare", seconds: 300);
        await PassAsync("well", seconds: 12);

        Assert.Equal(("CannotFailOver WellAgain", "slipway validator logs w2"), (Kinds, $"{_heard[0].Command}"));
    }

    [Fact]
    public async Task No_message_says_that_it_votes_without_a_new_vote()
    {
        await PassAsync("dead spare", seconds: 60, hasVotes: false);

        Assert.Empty(_heard);
    }

    [Theory]
    [InlineData(60, "")]
    [InlineData(62, "NeedsPerson")]
    public async Task A_holder_that_is_unwell_while_the_votes_go_on_gets_a_minute(int seconds, string kinds)
    {
        await PassAsync("crashed holder", seconds);

        Assert.Equal(kinds, Kinds);
    }

    [Fact]
    public async Task A_failover_that_keeps_failing_is_told_once_and_the_state_comes_last()
    {
        await PassAsync("dead holder", seconds: 2, hasVotes: false);
        for (var minute = 0; minute < 3; minute++)
        {
            News.ReportAction(new(ValidatorNotificationKind.CuttingPower, "main", ""));
            await PassAsync("dead holder", seconds: 60, hasVotes: false, new(AttemptOutcome.Failed, "It has failed."));
        }

        await PassAsync("well", seconds: 2);
        News.ReportAction(new(ValidatorNotificationKind.CuttingPower, "main", ""));

        Assert.Equal("NeedsPerson CuttingPower NeedsPerson ResumedVoting CuttingPower", Kinds);
    }

    [Theory]
    [InlineData("dead spare", "w2", true, true)]
    [InlineData("wiped holder alone", "w1", false, true)]
    [InlineData("dead spare", "w3", true, false)]
    [InlineData("wiped holder", "w1", false, false)]
    [InlineData("wiped holder, votes", "w1", true, false)]
    public async Task A_waiting_approval_is_reported_if_the_install_is_the_fix(string day, string node, bool hasVotes, bool isReported)
    {
        await PassAsync(day, seconds: 20, hasVotes);
        var request = CreateRequest(node);
        _approvals.Add(request);

        await PassAsync(day, seconds: 20, hasVotes);

        Assert.Equal(isReported, $"{_heard[^1].Command}" == request.ToCommand());
    }

    [Fact]
    public void Both_nodes_are_named_if_both_wait_for_an_approval()
    {
        var condition = ClusterVerdictTests.Status("lost pair").Judge().Validators[0];

        var fault = condition.WithApproval([CreateRequest("w1"), CreateRequest("w2")]).Fault!;

        Assert.Equal("w1 and w2 are in maintenance mode, and their installs wait for an approval", fault.Cause);
        Assert.Equal(CreateRequest("w1").Command, fault.Step.Command);
    }

    [Fact]
    public async Task The_watch_reports_the_approval_that_the_spare_waits_for()
    {
        using var bench = PairBench.Create("w2 off");
        var request = CreateRequest("w2");
        var watch = new VoteWatch(null, _heard.Add, bench.Runner.Ports.Time) { ListApprovals = () => [request] };

        while (bench.Slot < 1300)
        {
            var pause = await watch.StepAsync(PairBench.Validator, bench.Runner, leads: true, TestContext.Current.CancellationToken);
            await bench.WaitAsync(pause.TotalSeconds);
        }

        Assert.Contains(_heard, news => $"{news.Command}" == request.ToCommand());
    }

    private static ReinstallRequest CreateRequest(string node) =>
        new()
        {
            Node = node,
            Address = "",
            Machine = "",
            Reason = "",
            Plan = [],
            FingerprintHash = "",
            Digest = "0123456789abcdef",
            Since = default,
        };

    private async Task PassAsync(string day, int seconds, bool hasVotes = true, AttemptResult? attempt = null)
    {
        var condition = ClusterVerdictTests.Status(day).Judge().Validators[0].WithApproval(_approvals);
        for (var second = 0; second < seconds; second += 2)
        {
            _time.Advance(TimeSpan.FromSeconds(2));
            var (_, asked) = await _time.AskAsync(() => Task.FromResult(condition));
            News.NoteState(condition, asked, new() { HasNewVote = hasVotes, Attempt = attempt });
        }
    }
}
