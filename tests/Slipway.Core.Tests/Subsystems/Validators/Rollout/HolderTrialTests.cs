using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Rollout;

/// <summary>The holder w1 has the new settings. Each trial begins at slot 1000, with four slots a second.</summary>
public sealed class HolderTrialTests
{
    private const string Watches = "keeping its old settings until w1 has proven the new ones";

    [Theory]
    [InlineData(null, 5000, null, 1000)]
    [InlineData("w1", 5000, null, 1000)]
    [InlineData("w2", 5000, 4, 1120)]
    [InlineData("w2", 1040, 4, 1044)]
    [InlineData("w2", 1180, 1, 1184)]
    [InlineData("w2", 1180, null, 1184)]
    [InlineData("w2", 40, null, 1120)]
    public async Task An_old_spare_is_kept_until_a_near_block_or_for_30_seconds(string? outdated, int leadsEvery, int? blocks, long end)
    {
        using var bench = new PairBench
        {
            Outdated = outdated,
            LeadsEvery = leadsEvery,
            BlocksPerWindow = blocks,
        };

        Assert.Null(await bench.TryHolderAsync());
        Assert.InRange(bench.Slot, end, end + 8);
    }

    [Theory]
    [InlineData("Frozen", false)]
    [InlineData("Frozen", true)]
    [InlineData("Mute", false)]
    [InlineData("LacksOwnBlock", false)]
    public async Task A_holder_that_fails_loses_the_identity_to_the_old_release(string fault, bool failsBefore)
    {
        using var bench = new PairBench { Outdated = "w2" };
        bench.After[Watches] = () => bench.Clients.Inflict("w1", Enum.Parse<ClientFaults>(fault));
        if (failsBefore)
        {
            bench.After[Watches]();
        }

        var error = await bench.TryHolderAsync();

        Assert.Contains("slipway rollback", error?.Hint, StringComparison.Ordinal);
        Assert.Equal("w2", bench.Holders);
        Assert.DoesNotContain("w2", bench.Ended, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_trial_quotes_the_panic_of_a_pod_that_is_gone()
    {
        using var bench = new PairBench { Outdated = "w2", Log = ["thread 'a' panicked at a.rs:1:2:", "no bank", "stack backtrace:"] };
        bench.After[Watches] = () => bench.Clients.Inflict("w1", ClientFaults.Frozen);

        var error = await bench.TryHolderAsync();

        Assert.EndsWith("panicked at a.rs:1:2: no bank", error?.Found, StringComparison.Ordinal);
        Assert.Equal("w1", bench.Ended);
    }

    [Fact]
    public async Task A_holder_that_skips_its_blocks_gets_a_second_window()
    {
        using var bench = new PairBench
        {
            Outdated = "w2",
            LeadsEvery = 550,
            BlocksPerWindow = 0,
        };

        var error = await bench.TryHolderAsync();

        Assert.Equal(("it has made no block in two leader windows", "w2"), (error?.Found, bench.Holders));
    }

    [Fact]
    public async Task A_chain_that_halts_proves_nothing_and_moves_nothing()
    {
        using var bench = new PairBench { Outdated = "w2", HaltsAt = 1040 };

        var error = await bench.TryHolderAsync();

        Assert.Contains("has not proven", error?.Message, StringComparison.Ordinal);
        Assert.Equal(("w1", ""), (bench.Holders, bench.Ended));
    }

    [Fact]
    public async Task Neither_an_API_that_is_away_nor_a_spare_that_stands_counts_against_the_holder()
    {
        using var bench = new PairBench { Outdated = "w2", Stall = (1000, 9000) };
        bench.After[Watches] = () => bench.ApiReturnsAt = 1100;

        Assert.Null(await bench.TryHolderAsync());
    }

    [Fact]
    public void A_block_of_the_next_epoch_counts()
    {
        var proof = new HolderProof(TimeSpan.FromHours(1));

        proof.NoteCount(new(400, 0), 1000);
        proof.NoteCount(new(4, 0), 2000);

        Assert.Equal("it has made a block", proof.Evidence);
    }

    [Fact]
    public void Without_stake_the_replay_is_the_proof()
    {
        var proof = new HolderProof(TimeSpan.FromSeconds(2));

        proof.NoteWork(new(10, 10, 8, LastVote: 0, HasStake: false), TimeSpan.Zero);
        proof.NoteWork(new(18, 18, 16, LastVote: 0, HasStake: false), TimeSpan.FromSeconds(2));

        Assert.StartsWith("it has no stake", proof.Evidence, StringComparison.Ordinal);
    }
}
