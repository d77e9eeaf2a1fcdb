using Slipway.Core.Configs.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

public sealed class MountedVolumesTests : RunTestBase
{
    [Fact]
    public async Task A_failed_volume_is_waited_for_until_Talos_has_tried_it_twice_more()
    {
        var run = RunWithLedgerOnW1();
        var comes = Fake.Time.GetUtcNow().AddSeconds(65);
        Fake.Nodes["w1"].Volumes = () =>
            [Fake.Time.GetUtcNow() < comes ? new("ledger", "failed", "no disks matched", false) : new("ledger", "ready", null, true)];

        await new ConditionPoller(run.Log, Fake.Time, Fake.Options).WaitAsync(
            "verify",
            MountedVolumes.For(run).Create(),
            TimeSpan.FromMinutes(5),
            Cancel
        );

        Assert.True(Fake.Time.GetUtcNow() >= comes);
    }

    [Fact]
    public void A_run_of_chosen_steps_waits_only_for_the_volumes_of_machines_that_it_installs()
    {
        Fake.Desired = Fake.Desired with { Steps = new HashSet<(string, string)>() };
        var run = RunWithLedgerOnW1();

        Assert.Empty(MountedVolumes.For(run).Create());
        run.Facts.Blank.Add("w1");
        Assert.Single(MountedVolumes.For(run).Create());
    }

    [Fact]
    public void A_run_that_continues_a_reprovision_waits_for_the_volumes_too()
    {
        Fake.Desired = Fake.Desired with { Steps = new HashSet<(string, string)>() };
        var run = RunWithLedgerOnW1();
        run.Facts.Local = new() { Wiped = new HashSet<string> { "w1" } };

        Assert.Single(MountedVolumes.For(run).Create());
    }

    private RunContext RunWithLedgerOnW1()
    {
        var run = Fake.Context(new ReadOnlyJournal(""));
        run.Facts.Nodes["w1"] = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Configured,
            Config = new Sensitive("apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: ledger\n"),
        };
        return run;
    }
}
