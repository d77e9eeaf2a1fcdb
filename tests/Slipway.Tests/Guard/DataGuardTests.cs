using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Tests.Running;

namespace Slipway.Tests.Guard;

public sealed class DataGuardTests : RunTests
{
    [Theory]
    [InlineData("w1")]
    [InlineData("cp3")]
    public async Task A_machine_that_was_swapped_after_the_plan_loses_nothing_although_the_spec_has_no_marks(string name)
    {
        await UpAsync();
        WithoutMarks();
        var leaving = await ApproveAsync(name);
        Fake.Nodes[name].Uuid = "another";

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(leaving));

        Assert.Equal((FailureReason.Unsafe, "another"), (error.Reason, error.Found));
        Assert.Equal((0, name == "cp3"), (Fake.Nodes[name].Resets, Fake.Nodes[name].EtcdMember));
    }

    [Fact]
    public async Task A_disk_that_the_plan_called_kept_is_not_wiped()
    {
        await UpAsync();
        Fake.Nodes["w1"].Disks = [Disk("Sw1", "META, STATE") with { IsSystemDisk = true }, Disk("L", "")];
        var leaving = await ApproveAsync("w1");
        Fake.Nodes["w1"].Disks = [Fake.Nodes["w1"].Disks![0], Disk("L", "EPHEMERAL")];

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(leaving));

        Assert.Contains("(serial L) would lose data that the approved plan does not show", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, Fake.Nodes["w1"].Resets);
    }

    [Fact]
    public async Task A_machine_that_the_plan_did_not_see_is_not_wiped()
    {
        await UpAsync();
        Fake.Nodes["w1"].IsDead = true;
        var leaving = await ApproveAsync("w1");
        Fake.Nodes["w1"].IsDead = false;

        await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(leaving));
        Assert.Equal(0, Fake.Nodes["w1"].Resets);

        await RunAsync(await ApproveAsync("w1"));
        Assert.Equal(1, Fake.Nodes["w1"].Resets);
    }

    private static DiskObservation Disk(string serial, string? content) =>
        new($"/dev/{serial}", serial, null, null, 500_000_000_000, false, false) { Content = content };

    private void WithoutMarks() => ChangeNodes(nodes => nodes.Select(node => node with { Identity = new NodeIdentity() }));

    private void ChangeNodes(Func<IEnumerable<NodeSpec>, IEnumerable<NodeSpec>> change) =>
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Nodes = [.. change(Fake.Desired.Spec.Nodes)] } };

    private RunContext Look() => Fake.Context(new ReadOnlyJournal(""));

    private async Task<LeavingRun> ApproveAsync(string name)
    {
        var leaving = new LeavingRun([new Departure(Fake.Desired.Spec.Nodes.First(node => node.Name == name))], GoesOn: false);
        Fake.Approved = (await leaving.PlanAsync(Look(), Fake.Desired, Cancel)).Plan;
        return leaving;
    }

    private async Task RunAsync(LeavingRun leaving)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), leaving.CreatePhases(Fake.Desired.Spec, Fake.Desired.Spec)).RunAsync(Cancel);
    }
}
