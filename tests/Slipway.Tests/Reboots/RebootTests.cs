using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Tests.Engine.Running;

namespace Slipway.Tests.Reboots;

public sealed class RebootTests : RunTests
{
    private RunContext Look => World.Context(new ReadOnlyJournal(World.Folder.Path));

    [Fact]
    public async Task A_control_plane_that_etcd_needs_is_not_drained()
    {
        await UpAsync();
        World.Nodes["cp2"].RaftIndex = 100;

        var error = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("cp1")], Cancel));

        Assert.Equal((FailureReason.Unsafe, "cp1"), (error.Reason, error.Node));
        Assert.Empty(World.Work.Log);
    }

    [Fact]
    public async Task A_node_that_stays_up_after_its_drain_takes_pods_again()
    {
        await UpAsync();

        // It was never upgraded and has no other system.
        await RefusedAsync(await NodeReboots.PrepareOtherEntryAsync(Look, Find("w1"), Cancel));

        Assert.Equal(["w1 cordoned", "w1 uncordoned"], World.Work.Log);
    }

    private NodeSpec Find(string name) => World.Desired.Spec.Nodes.First(node => node.Name == name);

    private async Task<SlipwayException> RefusedAsync(NodeReboots reboots)
    {
        using var journal = FileJournal.Start(World.Folder, World.Time);
        return await Assert.ThrowsAsync<SlipwayException>(() => new Runner(World.Context(journal), reboots.Phases).RunAsync(Cancel));
    }
}
