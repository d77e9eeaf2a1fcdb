using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Switching;

public sealed class SwitchLoopTests
{
    private const string WatchesSilence = "making sure that no other node votes with the identity";

    /// <summary>A restart takes 400 slots, so a switch that ends within 160 has waited for none.</summary>
    [Theory]
    [InlineData("w1", "None", null, "w2", "", null)]
    [InlineData("w1", "Starting", null, "w2", "w1", null)]
    [InlineData("w1", "Frozen", null, "w2", "w1", null)]
    [InlineData("w1", "Frozen", "prepare", "w2", "w1", null)]
    [InlineData("w1", "SlowAdmin", null, "w2", "w1", null)]
    [InlineData("w1", "DiskFull", null, "w2", "w1", null)]
    [InlineData("w1", "LacksOwnBlock", null, "w2", "", null)]
    [InlineData("w2", "WrongKey", null, "w1", "", "its pod has another key")]
    [InlineData("w2", "Starting", null, "w1", "", "'prepare' failed")]
    [InlineData("w2", "SlowAdmin", null, "w1", "", "'prepare' failed")]
    [InlineData("w2", "DiskFull", null, "w1", "", "'prepare' failed")]
    [InlineData("w2", "DiskFull", "release", "w1", "w2", "'take' failed")]
    [InlineData("w2", "LateTake", null, "w1", "w2", "'take' failed")]
    [InlineData("w2", "Frozen", "release", "w1", "", "was not given to w2")]
    [InlineData("w2", "Frozen", "take", "w1", "w2", "was not given to w2")]
    [InlineData("w2", "Mute", null, "w1", "", "was not seen to vote")]
    [InlineData("w2", "LacksOwnBlock", "take", "w1", "", "was not seen to vote")]
    public async Task Whichever_client_fails_the_other_one_votes_soon(
        string node,
        string fault,
        string? after,
        string holder,
        string ended,
        string? failure
    )
    {
        using var bench = new PairBench();
        bench.After[after ?? "show"] = () => bench.Clients.Inflict(node, Enum.Parse<ClientFaults>(fault));
        if (after is null)
        {
            bench.After["show"]();
        }

        var error = await bench.SwitchAsync();

        Assert.Contains(failure ?? "success", error?.Message ?? "success", StringComparison.Ordinal);
        Assert.Equal(
            (holder, ended, failure is null ? null : "w1 has the identity"),
            (bench.Holders, bench.Ended, error?.Hint?.Split(';')[0])
        );
        Assert.InRange(bench.Slot, 1000, 1095);
    }

    [Theory]
    [InlineData("None")]
    [InlineData("Frozen")]
    public async Task A_holder_whose_next_pod_would_ignore_its_record_keeps_the_identity(string fault)
    {
        using var bench = new PairBench { HasOldManifest = true };
        bench.Clients.Inflict("w1", Enum.Parse<ClientFaults>(fault));

        Assert.Equal(("first run 'slipway up'", "w1", ""), ((await bench.SwitchAsync())?.Hint, bench.Holders, bench.Ended));
    }

    [Fact]
    public async Task An_ended_holder_that_starts_with_the_old_term_is_ended_again()
    {
        using var bench = new PairBench { TermLagsUntil = 1050 };
        bench.Clients.Inflict("w1", ClientFaults.Frozen | ClientFaults.DiskFull);

        Assert.Equal((null, "w2"), ((await bench.SwitchAsync())?.Message, bench.Holders));
    }

    [Theory]
    [InlineData("Frozen", 0, null, "w2", true)]
    [InlineData("Frozen, DiskFull", 0, "its pod has not ended", "", true)]
    [InlineData("Frozen", 99, "Kubernetes has lost contact with w1", "w1", false)]
    public async Task Beside_a_kubelet_that_hangs_only_a_kill_with_its_record_ends_a_holder(
        string faults,
        int hangingLooks,
        string? failure,
        string holder,
        bool isDeleted
    )
    {
        using var bench = new PairBench { KubeletHangs = true, HangingLooks = hangingLooks };
        bench.Clients.Inflict("w1", Enum.Parse<ClientFaults>(faults));

        Assert.Equal((failure, holder, isDeleted), ((await bench.SwitchAsync())?.Found, bench.Holders, bench.Deleted.Count > 0));
    }

    /// <summary>The wait for the leader slots is interrupted after 40 slots, and a look of 4 seconds takes 16 more.</summary>
    [Theory]
    [InlineData("Stalled", "LacksOwnBlock")]
    [InlineData("NoVotes", "Mute")]
    public async Task A_holder_that_hangs_while_a_failover_waits_is_fenced_after_one_short_look(string outage, string fault)
    {
        using var bench = new PairBench { LeadsEvery = 1050, LeaderSlots = 48 };
        long hungAt = 0;
        long fencedAt = 0;
        bench.Clients.Inflict("w1", Enum.Parse<ClientFaults>(fault));
        bench.After["prepare"] = () =>
        {
            hungAt = bench.Slot;
            bench.HangingLooks = 99;
            bench.Clients.Inflict("w1", ClientFaults.Frozen);
        };
        var fence = Stub.Create<IPowerFence>(
            (_, _) =>
            {
                fencedAt = bench.Slot;
                return Task.FromResult<string?>("the fence has failed");
            }
        );

        var error = await bench.FailOverAsync(Enum.Parse<OutageKind>(outage), fence);

        Assert.Equal("the fence has failed", error?.Found ?? error?.Message);
        Assert.InRange(fencedAt - hungAt, 56, 68);
    }

    [Fact]
    public async Task A_target_is_not_abandoned_for_a_node_that_is_not_ready_either()
    {
        using var bench = new PairBench { StallingNode = "w1" };
        bench.After["release"] = () =>
        {
            bench.Stall = (bench.Slot - 100, long.MaxValue);
            bench.Clients.Inflict("w2", ClientFaults.Frozen);
        };
        bench.After["waiting to take the identity of main"] = ThawLater;

        Assert.Null(await bench.SwitchAsync());
        Assert.Equal("w2", bench.Holders);
        Assert.DoesNotContain(bench.Notices, notice => notice.Contains("trying w1", StringComparison.Ordinal));

        void ThawLater()
        {
            bench.After["waiting to take the identity of main"] = ThawLater;
            if (bench.Slot > 1100)
            {
                bench.Clients.Cure("w2", ClientFaults.Frozen);
            }
        }
    }

    [Fact]
    public async Task A_look_costs_one_command_in_each_pod()
    {
        using var bench = new PairBench();

        Assert.Equal((null, 2), (await bench.SwitchAsync("w1"), bench.Commands));
    }

    [Fact]
    public async Task A_ready_holder_is_not_ended_because_no_pod_can_be_asked()
    {
        using var bench = new PairBench { ExecFails = true };

        Assert.Equal(
            ("Kubernetes cannot reach the kubelet of w1 on port 10250", ""),
            ((await bench.SwitchAsync("w1"))?.Found, bench.Ended)
        );
    }

    [Fact]
    public async Task A_dead_spare_is_not_waited_for()
    {
        using var bench = new PairBench { DeadNode = "w2" };

        Assert.Equal(("Kubernetes has lost contact with w2", "w1"), ((await bench.SwitchAsync())?.Found, bench.Holders));
        Assert.Equal(1061, bench.Slot);
    }

    [Fact]
    public async Task A_silent_holder_is_not_ended_for_a_spare_that_cannot_take_over()
    {
        using var bench = new PairBench();
        bench.Clients.Inflict("w1", ClientFaults.Frozen);
        bench.Clients.Inflict("w2", ClientFaults.DiskFull);

        Assert.Equal(("w2", ""), ((await bench.SwitchAsync())?.Node, bench.Ended));
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "w1")]
    public async Task A_silent_holder_is_restarted_for_its_own_sake_only_when_the_votes_have_stopped(bool votes, string ended)
    {
        using var bench = new PairBench { VotesElsewhere = votes };
        bench.Clients.Inflict("w1", ClientFaults.Frozen);

        Assert.Equal((votes, "w1", ended), (await bench.SwitchAsync("w1") is not null, bench.Holders, bench.Ended));
    }

    [Fact]
    public async Task When_both_had_to_be_ended_the_switch_goes_on_until_one_is_back()
    {
        using var bench = new PairBench();
        bench.Clients.Inflict("w1", ClientFaults.Starting);
        bench.Clients.Inflict("w2", ClientFaults.LateTake);

        await bench.SwitchAsync();

        Assert.Equal(("w1", "w1 w2"), (bench.Holders, bench.Ended));
    }

    [Theory]
    [InlineData("release", 12)]
    [InlineData("release", 800)]
    [InlineData("take", 200)]
    public async Task An_outage_of_the_API_only_delays_the_switch(string step, int slots)
    {
        using var bench = new PairBench();
        bench.After[step] = () => bench.ApiReturnsAt = bench.Slot + slots;

        Assert.Equal((null, "w2", ""), ((await bench.SwitchAsync())?.Message, bench.Holders, bench.Ended));
    }

    [Theory]
    [InlineData("None")]
    [InlineData("Frozen")]
    public async Task No_delay_brings_a_take_near_a_leader_slot(string holder)
    {
        for (var seconds = 0; seconds < 10; seconds++)
        {
            using var bench = new PairBench { LeadsEvery = 40, TakeDelay = TimeSpan.FromSeconds(seconds) };
            bench.Clients.Inflict("w1", Enum.Parse<ClientFaults>(holder));

            Assert.Equal((null, "w2"), ((await bench.SwitchAsync(hurries: true))?.Message, bench.Holders));
        }
    }

    /// <summary>The identity leads the slots 1060 to 1107, and the watch ends within their margin.</summary>
    [Fact]
    public async Task The_take_follows_leader_slots_at_once_and_no_second_watch()
    {
        using var bench = new PairBench { LeadsEvery = 1060, LeaderSlots = 48 };
        var (taken, watches) = (0L, 1);
        bench.Clients.Inflict("w1", ClientFaults.Frozen);
        bench.After["take"] = () => taken = bench.Slot;
        bench.After[WatchesSilence] = () => bench.After[WatchesSilence] = () => watches++;

        Assert.Equal((null, 1112, 1), (await bench.SwitchAsync(), taken, watches));
    }

    [Fact]
    public async Task The_time_without_a_holder_counts_from_the_first_one_that_let_go()
    {
        using var bench = new PairBench { TakeDelay = TimeSpan.FromSeconds(4) };
        bench.Clients.Inflict("w2", ClientFaults.Mute);

        await bench.SwitchAsync();

        Assert.Matches(@"^w1 is the holder of main; the identity was unused for at most 2\d\.", bench.Notices[^1]);
    }

    [Fact]
    public async Task A_gap_that_the_schedule_does_not_have_is_not_waited_for()
    {
        using var bench = new PairBench { LeadsEvery = 40 };

        Assert.EndsWith("--to w2 --skip-restart-window'", (await bench.SwitchAsync())?.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "None", "")]
    [InlineData(2, "None", "")]
    [InlineData(1, "SlowAdmin", "w1")]
    public async Task A_holder_that_stands_catches_up_without_the_identity_and_takes_it_again(int nodes, string fault, string ended)
    {
        using var bench = new PairBench(nodes);
        bench.Clients.Inflict("w1", ClientFaults.LacksOwnBlock | Enum.Parse<ClientFaults>(fault));

        Assert.Null(await bench.SwitchAsync("w1", isStuck: true));
        Assert.Equal(("w1", ended, null), (bench.Holders, bench.Ended, bench.Clients.FindStandingSlot("w1")));
    }

    [Fact]
    public async Task A_target_whose_replay_stalls_has_not_seen_that_nobody_votes()
    {
        using var bench = new PairBench();
        bench.After["release"] = () =>
        {
            (bench.ApiReturnsAt, bench.VotesElsewhere) = (bench.Slot + 240, true);
            bench.After["prepare"] = () => bench.Stall = (bench.Slot + 2, bench.Slot + 400);
        };

        Assert.Equal(("the identity of main votes somewhere else", ""), ((await bench.SwitchAsync())?.Message, bench.Holders));
    }

    [Fact]
    public async Task A_silent_holder_that_votes_is_not_ended_because_its_witness_answered_late()
    {
        using var bench = new PairBench { VotesElsewhere = true };
        bench.Clients.Inflict("w1", ClientFaults.Frozen);
        bench.After[WatchesSilence] = () => (bench.NextDelay, bench.Stall) = (TimeSpan.FromSeconds(15), (bench.Slot + 60, bench.Slot + 64));

        Assert.Equal((true, "", 0), (await bench.SwitchAsync("w1") is not null, bench.Ended, bench.After.Count));
    }

    /// <summary>Two looks use up the patience, and the third is made under the lock.</summary>
    [Theory]
    [InlineData(2, "")]
    [InlineData(3, "w1")]
    public async Task A_holder_is_ended_at_the_third_look_that_hangs(int looks, string ended)
    {
        using var bench = new PairBench { HangingLooks = looks };
        bench.Clients.Inflict("w1", ClientFaults.Mute);

        Assert.Equal((null, "w2", ended), ((await bench.SwitchAsync())?.Message, bench.Holders, bench.Ended));
    }

    [Fact]
    public async Task A_voter_that_cannot_be_asked_is_not_ended_because_the_spare_loses_an_answer()
    {
        using var bench = new PairBench { HangingLooks = 99 };
        bench.After["prepare"] = () => bench.ApiReturnsAt = bench.Slot + 2;

        Assert.EndsWith("the identity of main votes", (await bench.SwitchAsync())?.Message, StringComparison.Ordinal);
        Assert.Equal(("w1", ""), (bench.Holders, bench.Ended));
    }

    [Fact]
    public async Task A_late_first_answer_does_not_use_up_the_time_for_the_first_vote()
    {
        using var bench = new PairBench();
        bench.After["waiting until the cluster counts its votes"] = () => bench.NextDelay = TimeSpan.FromSeconds(25);

        Assert.Equal((null, "w2", 0), ((await bench.SwitchAsync())?.Message, bench.Holders, bench.After.Count));
    }

    [Fact]
    public async Task Votes_after_another_run_has_taken_the_lock_are_no_second_holder()
    {
        using var bench = new PairBench();
        bench.Clients.Inflict("w1", ClientFaults.Frozen);
        bench.After[WatchesSilence] = () =>
        {
            bench.Lease.GiveTo("bob");
            (bench.NextDelay, bench.VotesElsewhere) = (TimeSpan.FromSeconds(5), true);
        };

        Assert.Equal("another run has taken over the switch of main: bob", (await bench.SwitchAsync())?.Message);
    }

    [Fact]
    public async Task A_cluster_that_has_stopped_without_the_identity_gets_it_back()
    {
        using var bench = new PairBench { HaltsAt = 1195, TakeDelay = TimeSpan.FromMinutes(1) };
        bench.After["take"] = () => bench.After["take"] = () => bench.HaltsAt = long.MaxValue;

        Assert.Equal((null, "w2"), ((await bench.SwitchAsync())?.Message, bench.Holders));
    }

    [Fact]
    public async Task An_old_identity_is_switched_and_rescued_and_gives_way_only_when_its_votes_have_stopped()
    {
        using var bench = new PairBench { AccountIdentity = SimulatedValidatorState.Key("new") };
        Assert.Null(await bench.SwitchAsync());
        bench.Clients.Inflict("w2", ClientFaults.Frozen);
        Assert.Null(await bench.SwitchAsync("w1"));

        bench.SecretKey = bench.AccountIdentity;
        Assert.Contains("cannot vote yet", (await bench.SwitchAsync("w1", isStuck: true))?.Message, StringComparison.Ordinal);
        bench.Clients.Inflict("w1", ClientFaults.Mute);

        Assert.Equal((null, "w2"), ((await bench.SwitchAsync())?.Message, bench.Holders));
    }
}
