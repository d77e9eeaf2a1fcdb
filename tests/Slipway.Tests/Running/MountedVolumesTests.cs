using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.MachineConfig;

namespace Slipway.Tests.Running;

public sealed class MountedVolumesTests : RunTests
{
    [Fact]
    public async Task A_failed_volume_is_waited_for_until_Talos_has_tried_it_twice_more()
    {
        var parts = Fake.Context(new ReadOnlyJournal("")).Parts;
        parts.State.Nodes["w1"] = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Configured,
            Config = new Sensitive("apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: ledger\n"),
        };
        var comes = Fake.Time.GetUtcNow().AddSeconds(65);
        Fake.Nodes["w1"].Volumes = () =>
            [Fake.Time.GetUtcNow() < comes ? new("ledger", "failed", "no disks matched", false) : new("ledger", "ready", null, true)];

        await parts.Volumes.AwaitAsync(Cancel);

        Assert.True(Fake.Time.GetUtcNow() >= comes);
    }
}
