using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

public sealed class LeavingRunTests : RunTestBase
{
    private FakeNode Leaving => Fake.Nodes["cp3"];

    [Fact]
    public async Task A_control_plane_is_wiped_after_etcd_was_saved()
    {
        await UpAsync();

        await ResetAsync();

        Assert.Equal(1, Leaving.Resets);
        Assert.Single(Directory.GetFiles(JournalReader.Runs(Fake.Folder)[^1], "etcd-*.db", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_machine_whose_answer_to_its_wipe_was_lost_is_wiped_once()
    {
        await UpAsync();
        Leaving.RepliesToLose = 1;

        await ResetAsync();

        Assert.Equal(1, Leaving.Resets);
    }

    /// <summary>A running service is not enough: it is the rule by which control planes are rebooted.</summary>
    [Fact]
    public async Task A_control_plane_is_neither_drained_nor_wiped_while_the_etcd_of_another_is_far_behind()
    {
        await UpAsync();
        Fake.Nodes["cp2"].RaftIndex = 100;

        var error = await Assert.ThrowsAsync<SlipwayException>(ResetAsync);

        Assert.Equal("cp2: its etcd is 9900 entries behind", error.Found);
        Assert.Equal((0, true), (Leaving.Resets, Leaving.EtcdMember));
        Assert.Empty(Fake.Work.Cordons);
    }

    /// <summary>The run was stopped in its drain, and others wiped all other control planes meanwhile.</summary>
    [Fact]
    public async Task The_last_member_of_etcd_is_not_wiped_when_the_others_are_gone_by_then()
    {
        await UpAsync();
        DuringDrain(() => _ = (Fake.Nodes["cp1"].ResetAsync(Cancel), Fake.Nodes["cp2"].ResetAsync(Cancel)));

        var error = await Assert.ThrowsAsync<SlipwayException>(ResetAsync);

        Assert.Equal((FailureReason.Unsafe, DeparturePlanner.ResetId), (error.Reason, error.Phase));
        Assert.Contains("the machine was not wiped", error.Hint, StringComparison.Ordinal);
        Assert.Equal((0, true), (Leaving.Resets, Leaving.EtcdMember));
    }

    [Fact]
    public async Task A_run_that_lost_its_lease_stops_before_its_next_effect()
    {
        await UpAsync();
        DuringDrain(() => Fake.Lease = new SharedLease("bob@laptop", "7"));

        var error = await Assert.ThrowsAsync<SlipwayException>(ResetAsync);

        Assert.Contains("another run has changed this cluster meanwhile: bob@laptop", error.Message, StringComparison.Ordinal);
        Assert.Equal((0, true), (Leaving.Resets, Leaving.EtcdMember));
        Assert.Equal("bob@laptop", Fake.Lease.Holder);
    }

    [Fact]
    public async Task A_node_that_up_brought_back_after_an_interrupted_run_can_be_wiped_again()
    {
        await UpAsync();
        new ResetFile(Fake.Folder).Note("w1", Fake.Time.GetUtcNow());

        await UpAsync();

        Assert.Empty(new ResetFile(Fake.Folder).FindUnfinished(Fake.Time.GetUtcNow()));
    }

    [Fact]
    public void Every_step_that_is_planned_is_a_phase()
    {
        var spec = Fake.Desired.Spec;
        var phases = new LeavingRun([new Departure(Leaving.Spec) { IsRemoved = true }], GoesOn: false).CreatePhases(spec, spec);

        Assert.Equal(DeparturePlanner.Steps.Select(step => step.Id), phases.All.Skip(1).Select(phase => phase.Id));
    }

    /// <summary>A pod that leaves only after two minutes, when this has happened.</summary>
    private void DuringDrain(Action happens)
    {
        DateTimeOffset? since = null;
        Fake.Work.Denied[Fake.Work.Put(Leaving.Spec.Name, "web").Name] = () =>
        {
            if (since is null)
            {
                happens();
            }

            since ??= Fake.Time.GetUtcNow();
            return Fake.Time.GetUtcNow() - since < TimeSpan.FromMinutes(2) ? "disruption budget" : null;
        };
    }

    private async Task ResetAsync()
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var phases = new LeavingRun([new Departure(Leaving.Spec)], GoesOn: false).CreatePhases(Fake.Desired.Spec, Fake.Desired.Spec);
        await new Runner(Fake.Context(journal), phases).RunAsync(Cancel);
    }
}
