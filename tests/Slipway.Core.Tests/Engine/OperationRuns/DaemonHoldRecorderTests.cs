using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.OperationRuns;

/// <summary>Clusters store these sentences, and a hold is released by its sentence. They must not change between releases.</summary>
public sealed class DaemonHoldRecorderTests : DaemonTestBase
{
    private const string Unfinished = "'slipway rollback' has not finished";
    private const string Finished = "an operator ran 'slipway rollback'";

    [Fact]
    public async Task A_run_that_leaves_the_spec_holds_the_daemon_during_and_after_it()
    {
        await StoreAsync();
        var notice = CreateNotice(new RunPhases { Work = new("rollback") { LeavesSpec = true } });

        await notice.BeginAsync(Cancel);
        Assert.Equal([Unfinished], await ReadHoldsAsync());

        await notice.EndAsync(hasChanged: true, Fake.Desired, Cancel);
        Assert.Equal([Finished], await ReadHoldsAsync());
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    public async Task The_hold_remains_if_this_run_or_an_interrupted_one_changed_something(bool hasChanged, bool resumes, bool holds)
    {
        await StoreAsync(resumes ? [Unfinished] : []);

        await CreateNotice(new RunPhases { Work = new("rollback") { LeavesSpec = true } }).EndAsync(hasChanged, Fake.Desired, Cancel);

        Assert.Equal(holds ? [Finished] : [], await ReadHoldsAsync());
    }

    [Fact]
    public async Task A_run_releases_only_its_own_hold_and_those_of_the_commands_that_it_undoes()
    {
        await StoreAsync("an operator ran 'slipway xdp mode off'", "'slipway xdp mode guard' has not finished", Finished);
        var work = new OperatorRunInfo("xdp mode guard") { AppliesSpec = true, Undoes = ["xdp mode off"] };

        await CreateNotice(new RunPhases { Work = work }).EndAsync(hasChanged: true, Fake.Desired, Cancel);

        Assert.Equal([Finished], await ReadHoldsAsync());
        var applied = (await Records.FindAsync(Cancel))!.Applied!;
        Assert.Equal("'slipway xdp mode guard' applied a spec that the daemon does not have", applied.Hold.Reason);
    }

    [Fact]
    public async Task Up_for_some_nodes_adds_a_hold_and_releases_none()
    {
        await StoreAsync(Finished);
        Fake.Desired = Fake.Desired with { Scope = new HashSet<string> { "w1" } };

        await CreateNotice(UpOperation.Phases).EndAsync(hasChanged: true, Fake.Desired, Cancel);

        Assert.Equal([Finished, "an operator ran 'slipway up --node'"], await ReadHoldsAsync());
    }

    [Fact]
    public async Task A_spec_counts_as_applied_only_after_the_run_and_not_on_skipped_nodes()
    {
        await Records.UpdateAsync(record => record.WithApplied(SpecParts.Hash(Fake.Desired)), Cancel);
        Fake.Desired = With(Fake.Desired, Sysctl, "w1", "w2");
        var notice = CreateNotice(UpOperation.Phases);

        await notice.BeginAsync(Cancel);
        Assert.NotNull((await Records.FindAsync(Cancel))!.Applied);
        await notice.EndAsync(hasChanged: true, Fake.Desired.Without([Fake.Nodes["w2"].Spec]), Cancel);

        var record = (await Records.FindAsync(Cancel))!;
        Assert.Equal((SpecParts.Hash(Fake.Desired)["w1"], "changing"), (record.FindApplied("w1"), record.FindApplied("w2")));
    }

    private DaemonHoldRecorder CreateNotice(RunPhases phases) => DaemonHoldRecorder.For(Fake.Operations().ReadOnlyContext(), phases)!;

    private Task<DaemonRecord> StoreAsync(params string[] reasons) =>
        Records.UpdateAsync(
            record => record with { Holds = [.. reasons.Select(reason => new DaemonHold(reason, "ann", default))] },
            Cancel
        );

    private async Task<List<string>> ReadHoldsAsync() => [.. (await Records.FindAsync(Cancel))!.Holds.Select(hold => hold.Reason)];
}
