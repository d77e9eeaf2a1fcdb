using Slipway.Core.Failover;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Switching;

/// <summary>Checks the rules that decide who may hold the identity. The rows use <see cref="PairBench.Arrange"/>.</summary>
public sealed class IdentityRulesTests
{
    [Theory]
    [InlineData("", "NoVotes")]
    [InlineData("w1 released", "NoHolder")]
    [InlineData("w1 released", "", true)]
    [InlineData("w1 released, w1 records spare 0, term 0", "")]
    [InlineData("w1 stopped", "")]
    [InlineData("w2 records holder 5", "")]
    [InlineData("w2 Frozen", "")]
    [InlineData("w1 off, w2 Frozen", "")]
    public async Task Missing_votes_are_an_outage_only_if_a_spare_should_take_over(string situation, string kind, bool isStarting = false)
    {
        var last = isStarting ? new SwitchEntry(default, From: null, "w2", "test", "test") : null;

        var outage = FailoverRule.FindOutage(PairBench.Validator, await ObserveAsync(situation), CountMissingVotes(), last);

        Assert.Equal(kind, $"{outage?.Kind}");
    }

    [Fact]
    public async Task A_holder_is_not_its_own_spare() =>
        Assert.Null(
            FailoverRule.FindOutage(PairBench.Validator with { Nodes = ["w1"] }, await ObserveAsync(""), CountMissingVotes(), null)
        );

    [Theory]
    [InlineData("w1 terminating", true, "Unfinished", "Ending")]
    [InlineData("w1 terminating", true, "Done", "")]
    [InlineData("w1 terminating", false, "Unfinished", "")]
    [InlineData("", true, "Unfinished", "")]
    public async Task A_voter_is_replaced_only_if_an_open_failover_deleted_its_pod(
        string situation,
        bool isFailover,
        string result,
        string kind
    )
    {
        var last = CreateFailover("w2", result) with { IsFailover = isFailover };

        Assert.Equal(kind, $"{FailoverRule.FindOutage(PairBench.Validator, await ObserveAsync(situation), new(), last)?.Kind}");
    }

    [Theory]
    [InlineData("", "w1", "w1", "Done", "none")]
    [InlineData("", "w1", "w1", "Abandoned", "none")]
    [InlineData("", "w1", "w2", "Unfinished", "none")]
    [InlineData("w1 off", "w1", "w1", "Failed", "none")]
    [InlineData("", "w1", "w1", "Unfinished", "is not repeated")]
    [InlineData("", "w1", "w2", "Failed", "is not repeated")]
    [InlineData("", "w1", "w2", "VotedElsewhere", "voted on another machine")]
    [InlineData("", null, "w1", "Done", "may be meant to run elsewhere")]
    public async Task The_last_failover_can_rule_out_the_next(
        string situation,
        string? from,
        string lastTarget,
        string result,
        string expected
    )
    {
        var outage = new Outage(OutageKind.NoVotes, from, "w2", 1000);

        var objection = FailoverRule.FindObjection(
            PairBench.Validator,
            await ObserveAsync(situation),
            outage,
            CreateFailover(lastTarget, result)
        );

        Assert.Contains(expected, objection ?? "none", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1000L, 1038, true)]
    [InlineData(1001L, 1038, false)]
    [InlineData(null, 1038, false)]
    [InlineData(null, 1008, true)]
    public void A_stall_lasts_while_the_holder_reports_it_or_casts_no_votes(long? holderSlot, long lastVote, bool lasts) =>
        Assert.Equal(
            lasts,
            FailoverRule.Lasts(new(OutageKind.Stalled, "w1", "w2", 1000), new(1040, 1040, 1039, lastVote, true), holderSlot)
        );

    [Fact]
    public void One_jump_of_the_slot_is_no_outage() => Assert.False(Count(1000, 1004, 2000).IsSuspect);

    [Fact]
    public void A_node_that_has_stopped_replaying_is_no_witness() => Assert.False(Count(1000, 1004, 1024, 1044, 1044).IsSuspect);

    [Fact]
    public async Task An_unresponsive_pod_that_ignores_its_record_may_be_the_holder()
    {
        var pair = await ObserveAsync("w2 Frozen, w2 ignores records");

        Assert.Equal(MemberState.Silent, Handover.StateOf(pair, pair.On("w2")));
    }

    [Fact]
    public async Task A_voter_with_the_older_of_two_records_is_not_the_holder()
    {
        var pair = await ObserveAsync("w2 records holder 5");

        Assert.Equal(MemberState.Taking, Handover.StateOf(pair, pair.On("w1")));
    }

    [Fact]
    public async Task A_member_that_could_start_with_the_identity_is_in_the_way_of_the_voter()
    {
        var pair = await ObserveAsync("w1 records released 5, w2 records holder 1, w2 Frozen");
        var starting = pair.On("w2")!;
        var crashed = starting with { Record = null, DiskRecord = starting.Record, Problem = "crashed" };

        Assert.Equal(MemberState.Taking, Handover.StateOf(pair, starting));
        Assert.Equal(MemberState.Taking, Handover.StateOf(pair, crashed));
    }

    [Theory]
    [InlineData("w1 records released 1 emptied", 2)]
    [InlineData("w2 records released 1", 2)]
    [InlineData("", 1)]
    public async Task A_vote_history_that_may_be_stale_is_not_used(string situation, int members)
    {
        var pair = await ObserveAsync($"w1 released, w2 records spare 1, {situation}");

        Assert.Null(Handover.Find(pair with { Members = [.. pair.Members.Take(members)] }).Source);
    }

    [Theory]
    [InlineData("", "w2")]
    [InlineData("w1 records released 1 emptied", "w1")]
    [InlineData("w1 off", null)]
    [InlineData("w1 records spare 0, term 0", null)]
    public async Task A_start_chooses_a_holder_only_if_there_was_one_and_none_can_be_hidden(string situation, string? node) =>
        Assert.Equal(node, Handover.ChooseAfterStart(await ObserveAsync($"w1 released, {situation}")));

    [Theory]
    [InlineData("", true)]
    [InlineData("term 1", false)]
    [InlineData("w1 ignores records", false)]
    [InlineData("w1 off, w2 records spare 1", false)]
    public async Task Without_a_holder_a_node_is_dispensable_only_if_there_never_was_one(string situation, bool expected)
    {
        var pair = await ObserveAsync($"w1 released, w1 records spare 0, term 0, {situation}");

        Assert.Equal(expected, Handover.IsHeldWithout(pair.On("w1")!, pair));
    }

    [Theory]
    [InlineData("", 100)]
    [InlineData("term 200", 201)]
    [InlineData("w2 records spare 300", 301)]
    public async Task The_next_term_follows_the_clock_the_ConfigMap_and_all_records(string situation, long term) =>
        Assert.Equal(term, Handover.NextTerm(await ObserveAsync(situation), DateTimeOffset.FromUnixTimeSeconds(100)));

    [Fact]
    public void A_member_of_another_validator_does_not_match_the_spec()
    {
        var member = new PairMember("w1", PairBench.Sets[0], null);

        Assert.False(Handover.IsAsInSpec(member, PairBench.Validator with { Name = "other" }));
        Assert.False(Handover.IsAsInSpec(member, PairBench.Validator with { Namespace = "other" }));
        Assert.False(Handover.IsAsInSpec(member, PairBench.Validator with { VoteAccount = "other" }));
    }

    [Theory]
    [InlineData("w1 off", "Gone")]
    [InlineData("w1 off, term 2", "Silent")]
    [InlineData("w1 Frozen", "Silent")]
    [InlineData("w1 records released 1", "Releasing")]
    public async Task A_stopped_member_counts_as_gone_only_until_it_may_be_back(string situation, string state)
    {
        var pair = await ObserveAsync(situation);
        var memory = new SwitchMemory([], stuck: null, hung: null);
        memory.NoteEnd(pair.On("w1")!, term: 1, TerminationOutcome.PodEnded);

        memory.NoteObservation(pair, "w2");

        Assert.Equal(state, $"{memory.StateOf(pair, pair.On("w1"), "w2")}");
    }

    [Fact]
    public async Task A_member_that_responds_after_the_plan_gets_time_to_respond_again()
    {
        var pair = await ObserveAsync("");
        var memory = new SwitchMemory(["w1"], stuck: null, hung: null);

        memory.NoteObservation(pair, "w2");

        Assert.False(memory.IsSilentSincePlan(pair.On("w1")!));
    }

    [Fact]
    public async Task A_hung_spare_counts_as_starting_after_its_restart()
    {
        var pair = await ObserveAsync("w2 Frozen, term 2");
        var memory = new SwitchMemory([], stuck: null, hung: "w2");
        Assert.Equal(MemberState.Hung, memory.StateOf(pair, pair.On("w2"), "w2"));

        memory.NoteEnd(pair.On("w2")!, term: 1, TerminationOutcome.Killed);
        memory.NoteObservation(pair, "w2");

        Assert.Equal(MemberState.Starting, memory.StateOf(pair, pair.On("w2"), "w2"));
    }

    [Fact]
    public void A_pod_that_ignores_records_must_not_share_the_vote_account_of_a_pair()
    {
        var manifest = PairBench.WithStakedKey(PairBench.Sets[0].Content);
        manifest["metadata"]!["namespace"] = "with-another-secret";

        Assert.NotNull(SecondHolders.Find(new(Manifest.Read(manifest)), [new(PairBench.Sets[1])]));
    }

    [Fact]
    public void The_windows_of_take_and_release_close_before_the_next_leader_slot()
    {
        var window = LeaderMargin.Full.WindowAt(900, new([1000], 2000));

        Assert.Equal((892, 988, 984), (window.First, window.Last, window.ForRelease().Last));
    }

    [Theory]
    [InlineData("vote_history-staked.bin AAAA\n", 1)]
    [InlineData("vote_history-staked.bin \n", 0)]
    [InlineData("vote_history-staked.bin AAAA\nidentity.json AAAA\n", 0)]
    public async Task Only_a_vote_history_is_copied_to_the_other_node(string output, int files)
    {
        var pair = await ObserveAsync("") with { Identity = "staked" };
        var pods = new PodSteps(new(), Stub.Create<ICluster>(() => Task.FromResult(new CommandResult(0, output, ""))));
        var release = new HolderStep("release", pair.Members[0], "staked", SwitchSteps.NewRecord(HolderRecord.Released, 2));

        Assert.Equal(files, (await pods.RunAsync(pair, release, TestContext.Current.CancellationToken)).Count);
    }

    private static async Task<PairObservation> ObserveAsync(string situation)
    {
        using var bench = PairBench.Create(situation);
        var options = new ObservationOptions { AsksEndingPods = true };
        return await PairAccess.For(bench.Context).ObserveAsync(PairBench.Validator, options, TestContext.Current.CancellationToken);
    }

    private static SwitchEntry CreateFailover(string target, string result) =>
        new(default, "w0", target, "test", "test") { IsFailover = true, Result = Enum.Parse<SwitchResult>(result) };

    private static VoteTally CountMissingVotes() => Count(1000, 1004, 1024, 1044);

    /// <summary>Both nodes report these slots, and no vote after slot 1000.</summary>
    private static VoteTally Count(params long[] slots)
    {
        var tally = new VoteTally();
        foreach (var slot in slots)
        {
            tally.Add(
                PairBench.Validator.Nodes.ToDictionary(node => node, _ => new ClientSlotReading(slot, LastVote: 1000, HasStake: true))
            );
        }

        return tally;
    }
}
