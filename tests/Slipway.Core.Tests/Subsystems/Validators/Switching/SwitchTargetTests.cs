using Slipway.Core.Operating;
using Slipway.Core.Ports;
using Slipway.Core.Validators.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Switching;

/// <summary>Checks which node a switch gives the identity to, and which evidence it accepts.</summary>
public sealed class SwitchTargetTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null, "w1")]
    [InlineData("w2", "")]
    public async Task Only_a_default_target_is_replaced_by_a_node_that_is_ready_first(string? to, string holder)
    {
        using var bench = PairBench.Create("w1 released");
        var proposal = await IdentityOperations.Switch(PairBench.Validator, to, switchedOff: false)(bench.Context, Cancel);
        bench.Arrange("w2 Frozen");

        await bench.TryAsync(() => (bench.Runner with { IsRescue = true }).RunAsync((_, _) => Task.FromResult(proposal), Cancel));

        Assert.Equal(holder, bench.Holders);
    }

    [Fact]
    public async Task Repeating_a_killed_switch_does_not_move_the_identity_back()
    {
        using var bench = PairBench.Create("");
        var runner = bench.Runner with { IsRescue = true, Journal = WithoutNotes };
        var operation = IdentityOperations.Switch(PairBench.Validator, to: null, switchedOff: false);
        await runner.RunAsync(operation, Cancel);

        var proposal = await operation(bench.Context, Cancel);

        Assert.Equal("w2 is the holder of main already.", proposal.Unchanged);
    }

    [Fact]
    public async Task A_target_that_does_not_report_its_distance_is_not_ready()
    {
        using var bench = PairBench.Create("only getHealth");

        await MoveAsync(bench, "w2");

        Assert.Empty(bench.Changes);
    }

    [Fact]
    public async Task A_node_that_lags_is_no_witness_against_an_unreachable_holder()
    {
        using var bench = PairBench.Create("w1 unreachable, w2 stalls");
        await bench.WaitAsync(seconds: 60);

        Assert.Equal("the validator of w1 was not ended: it is ready, but cannot be asked", await MoveAsync(bench, "w1"));
    }

    [Theory]
    [InlineData("", 1033)]
    [InlineData("term 2", 1066)]
    [InlineData("w2 records spare 9", 1066)]
    public async Task A_watch_for_votes_starts_over_if_the_holder_may_have_changed(string change, long earliestSlot)
    {
        using var bench = PairBench.Create("w1 released");
        long takenAt = 0;

        // The locked ledger postpones the first take, which follows the first watch.
        bench.After["prepare"] = () => bench.Arrange("w2 Locked");
        bench.After["take"] = () =>
        {
            bench.Arrange($"w2 recovers, {change}");
            bench.After["take"] = () => takenAt = bench.Slot;
        };

        await MoveAsync(bench, "w2");

        Assert.InRange(takenAt, earliestSlot, earliestSlot + 16);
    }

    [Fact]
    public async Task A_member_that_keeps_claiming_the_identity_is_terminated_at_most_four_times()
    {
        using var bench = PairBench.Create("kubelet hangs");
        ClaimAgain();

        Assert.Contains("keeps failing", await MoveAsync(bench, "w1"), StringComparison.Ordinal);
        Assert.Equal(4, bench.Deleted.Count);

        void ClaimAgain()
        {
            if (bench.Deleted.Count < 6)
            {
                bench.Arrange("w2 records holder 0");
                bench.After["kill"] = ClaimAgain;
            }
        }
    }

    [Fact]
    public async Task A_new_pod_does_not_inherit_the_silence_of_its_predecessor()
    {
        using var bench = PairBench.Create("");
        var options = new ObservationOptions { Known = [new("w1", PairBench.Sets[0], PodObject: null) { Problem = "it has no pod" }] };

        var pair = await PairAccess.For(bench.Context).ObserveAsync(PairBench.Validator, options, Cancel);

        Assert.Equal("w1", pair.Voter?.Node);
    }

    [Fact]
    public async Task An_oversized_record_is_not_accepted()
    {
        using var bench = PairBench.Create($"w2 records spare 1 {new string('x', 200)}");

        Assert.Equal("its response cannot be parsed", (await bench.ObserveAsync()).On("w2")!.Problem);
    }

    [Fact]
    public async Task A_rollout_does_not_move_the_identity_to_a_pod_that_ignores_its_record()
    {
        using var bench = PairBench.Create("w2 ignores records, w2 records released 1");

        await IdentitySwitch.For(bench.Context).MoveAwayAsync(PairBench.Validator, "w1", Cancel);

        Assert.Empty(bench.Changes);
    }

    /// <summary>Drops the note that the run has finished, which a killed process never writes.</summary>
    private static IJournal WithoutNotes(IJournal journal) =>
        Stub.Create<IJournal>((method, args) => method.Name == nameof(IJournal.Note) ? null : method.Invoke(journal, args));

    private static async Task<string?> MoveAsync(PairBench bench, string target)
    {
        var request = new SwitchRequest(PairBench.Validator, target) { MayTerminateUnresponsive = true };
        return (await bench.TryAsync(() => IdentitySwitch.For(bench.Context).MoveAsync(request, Cancel)))?.Message;
    }
}
