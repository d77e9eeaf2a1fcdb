using Slipway.Core.Daemon;
using Slipway.Core.Installers;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>Records in which an earlier release stored another checksum for the same spec.</summary>
public sealed class EarlierRecordTests : DaemonTestBase
{
    [Fact]
    public void An_interrupted_removal_is_recognized()
    {
        Fake.Desired = WithArchive(Fake.Desired, "nosmt");
        using (var journal = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            journal.Keep("removal.txt", $"{HashEarlier(Fake.Desired)} w3\n{PhaseIds.Workers} w1");
        }

        Assert.Equal(["w1"], DepartureRecord.ListUnfinishedTargets(Fake.Operations().ReadOnlyContext(), "w3"));
    }

    [Fact]
    public async Task The_daemon_recognizes_its_own_spec_as_the_one_that_an_operator_applied()
    {
        await StartAsync(DaemonPolicy.Repair);
        Spec = WithArchive(Spec, "nosmt");
        var applied = new AppliedSpec(HashEarlier(Spec), "", new("up", "operator", default));
        await Records.UpdateAsync(record => record with { Applied = applied }, Cancel);

        await ReviewAsync();

        Assert.Null((await Records.FindAsync(Cancel))!.Applied);
    }

    [Fact]
    public async Task A_run_of_an_operator_migrates_the_record()
    {
        Fake.Desired = WithArchive(Fake.Desired, "nosmt");
        await Records.UpdateAsync(record => record with { Spec = HashEarlier(Fake.Desired) }, Cancel);
        var phases = new RunPhases { Work = new("rollback") { LeavesSpec = true } };

        await DaemonHoldRecorder.For(Fake.Operations().ReadOnlyContext(), phases)!.BeginAsync(Cancel);

        Assert.Equal(SpecChecksum.ForAll(Fake.Desired), (await Records.FindAsync(Cancel))!.Spec);
    }

    /// <summary>Releases up to format 7 hashed the first installer without its kernel arguments.</summary>
    private static string HashEarlier(DesiredState desired)
    {
        var earlier = SpecChecksum.ForAll(desired with { Spec = WithArchive(desired.Spec) });
        Assert.NotEqual(SpecChecksum.ForAll(desired), earlier);
        return earlier;
    }

    private static DesiredState WithArchive(DesiredState desired, string argument)
    {
        var spec = WithArchive(desired.Spec, argument);
        var image = NodeImage.Select(spec, spec.Workers.First());
        return With(desired with { Spec = spec }, $"install: {{image: '{image.Reference}'}}", "w1");
    }

    private static ClusterSpec WithArchive(ClusterSpec spec, params string[] arguments) =>
        spec with
        {
            Nodes =
            [
                .. spec.Nodes.Select(node => node.Name == "w1" ? node with { InstallerArchive = "a.tar", KernelArgs = arguments } : node),
            ],
        };
}
