using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Switching;

/// <summary>Checks what an operator's commands refuse, and which changes they make. The rows use <see cref="PairBench.Arrange"/>.</summary>
public sealed class SwitchSafetyTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", false, "accepted")]
    [InlineData("w1 off", true, "accepted")]
    [InlineData("w1 off", false, "w1 may still run with the identity")]
    [InlineData("", true, "w1 is not switched off")]
    [InlineData("w1 unreachable, w1 Mute", true, "w1 is not switched off")]
    [InlineData("w1 off, votes elsewhere", true, "the identity of main votes")]
    [InlineData("old manifest", false, "does not run as the spec says")]
    [InlineData("w2 stopped", false, StopMarks.Reason)]
    [InlineData("w2 off", false, "the node is not ready")]
    public async Task The_plan_refuses_an_unsafe_switch(string situation, bool switchedOff, string expected)
    {
        using var bench = PairBench.Create(situation);

        var proposal = await IdentityOperations.Switch(PairBench.Validator, "w2", switchedOff)(bench.Context, Cancel);

        Assert.Contains(expected, proposal.Refusal?.Message ?? "accepted", StringComparison.Ordinal);
        Assert.Empty(bench.Changes);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("term 5", false)]
    [InlineData("w1 records holder 5", false)]
    [InlineData("w1 records released 1", false)]
    [InlineData("w2 records holder 0", false)]
    public async Task A_switch_to_the_holder_is_empty_only_if_all_records_agree(string situation, bool isEmpty)
    {
        using var bench = PairBench.Create(situation);

        var proposal = await IdentityOperations.Switch(PairBench.Validator, "w1", switchedOff: false)(bench.Context, Cancel);

        Assert.Equal(isEmpty, proposal.Plan.IsEmpty);
    }

    [Theory]
    [InlineData("", "done", "prepare w2, release w1, take w2, term")]
    [InlineData("immutable history", "done", "prepare w2, release w1, take w2, term")]
    [InlineData("w1 ignores records", "done", "prepare w2, release w1, delete w1, take w2, term")]
    [InlineData("w1 released", "done", "spare w1, prepare w2, take w2, term")]
    [InlineData("immutable term", "refuses a new term", "")]
    [InlineData("w2 ignores records", "still runs as 'validator manifest' made it", "")]
    [InlineData("w2 stalls", "was not given to w2", "")]
    [InlineData("w2 stalls, w1 Frozen", "was not given to w2", "")]
    [InlineData("w2 stalls, w1 released", "was not given to w2", "")]
    [InlineData("w2 terminating", "w2", "")]
    [InlineData("w2 stopped", StopMarks.Reason, "")]
    [InlineData("w2 records released 1, w2 Frozen, w1 Frozen", "was not given to w2", "")]
    [InlineData("w1 off", "w1 may still run with the identity", "prepare w2")]
    [InlineData("w1 released, votes elsewhere", "votes somewhere else", "spare w1, prepare w2")]
    [InlineData("w1 released, w2 records spare 1, votes elsewhere", "votes somewhere else", "prepare w2, release w1")]
    public async Task A_switch_stops_before_the_first_unsafe_change(string situation, string outcome, string changes)
    {
        using var bench = PairBench.Create(situation);
        await bench.WaitAsync(seconds: 10);
        var request = new SwitchRequest(PairBench.Validator, "w2") { MayTerminateUnresponsive = true };

        Assert.Contains(outcome, await MoveAsync(bench, request), StringComparison.Ordinal);
        Assert.Equal(changes, bench.ChangeLog);
    }

    [Fact]
    public async Task An_unreachable_holder_is_not_stopped_while_its_votes_are_unknown()
    {
        using var bench = PairBench.Create("w1 unreachable");
        bench.After["prepare"] = () => bench.Arrange("w2 Frozen");

        await MoveAsync(bench, new(PairBench.Validator, "w2") { MayTerminateUnresponsive = true, SwitchedOff = ["w1"] });

        Assert.Equal("prepare w2", bench.ChangeLog);
    }

    [Fact]
    public async Task A_holder_gets_a_new_record_when_stopping_the_other_node_revokes_its_own()
    {
        using var bench = PairBench.Create("w1 records holder 5, w2 records holder 3, term 7");

        await MoveAsync(bench, new(PairBench.Validator, "w2"));

        Assert.StartsWith("kill w2, delete w2, record w1", bench.ChangeLog, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("no vote history")]
    [InlineData("new identity")]
    public async Task A_handover_without_a_usable_vote_history_watches_for_votes_first(string situation)
    {
        using var bench = PairBench.Create($"w1 Mute, {situation}");
        await bench.WaitAsync(seconds: 10);
        bench.After["release"] = () => bench.Arrange("votes elsewhere");
        bench.After["making sure that no other node votes with the identity"] = () => bench.Changes.Add("watch");

        await MoveAsync(bench, new(PairBench.Validator, "w2"));

        Assert.DoesNotContain("take w2", bench.Changes);
        Assert.Contains("watch", bench.Changes);
    }

    [Fact]
    public async Task A_stuck_holder_records_the_spare_before_it_releases_the_identity()
    {
        using var bench = PairBench.Create("w1 LacksOwnBlock");

        await MoveAsync(bench, new(PairBench.Validator, "w1") { IsTargetStuck = true });

        Assert.StartsWith("spare w2, release w1", bench.ChangeLog, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_late_release_is_refused_near_a_leader_slot()
    {
        using var bench = PairBench.Create("");
        bench.ReleaseDelay = TimeSpan.FromSeconds(48);
        bench.After["release"] = () => bench.ReleaseDelay = TimeSpan.Zero;

        await MoveAsync(bench, new(PairBench.Validator, "w2"));

        Assert.DoesNotContain("take w2", bench.Changes.Take(3));
    }

    [Fact]
    public async Task A_hung_spare_is_restarted_once_without_revoking_the_holder()
    {
        using var bench = PairBench.Create("w2 Frozen");

        await MoveAsync(bench, new(PairBench.Validator, "w2") { IsTargetHung = true });

        Assert.Equal("kill w2, delete w2", bench.ChangeLog);
    }

    [Fact]
    public async Task A_restarting_holder_is_left_to_finish_its_start()
    {
        using var bench = PairBench.Create("w1 Frozen");

        await MoveAsync(bench, new(PairBench.Validator, "w1") { MayTerminateUnresponsive = true, IsTargetRestarting = true });

        Assert.Empty(bench.Changes);
    }

    [Fact]
    public async Task A_cancelled_switch_leaves_the_identity_with_its_holder()
    {
        using var bench = PairBench.Create("");
        using var cancel = new CancellationTokenSource();
        var guard = Stub.Create<ISwitchGuard>(
            (method, args) =>
                method.Name switch
                {
                    nameof(ISwitchGuard.SuperviseAsync) => ((Func<CancellationToken, Task>)args[0]!)(cancel.Token),
                    nameof(ISwitchGuard.ThrowIfOverAsync) => Task.CompletedTask,
                    nameof(ISwitchGuard.ConfirmAsync) => cancel.CancelAsync(),
                    "get_" + nameof(ISwitchGuard.Suspects) => Array.Empty<string>(),
                    _ => (object?)null,
                }
        );

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            IdentitySwitch.For(bench.Context).MoveAsync(new(PairBench.Validator, "w2") { Failover = guard }, Cancel)
        );

        Assert.Equal("prepare w2", bench.ChangeLog);
    }

    [Theory]
    [InlineData("give", "", "")]
    [InlineData("give", "w1 Frozen", "")]
    [InlineData("drain", "", "prepare w2, release w1, take w2, term")]
    [InlineData("drain", "w1 released", "")]
    [InlineData("settle", "term 5", "record w1, term")]
    [InlineData("settle", "term 5, w2 off", "")]
    [InlineData("settle", "term 0, w1 Frozen, w2 off", "")]
    [InlineData("settle", "w1 records holder 5, w2 records holder 3", "kill w2, term, delete w2")]
    [InlineData("revoke", "", "term")]
    [InlineData("revoke", "term 9", "")]
    [InlineData("retire", "", "term, release w1, spare w1, release w2, spare w2")]
    [InlineData("retire", "w1 SlowAdmin", "term, release w1, kill w1, delete w1, release w2, spare w2")]
    public async Task Other_operations_change_only_what_the_records_allow(string operation, string situation, string changes)
    {
        using var bench = PairBench.Create(situation);

        await bench.TryAsync(() => RunAsync(bench, operation));

        Assert.Equal(changes, bench.ChangeLog);
    }

    [Theory]
    [InlineData("drain", "", "release")]
    [InlineData("drain", "w2 Frozen", "release")]
    [InlineData("settle", "term 5", "record")]
    [InlineData("revoke", "", "show")]
    [InlineData("retire", "", "release")]
    [InlineData("recover", "term 5", "record")]
    public async Task Every_change_is_made_under_the_identity_lock(string operation, string situation, string step)
    {
        using var bench = PairBench.Create(situation);
        await AddOpenSwitchAsync(bench);
        var lease = bench.Lease.LeaseAsync(Cancel);
        bench.After["waiting to take the identity of main"] = () => bench.Arrange("w2 recovers");
        bench.After[step] = () => lease = bench.Lease.LeaseAsync(Cancel);

        await RunAsync(bench, operation);

        Assert.NotNull((await lease).Holder);
    }

    [Theory]
    [InlineData("", "Unfinished", true)]
    [InlineData("w1 Mute", "Unfinished", false)]
    [InlineData("term 5, w2 off", "Unfinished", false)]
    [InlineData("w1 released", "Unfinished", false)]
    [InlineData("w1 released, votes elsewhere", "VotedElsewhere", false)]
    public async Task An_open_switch_is_closed_only_when_an_undisputed_holder_votes(string situation, string result, bool isClosed)
    {
        using var bench = PairBench.Create(situation);
        var history = await AddOpenSwitchAsync(bench);

        await bench.TryAsync(() => RunAsync(bench, "recover"));

        var entry = await history.FindLastAsync(PairBench.Validator, Cancel);
        Assert.Equal((result, isClosed, ""), ($"{entry!.Result}", entry.HasRecovered, bench.ChangeLog));
    }

    [Theory]
    [InlineData("w1 released, votes elsewhere", "VotedElsewhere")]
    [InlineData("w2 DiskFull", "Abandoned")]
    [InlineData("w2 Mute", "Failed")]
    public async Task The_history_tells_the_daemon_how_a_switch_failed(string situation, string result)
    {
        using var bench = PairBench.Create(situation);

        await MoveAsync(bench, new(PairBench.Validator, "w2"));

        Assert.Equal(result, $"{(await new SwitchHistory(bench.Context.Kubernetes).FindLastAsync(PairBench.Validator, Cancel))?.Result}");
    }

    [Theory]
    [InlineData(true, 1024)]
    [InlineData(false, 1033)]
    public async Task A_vacant_identity_is_watched_longer_without_a_vote_history(bool hasHistory, long earliestSlot)
    {
        using var bench = PairBench.Create("w1 released");
        var vacancy = new Vacancy(hasHistory, IsFresh: !hasHistory);

        await SwitchWaits.For(bench.Context).AwaitVacancyAsync(await bench.ObserveAsync(), "w2", vacancy, Cancel);

        Assert.InRange(bench.Slot, earliestSlot, earliestSlot + 2);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task The_watch_is_skipped_only_with_a_vote_history_on_a_halted_cluster(bool hasHistory, bool isHalted)
    {
        using var bench = PairBench.Create("w1 released, w2 records spare 1, w2 stalls");
        bench.HaltsAt = isHalted ? bench.Slot : long.MaxValue;

        var (_, obstacle) = await SwitchWaits
            .For(bench.Context)
            .AwaitVacancyAsync(await bench.ObserveAsync(), "w2", new(hasHistory), Cancel);

        Assert.StartsWith("its replay does not advance", obstacle, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w1 released, w2 records spare 1", 0, true)]
    [InlineData("w1 released, w2 records spare 1", 9, false)]
    [InlineData("w1 released", 0, false)]
    [InlineData("", 0, false)]
    public async Task A_halt_is_blamed_on_an_interrupted_switch_only_if_all_members_agree(string situation, int lag, bool expected)
    {
        using var bench = PairBench.Create(situation);
        bench.HaltsAt = bench.Slot;
        bench.Stall = (bench.Slot - lag, long.MaxValue);

        Assert.Equal(expected, await PairAccess.For(bench.Context).HasClusterStoppedAsync(await bench.ObserveAsync(), Cancel));
    }

    [Fact]
    public async Task A_running_cluster_has_not_halted()
    {
        using var bench = PairBench.Create("w1 released, w2 records spare 1");

        Assert.False(await PairAccess.For(bench.Context).HasClusterStoppedAsync(await bench.ObserveAsync(), Cancel));
    }

    [Fact]
    public async Task Answers_from_before_and_after_a_switch_are_not_two_holders()
    {
        using var bench = PairBench.Create("");
        bench.After["show"] = () => bench.Arrange("w1 released, w2 records holder 2");

        Assert.Null((await bench.ObserveAsync()).Rival);
    }

    [Theory]
    [InlineData("w1", true)]
    [InlineData("w2", false)]
    public async Task A_terminating_pod_counts_as_a_holder_but_never_as_a_spare(string node, bool counts)
    {
        using var bench = PairBench.Create($"{node} terminating");

        var pair = await PairAccess.For(bench.Context).ObserveAsync(PairBench.Validator, new() { AsksEndingPods = true }, Cancel);

        Assert.Equal(counts, pair.On(node)!.Identity is not null);
    }

    [Theory]
    [InlineData("", "w1 w2", true, false)]
    [InlineData("", "w1", false, false)]
    [InlineData("", "w1", true, true)]
    [InlineData("", "w2", false, true)]
    [InlineData("w1 Frozen", "w2", true, true)]
    [InlineData("w2 terminating", "w2", true, true)]
    [InlineData("w1 released, w2 records holder 2", "w2", true, false)]
    public async Task A_holder_stays_up_if_the_spec_has_lost_track_of_its_pair(string situation, string nodes, bool isWiped, bool isRefused)
    {
        using var bench = PairBench.Create(situation);
        var spec = bench.Context.Desired.Spec with { Validators = [PairBench.Validator with { Nodes = nodes.Split(' ') }] };

        var refusal = await new HolderFacts(spec, PairAccess.For(bench.Context)).FindUnnamedHolderAsync(
            new(PairBench.Sets[0]),
            isWiped,
            Cancel
        );

        Assert.Equal(isRefused, refusal is not null);
    }

    [Fact]
    public async Task An_unreadable_disk_is_not_taken_for_that_of_a_spare()
    {
        using var bench = PairBench.Create("");

        Assert.Empty(await DiskRecords.For(bench.Context).ReadAsync(["w1"], _ => AgaveArguments.DefaultLedger, "account", Cancel));
    }

    [Fact]
    public async Task A_validator_that_is_still_in_the_spec_is_not_removed()
    {
        using var bench = PairBench.Create("");

        var error = await bench.TryAsync(() => ValidatorRemoval.Create("w1")(bench.Context, Cancel));

        Assert.Equal("w1 runs main, which is still in the spec", error?.Message);
    }

    [Fact]
    public async Task A_removal_retires_the_identity_before_it_deletes_anything()
    {
        using var bench = PairBench.Create("");
        var desired = bench.Runner.Desired;
        var runner = bench.Runner with { Desired = desired with { Spec = desired.Spec with { Validators = [] } }, IsRescue = true };

        await runner.RunAsync(ValidatorRemoval.Create("main"), Cancel);

        Assert.Equal("term, release w1, spare w1, release w2, spare w2, delete w1, delete w2", bench.ChangeLog);
    }

    private static async Task<string> MoveAsync(PairBench bench, SwitchRequest request) =>
        (await bench.TryAsync(() => IdentitySwitch.For(bench.Context).MoveAsync(request, Cancel)))?.Message ?? "done";

    private static async Task<SwitchHistory> AddOpenSwitchAsync(PairBench bench)
    {
        var history = new SwitchHistory(bench.Context.Kubernetes);
        await history.AddAsync(PairBench.Validator, new(default, "w2", "w1", "test", "test"), Cancel);
        return history;
    }

    private static Task RunAsync(PairBench bench, string operation)
    {
        var identities = IdentitySwitch.For(bench.Context);
        return operation switch
        {
            "give" => identities.GiveAsync(PairBench.Validator, "w2", Cancel),
            "drain" => identities.MoveAwayAsync(PairBench.Validator, "w1", Cancel),
            "settle" => SettleAsync(),
            "revoke" => identities.RevokeAsync(PairBench.Validator, term: 5, Cancel),
            "retire" => identities.RetireAsync(PairBench.Validator, Cancel),
            "recover" => identities.NoteRecoveryAsync(PairBench.Validator, Cancel),
            _ => throw new ArgumentOutOfRangeException(nameof(operation)),
        };

        async Task SettleAsync()
        {
            var pair = await PairAccess.For(bench.Context).ObserveAsync(PairBench.Validator, Cancel);
            await identities.SettleAsync(PairBench.Validator, RecordRepair.Plan(pair)?.Intent ?? ActionIntent.Implied, Cancel);
        }
    }
}
