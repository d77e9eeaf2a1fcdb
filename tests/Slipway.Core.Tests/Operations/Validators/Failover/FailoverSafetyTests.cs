using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Validators.Failover;

/// <summary>Checks when the daemon stops or fences a holder. The rows use <see cref="PairBench.Arrange"/>.</summary>
public sealed class FailoverSafetyTests
{
    private const string HandedOver = "prepare w2, release w1, take w2, term";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("w1 Mute", HandedOver)]
    [InlineData("w1 LacksOwnBlock", HandedOver)]
    [InlineData("w1 off", "prepare w2, fence w1, term, delete w1, prepare w2, take w2, term")]
    [InlineData("w1 unreachable", "")]
    [InlineData("w1 Mute", "", "Off")]
    [InlineData("w1 Mute", "", "Report")]
    [InlineData("w1 Mute", "", "On", false)]
    [InlineData("w1 Mute, paused", "")]
    [InlineData("w1 Mute, old manifest", "")]
    [InlineData("w1 Mute, no finality", "")]
    [InlineData("w1 Mute, immutable history", "")]
    [InlineData("w1 Mute, w2 DiskFull", "prepare w2")]
    [InlineData("w1 released, w1 records released 1 x emptied", "")]
    [InlineData("w1 off, w2 records released 1 x emptied", "prepare w2, fence w1, term, delete w1, prepare w2, take w2, term")]
    [InlineData("term 5", "record w1, term")]
    [InlineData("term 5", "", "On", false)]
    public async Task Only_a_leader_that_may_act_changes_a_failed_pair(
        string situation,
        string changes,
        string mode = "On",
        bool leads = true
    )
    {
        using var bench = PairBench.Create(situation);

        await WatchAsync(bench, mode, leads);

        Assert.Equal(changes, bench.ChangeLog);
    }

    [Theory]
    [InlineData("w1 Mute", true)]
    [InlineData("w1 Mute, no finality", false)]
    public async Task Report_mode_announces_only_a_confirmed_outage(string situation, bool isAnnounced)
    {
        using var bench = PairBench.Create(situation);

        var news = await WatchAsync(bench, "Report", leads: true);

        Assert.Equal(isAnnounced, news.Contains(ValidatorNotificationKind.WouldFailOver));
    }

    [Theory]
    [InlineData("term 5", "On", "record w1, term")]
    [InlineData("term 5", "On", "", 1)]
    [InlineData("term 5", "Report", "")]
    [InlineData("term 5, paused", "On", "")]
    [InlineData("term 5, old manifest", "On", "")]
    [InlineData("w2 records released 5, w1 terminating", "On", "")]
    [InlineData("w1 records holder 5", "On", "term")]
    [InlineData("w1 records holder 5", "On", "", 2, true)]
    [InlineData("w1 records holder 5", "Off", "")]
    [InlineData("w1 records holder 5, w2 records holder 3", "On", "kill w2, term, delete w2", 1)]
    [InlineData("w1 records holder 5, w2 records holder 3", "Report", "")]
    public async Task An_observing_daemon_repairs_a_lasting_record_fault_only_with_failover_on(
        string situation,
        string mode,
        string changes,
        int observations = 2,
        bool hasOpenFailover = false
    )
    {
        using var bench = PairBench.Create(situation);
        var validator = PairBench.Validator with { Failover = Enum.Parse<FailoverMode>(mode) };
        var last = new SwitchEntry(default, "w2", "w1", "test", "test") { IsFailover = hasOpenFailover };
        await new SwitchHistory(bench.Context.Kubernetes).AddAsync(validator, last, Cancel);
        var watch = new HolderRecordRepairer(_ => { });

        for (var i = 0; i < observations; i++)
        {
            var (pair, asked) = await bench.Context.Ports.Time.AskAsync(() =>
                PairAccess.For(bench.Context).ObserveAsync(validator, new() { AsksEndingPods = true }, Cancel)
            );
            await watch.RepairAsync(validator, bench.Runner, pair, asked, Cancel);
            await bench.WaitAsync(seconds: 4);
        }

        Assert.Equal(changes, bench.ChangeLog);
    }

    [Theory]
    [InlineData("w1 Mute", "show", "w1 recovers", "w2 has seen a new vote", "")]
    [InlineData("w1 Mute", "show", "w1 stopped", "stopped on purpose", "")]
    [InlineData("w1 Mute", "prepare", "w1 recovers", "w2 has seen a new vote", "prepare w2")]
    [InlineData("w1 Mute", "prepare", "w1 Frozen", "w1 has stopped responding", "prepare w2")]
    [InlineData("w1 Frozen", "prepare", "w1 recovers", "w2 has seen a new vote", "prepare w2")]
    [InlineData("w1 off", "prepare", "w1 recovers", "w2 has seen a new vote", "prepare w2")]
    [InlineData("w1 off", "prepare", "w2 Frozen", "w2 does not confirm the outage", "prepare w2")]
    [InlineData("w1 Mute", "take", "w2 Frozen", "w2 may have the identity now", "prepare w2, release w1, take w2")]
    [InlineData("w1 Mute", "take", "w2 Mute", "was not seen to vote", HandedOver)]
    public async Task A_failover_stops_when_the_pair_changes_under_it(
        string situation,
        string after,
        string change,
        string reason,
        string changes
    )
    {
        using var bench = PairBench.Create(situation);
        bench.After[after] = () => bench.Arrange(change);

        var error = await bench.FailOverAsync(OutageKind.NoVotes, new FakeFence(bench));

        Assert.Contains(reason, error?.Message, StringComparison.Ordinal);
        Assert.Equal(changes, bench.ChangeLog);
    }

    [Theory]
    [InlineData("NoHolder", "w1 Mute", "", "w1 may have the identity now")]
    [InlineData("Stalled", "w1 LacksOwnBlock", "w1 recovers", "the replay of w1 goes on")]
    public async Task A_holder_that_appears_or_replays_again_keeps_the_identity(
        string outage,
        string situation,
        string change,
        string reason
    )
    {
        using var bench = PairBench.Create(situation);
        bench.After["prepare"] = () => bench.Arrange(change);

        var error = await bench.FailOverAsync(Enum.Parse<OutageKind>(outage), new FakeFence(bench));

        Assert.Equal((reason, "prepare w2"), (error?.Message, bench.ChangeLog));
    }

    [Theory]
    [InlineData("w1 recovers", null, "w1 votes again, so the fence command was killed")]
    [InlineData("w2 stalls", null, "w2 tells no new slots, so the fence command was killed")]
    [InlineData("", "exit code 1", "w1 may still run with the identity")]
    public async Task Nothing_follows_a_fence_that_was_killed_or_has_failed(string meanwhile, string? problem, string reason)
    {
        using var bench = PairBench.Create("w1 off");

        var error = await bench.FailOverAsync(OutageKind.NoVotes, new FakeFence(bench, meanwhile, problem));

        Assert.StartsWith(reason, error?.Message, StringComparison.Ordinal);
        Assert.Equal("prepare w2", bench.ChangeLog);
    }

    [Theory]
    [InlineData("Failed", "On", true, true)]
    [InlineData("Failed", "On", false, false)]
    [InlineData("Failed", "Report", true, false)]
    [InlineData("VotedElsewhere", "On", true, false)]
    public async Task New_votes_let_the_leader_close_a_failed_failover(string result, string mode, bool leads, bool isClosed)
    {
        using var bench = PairBench.Create("");
        var history = new SwitchHistory(bench.Context.Kubernetes);
        var last = new SwitchEntry(default, "w2", "w1", "test", "test") { IsFailover = true, Result = Enum.Parse<SwitchResult>(result) };
        await history.AddAsync(PairBench.Validator, last, Cancel);

        await WatchAsync(bench, mode, leads);

        Assert.Equal(isClosed, (await history.FindLastAsync(PairBench.Validator, Cancel))!.HasRecovered);
    }

    [Fact]
    public async Task A_holder_that_freezes_while_a_failed_switch_is_closed_is_replaced_in_the_usual_time()
    {
        using var bench = PairBench.Create("");
        var last = new SwitchEntry(default, "w1", "w2", "test", "test") { Result = SwitchResult.Failed };
        await new SwitchHistory(bench.Context.Kubernetes).AddAsync(PairBench.Validator, last, Cancel);
        var time = bench.Runner.Ports.Time;
        using var freeze = time.CreateTimer(_ => bench.Arrange("w1 Frozen"), null, TimeSpan.FromSeconds(2.5), Timeout.InfiniteTimeSpan);

        var news = await WatchAsync(bench, "On", leads: true);

        Assert.Contains(ValidatorNotificationKind.FailedOver, news);
    }

    [Fact]
    public async Task A_start_after_emptying_gets_time_to_choose_the_holder()
    {
        using var bench = PairBench.Create("w1 released, w1 records released 1 x emptied");

        Assert.Empty(await WatchAsync(bench, "Off", leads: true));
    }

    [Fact]
    public async Task An_interrupted_start_does_not_delay_the_alert_about_a_later_outage()
    {
        using var bench = PairBench.Create("w1 off");
        var start = new SwitchEntry(default, From: null, "w1", "test", "test");
        await new SwitchHistory(bench.Context.Kubernetes).AddAsync(PairBench.Validator, start, Cancel);

        Assert.Contains(ValidatorNotificationKind.NeedsPerson, await WatchAsync(bench, "Off", leads: true));
    }

    [Fact]
    public async Task A_pause_stops_a_failover_that_waits_for_the_lock()
    {
        using var bench = PairBench.Create("w1 off");
        using var otherRun = HoldLock(bench, seconds: 20, then: () => bench.Arrange("paused"));

        await WatchAsync(bench, "On", leads: true);

        Assert.Equal("", bench.ChangeLog);
    }

    [Fact]
    public async Task A_failover_that_waits_for_the_lock_does_not_delay_the_alert()
    {
        using var bench = PairBench.Create("w1 Mute");
        using var otherRun = HoldLock(bench, seconds: 90, then: () => { });

        var news = await WatchAsync(bench, "On", leads: true);

        Assert.Equal(
            [ValidatorNotificationKind.StoppedVoting, ValidatorNotificationKind.FailingOver, ValidatorNotificationKind.FailedOver],
            news
        );
        Assert.Equal(HandedOver, bench.ChangeLog);
    }

    [Fact]
    public async Task A_plan_does_not_mistake_a_running_switch_for_a_lost_term()
    {
        using var bench = PairBench.Create("w1 records holder 5");
        var time = bench.Runner.Ports.Time;
        using var lastStep = time.CreateTimer(_ => bench.Arrange("term 5"), null, TimeSpan.FromSeconds(1), Timeout.InfiniteTimeSpan);

        var pair = await PairAccess.For(bench.Context).ObserveSettledAsync(PairBench.Validator, new(), Cancel);

        Assert.Null(RecordFault.Find(pair));
    }

    [Fact]
    public async Task The_target_is_never_fenced()
    {
        using var bench = PairBench.Create("");
        var pair = await bench.ObserveAsync();
        var guard = FailoverGuard.For(bench.Context, pair, new(OutageKind.NoVotes, "w1", "w2", 0), new FakeFence(bench), _ => { });

        Assert.Null(guard.FindRights(pair, pair.On("w2")!).CutPowerAsync);
    }

    [Theory]
    [InlineData("", true, "Killed", "confirm, kill w1, term, delete w1")]
    [InlineData("immutable term", true, "TermRefused", "")]
    [InlineData("w1 DiskFull", true, "PodEnded", "confirm, kill w1, term, delete w1")]
    [InlineData("w1 ignores records", true, "PodEnded", "confirm, kill w1, term, delete w1")]
    [InlineData("w1 DiskFull, w1 unregistered", true, "Killed", "confirm, kill w1, term, delete w1, kill w1")]
    [InlineData("w1 DiskFull, kubelet hangs", true, "SwitchedOff", "confirm, kill w1, term, delete w1, kill w1, fence")]
    [InlineData("w1 off", true, "SwitchedOff", "confirm, fence, term, delete w1")]
    [InlineData("w1 off", false, "NotEnded", "confirm")]
    [InlineData("exec fails", false, "PodEnded", "confirm, confirm, term, delete w1")]
    [InlineData("exec fails, kubelet hangs", false, "NotEnded", "confirm")]
    public async Task The_ladder_escalates_until_the_holder_has_provably_stopped(
        string situation,
        bool canFence,
        string outcome,
        string changes
    )
    {
        using var bench = PairBench.Create(situation);
        var run = bench.Context;
        var steps = new SwitchSteps(null!, run.Kubernetes, run.Effects, run.Log, run.Ports.Time);
        var ladder = new HolderTerminator(steps, run.Kubernetes, run.Effects, run.Log, run.Ports.Time);
        var pair = await bench.ObserveAsync();
        var rights = new TerminationOptions
        {
            MayWork = true,
            ConfirmAsync = _ => LogAsync("confirm"),
            CutPowerAsync = canFence ? (_, _, _) => LogAsync("fence") : null,
        };
        TerminationOutcome? end = null;

        var error = await bench.TryAsync(async () => end = await ladder.EndAsync(pair, pair.On("w1")!, term: 5, rights, Cancel));

        Assert.Equal((outcome, changes), ($"{end}{error?.Kind}", bench.ChangeLog));

        Task LogAsync(string change)
        {
            bench.Changes.Add(change);
            return Task.CompletedTask;
        }
    }

    /// <summary>Renews the validator's lock every second, as another run would.</summary>
    private static ITimer HoldLock(PairBench bench, int seconds, Action then)
    {
        var second = TimeSpan.FromSeconds(1);
        return bench.Runner.Ports.Time.CreateTimer(_ => Renew(), null, second, second);

        void Renew()
        {
            seconds--;
            if (seconds > 0)
            {
                bench.Lease.GiveTo("another run");
            }
            else if (seconds == 0)
            {
                then();
            }
        }
    }

    [Fact]
    public async Task Votes_that_pause_during_every_observation_do_not_keep_the_daemon_from_reporting()
    {
        using var bench = new PairBench { HangingLooks = int.MaxValue };
        List<ValidatorNotification> heard = [];
        var watch = new VoteWatch(null, heard.Add, bench.Runner.Ports.Time);

        for (var step = 0; step < 20; step++)
        {
            bench.HaltsAt = long.MaxValue;
            await bench.WaitAsync(5);
            bench.HaltsAt = bench.Slot;
            await watch.StepAsync(PairBench.Validator, bench.Runner, leads: true, Cancel);
        }

        Assert.NotEmpty(heard);
    }

    /// <summary>Runs the daemon's watch for 100 slots.</summary>
    private static async Task<List<ValidatorNotificationKind>> WatchAsync(PairBench bench, string mode, bool leads)
    {
        List<ValidatorNotificationKind> heard = [];
        var watch = new VoteWatch(new FakeFence(bench), news => heard.Add(news.Kind), bench.Runner.Ports.Time);
        while (bench.Slot < 1100)
        {
            var pause = await watch.StepAsync(
                PairBench.Validator with
                {
                    Failover = Enum.Parse<FailoverMode>(mode),
                },
                bench.Runner,
                leads,
                Cancel
            );
            await bench.WaitAsync(pause.TotalSeconds);
        }

        return heard;
    }

    /// <summary>Takes 15 seconds to power a machine off.</summary>
    private sealed class FakeFence(PairBench bench, string meanwhile = "", string? problem = null) : IPowerFence
    {
        public async Task<string?> CutPowerAsync(NodeSpec node, CancellationToken cancellationToken)
        {
            bench.Arrange(meanwhile);
            await Task.Delay(TimeSpan.FromSeconds(15), bench.Runner.Ports.Time, cancellationToken);
            if (problem is null)
            {
                bench.Changes.Add($"fence {node.Name}");
            }

            return problem;
        }
    }
}
