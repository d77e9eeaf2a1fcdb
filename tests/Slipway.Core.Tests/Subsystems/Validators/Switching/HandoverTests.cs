using Slipway.Core.Observing;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Fakes;
using static Slipway.Core.Validators.MemberState;

namespace Slipway.Core.Tests.Subsystems.Validators.Switching;

public sealed class HandoverTests
{
    /// <summary>A namespace of the tests hides this name.</summary>
    private const MemberState Released = MemberState.Released;

    private static readonly MemberState[] s_states = Enum.GetValues<MemberState>();

    private static readonly (MemberState Target, MemberState Other)[] s_pairs =
    [
        .. from target in s_states from other in s_states select (target, other),
    ];

    [Fact]
    public void No_pair_of_states_gets_a_move_that_breaks_an_invariant() => Assert.All(s_pairs, pair => Assert.True(
                Handover.NextMove(pair.Target, pair.Other) switch
                {
                    SwitchMove.Take => pair is (Spare or Released, not (Silent or Holder or Stuck or Releasing or Hung or Taking)),
                    SwitchMove.HandOver => pair is (Spare or Released, Holder or Stuck),
                    SwitchMove.Finish => pair is (Holder or Releasing, not (Holder or Stuck or Releasing or Hung or Taking)),
                    SwitchMove.DisplaceOther => pair is (Spare or Released, not Holder),
                    SwitchMove.EndOther => pair is (_, Hung or Taking) or (Holder or Stuck or Releasing, _),
                    SwitchMove.EndTarget => pair.Target is Silent or Taking,
                    SwitchMove.RestartHungTarget => pair.Target is Hung,
                    SwitchMove.Free => pair.Target is Stuck,
                    _ => pair.Target is Gone or Starting or Silent,
                }
            ));

    [Fact]
    public void From_every_pair_of_states_the_target_is_the_holder_after_four_moves() => Assert.All(s_pairs, pair =>
        {
            var (target, other) = pair;
            for (var moves = 0; moves < 4; moves++)
            {
                (target, other) = Handover.NextMove(target, other) switch
                {
                    SwitchMove.Wait => (Spare, other),
                    SwitchMove.EndTarget or SwitchMove.RestartHungTarget => (Gone, other),
                    SwitchMove.EndOther or SwitchMove.DisplaceOther => (target, Gone),
                    SwitchMove.Free => (Released, other),
                    SwitchMove.HandOver => (Holder, Released),
                    _ => (Holder, other),
                };
            }

            Assert.Equal(SwitchMove.Finish, Handover.NextMove(target, other));
        });

    [Theory]
    [InlineData("staked holder 5", "own spare 5", 5, "Holder Spare", "w1", "w2")]
    [InlineData("staked released 6", "own spare 6", 5, "Releasing Spare", "w1", "w2")]
    [InlineData("own released 6", "own spare 6", 5, "Released Spare", "w1", "w2")]
    [InlineData("own released 6", "own holder 6", 5, "Released Taking", "w2", "w1")]
    [InlineData("own released 6", "own", 5, "Released Spare", null, "w2")]
    [InlineData("own released 6", "own spare 7", 5, "Released Spare", null, "w2")]
    [InlineData("own released 6", "own spare 6", 7, "Released Spare", null, "w2")]
    [InlineData("own holder 5", "own spare 5", 7, "Taking Spare", null, "w2")]
    [InlineData("- holder 5", "own spare 5", 5, "Silent Spare", null, "w2")]
    [InlineData("- released 6", "own spare 6", 5, "Silent Spare", null, "w2")]
    [InlineData("own released 6", "- spare 6", 5, "Released Starting", "w1", "w1")]
    [InlineData("own", "-", 0, "Spare Starting", null, "w1")]
    public void A_vote_history_counts_only_where_the_records_vouch_for_it(
        string first,
        string second,
        long term,
        string states,
        string? source,
        string target
    )
    {
        var pair = Pair(first, second) with { Term = term, Identity = "staked" };

        Assert.Equal(states, string.Join(' ', pair.Members.Select(member => Handover.StateOf(pair, member))));
        Assert.Equal((source, target), (Handover.Find(pair).Source?.Node, Handover.ChooseTarget(pair, ["w1", "w2"])));
    }

    [Theory]
    [InlineData("staked holder 7", "own released 7", 7, null, "w1", 7)]
    [InlineData("staked holder 5", "own spare 7", 5, null, "w1", 5)]
    [InlineData("staked holder 7", "own released 7", 0, "LostTerm", "w1", 7)]
    [InlineData("staked holder 7", "unread", 5, "LostTerm", "w1", 7)]
    [InlineData("- holder 7", "disk released 7", 0, "LostTerm", "w1", 7)]
    [InlineData("- holder 5", "own released 7", 0, "LostTerm", null, 7)]
    [InlineData("- holder 5", "unread", 0, "UnknownTerm", null, 5)]
    [InlineData("staked holder 5", "own spare 7", 7, "RevokedVoter", null, 7)]
    [InlineData("staked holder 5", "unread", 7, "DoubtfulVoter", null, 7)]
    [InlineData("staked holder 5", "staked holder 7", 7, "TwoHolders", "w2", 7)]
    [InlineData("staked holder 5", "disk holder 7", 0, "TwoHolders", "w2", 7)]
    [InlineData("disk holder 5", "staked holder 7", 5, "TwoHolders", "w2", 7)]
    [InlineData("disk holder 5", "staked holder 7", 7, null, "w2", 7)]
    public void The_newest_term_on_any_disk_tells_the_holder(
        string first,
        string second,
        long term,
        string? fault,
        string? holder,
        long newest
    )
    {
        var pair = Pair(first, second) with { Term = term, Identity = "staked" };

        Assert.Equal((fault, holder, newest), (RecordFault.Find(pair)?.Kind.ToString(), pair.Recorded?.Node, pair.NewestTerm));
    }

    [Theory]
    [InlineData("stopped", true)]
    [InlineData("own spare 5", true)]
    [InlineData("- holder 5", false)]
    [InlineData("unread", false)]
    public void A_stopped_spare_does_not_excuse_a_holder_that_is_down(string other, bool isExcused) =>
        Assert.Equal(isExcused, (Pair("stopped", other) with { Term = 5 }).IsStoppedOnPurpose);

    [Theory]
    [InlineData("- holder 5", "unread", "w1")]
    [InlineData("staked holder 5", "unread", "w2")]
    [InlineData("level released 5", "own spare 5", "w1")]
    [InlineData("- released 5 emptied", "level released 5", "w2")]
    [InlineData("staked holder 7", "disk holder 5", "w1")]
    public void A_rescue_chooses_the_node_that_can_vote_first(string first, string second, string target) =>
        Assert.Equal(target, Handover.ChooseTarget(Pair(first, second) with { Term = 5, Identity = "staked" }, ["w1", "w2"]));

    [Theory]
    [InlineData("old holder 5", "old", null, "old")]
    [InlineData("old holder 5", "new", null, "old")]
    [InlineData("- holder 5", "old", "old", "old")]
    [InlineData("own released 5", "new", "old", "new")]
    [InlineData("new holder 6", "new", "old", "new")]
    [InlineData("own holder 5", "wrong", null, "new")]
    [InlineData("wrong holder 5", "wrong", "new", "new")]
    public void A_former_identity_counts_while_a_holder_or_the_Secret_has_it(string holder, string secret, string? last, string expected) =>
        Assert.Equal(expected, (Pair(holder, "own spare 5", secret) with { AccountIdentity = "new", LastIdentity = last }).FindIdentity());

    [Theory]
    [InlineData(952, true, true)]
    [InlineData(953, false, true)]
    [InlineData(977, false, false)]
    [InlineData(1007, false, false)]
    [InlineData(1011, false, true)]
    [InlineData(1012, true, true)]
    [InlineData(1990, false, false)]
    public void A_switch_keeps_away_from_leader_slots_and_from_an_epoch_that_is_not_known(long slot, bool mayMove, bool mayHurry)
    {
        var schedule = new LeaderSchedule([1000, 1001, 1002, 1003], 2000);

        Assert.Equal(
            (mayMove, mayHurry),
            (LeaderMargin.Full.FindObstacle(slot, schedule) is null, LeaderMargin.Least.FindObstacle(slot, schedule) is null)
        );
    }

    /// <summary>A member is its identity, '-' while it does not answer, and its record.</summary>
    private static PairObservation Pair(string first, string second, string? secret = null)
    {
        return new("main", "validators", "account", [Resolve(Member(0, first)), Resolve(Member(1, second))]);

        static PairMember Resolve(PairMember member) =>
            member.Identity switch
            {
                "disk" => member with { Identity = null, Problem = "crashed", Record = null, DiskRecord = member.Record },
                "stopped" => member with { Identity = null, Problem = StopMarks.Reason, IsStopped = true },
                "unread" => member with { Identity = null, Problem = "dead", Loss = "dead" },
                _ => member with { IsLevel = member.Identity == "level" },
            };

        PairMember Member(int index, string text) =>
            new($"w{index + 1}", PairBench.Sets[index], new StatefulSetView(PairBench.Sets[index]).Template.Json.AsObject())
            {
                Identity = text.Split(' ')[0] is not "-" and var identity ? identity : null,
                Record = HolderRecord.Parse(text.Split(' ', 2).ElementAtOrDefault(1) ?? ""),
                SecretKey = secret,
                UnstakedKey = "own",
            };
    }
}
