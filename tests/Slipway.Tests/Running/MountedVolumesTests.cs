using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.MachineConfig;

namespace Slipway.Tests.Running;

public sealed class MountedVolumesTests : RunTests
{
    [Fact]
    public async Task A_failed_volume_is_waited_for_until_Talos_has_tried_it_twice_more()
    {
        var parts = PartsWithLedgerOnW1();
        var comes = Fake.Time.GetUtcNow().AddSeconds(65);
        Fake.Nodes["w1"].Volumes = () =>
            [Fake.Time.GetUtcNow() < comes ? new("ledger", "failed", "no disks matched", false) : new("ledger", "ready", null, true)];

        await new ConditionPoller(parts.Log, Fake.Time, Fake.Options).WaitAsync(
            "verify",
            parts.Volumes.Create(),
            TimeSpan.FromMinutes(5),
            Cancel
        );

        Assert.True(Fake.Time.GetUtcNow() >= comes);
    }

    [Fact]
    public void A_run_of_chosen_steps_waits_only_for_the_volumes_of_machines_that_it_installs()
    {
        Fake.Desired = Fake.Desired with { Steps = new HashSet<(string, string)>() };
        var parts = PartsWithLedgerOnW1();

        Assert.Empty(parts.Volumes.Create());
        parts.State.Blank.Add("w1");
        Assert.Single(parts.Volumes.Create());
    }

    private RunParts PartsWithLedgerOnW1()
    {
        var parts = Fake.Context(new ReadOnlyJournal("")).Parts;
        parts.State.Nodes["w1"] = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Configured,
            Config = new Sensitive("apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: ledger\n"),
        };
        return parts;
    }
}
