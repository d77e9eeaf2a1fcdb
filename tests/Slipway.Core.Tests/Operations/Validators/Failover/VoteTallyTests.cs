using Slipway.Core.Failover;

namespace Slipway.Core.Tests.Operations.Validators.Failover;

public sealed class VoteTallyTests
{
    private readonly VoteTally _tally = new();

    public VoteTallyTests()
    {
        for (var slot = 984; slot <= 1000; slot += 8)
        {
            Look(Sees(slot, slot), Sees(slot, slot));
        }
    }

    [Theory]
    [InlineData(1031, false)]
    [InlineData(1032, true)]
    public void Votes_are_missed_after_32_slots(long slot, bool isMissed)
    {
        Look(null, Sees(1016, 1000));
        Look(null, Sees(slot, 1000));

        Assert.Equal((isMissed, false), (_tally.MissesVotes("w2"), _tally.HasNewVote));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(200, true)]
    public void A_late_answer_of_the_spare_is_no_lag_of_the_holder(int behind, bool lags)
    {
        var tally = new VoteTally();

        tally.Add(new Dictionary<string, ClientSlotReading> { ["w1"] = new(1000 - behind, 790, true), ["w2"] = new(1000, 990, true) });
        tally.Add(new Dictionary<string, ClientSlotReading> { ["w1"] = new(1008 - behind, 798, true), ["w2"] = new(1200, 1190, true) });

        Assert.Equal(lags, tally.Lags("w1"));
    }

    [Fact]
    public void A_former_holder_that_replays_its_outage_raises_no_alarm()
    {
        for (var slot = 1016; slot < 1100; slot += 16)
        {
            Look(Sees(slot, 1000), Sees(slot + 400, slot + 398));
            Assert.Equal((false, true), (_tally.IsSuspect, _tally.HasNewVote));
        }
    }

    [Fact]
    public void A_holder_that_votes_out_of_sight_is_not_suspected()
    {
        for (var slot = 1008; slot < 1400; slot += 8)
        {
            Look(null, Sees(slot, slot - 7));
            Assert.Equal((false, true), (_tally.IsSuspect, _tally.HasNewVote));
        }
    }

    [Fact]
    public void The_slots_that_a_halted_chain_leaves_out_do_not_count()
    {
        foreach (var slot in (long[])[1000, 1000, 1300, 1308, 1316])
        {
            Look(Sees(slot, 1000), Sees(slot, 1000));
            Assert.False(_tally.IsSuspect);
        }
    }

    [Fact]
    public void An_account_that_gets_its_stake_has_32_slots_for_its_first_vote()
    {
        for (var slot = 1008; slot <= 1240; slot += 8)
        {
            Look(null, new(slot, 1000, HasStake: slot > 1200));
            Assert.Equal(slot == 1240, _tally.IsSuspect);
        }
    }

    [Fact]
    public void A_holder_that_votes_to_skip_stands_only_while_it_says_so_itself()
    {
        Look(Sees(1000, 1000), Sees(1016, 1016));
        Look(Sees(1000, 1000), Sees(1032, 1032));
        Assert.Equal((true, false), (_tally.IsStalled("w1"), _tally.IsSilent));

        Look(null, Sees(1040, 1040));
        Assert.False(_tally.IsSuspect);
    }

    [Theory]
    [InlineData(1040, 1039, 1000, true, true)]
    [InlineData(1041, 1009, 1000, true, true)]
    [InlineData(1040, 1039, 1001, true, false)]
    [InlineData(1040, 1039, 1000, false, false)]
    [InlineData(1040, 1004, 1000, true, false)]
    [InlineData(1400, 1100, 1000, true, false)]
    public void An_outage_lasts_while_the_chain_finalizes_without_a_vote(long slot, long final, long vote, bool hasStake, bool lasts) =>
        Assert.Equal(lasts, FailoverRule.Lasts(new(OutageKind.NoVotes, "w1", "w2", 1000), new(slot, slot, final, vote, hasStake), null));

    private static ClientSlotReading Sees(long slot, long vote) => new(slot, vote, HasStake: true);

    private void Look(ClientSlotReading? holder, ClientSlotReading spare) =>
        _tally.Add(
            holder is null ? new Dictionary<string, ClientSlotReading> { ["w2"] = spare } : new() { ["w1"] = holder, ["w2"] = spare }
        );
}
