using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>The image of w1 has not booted, and an operator has chosen the previous system in the boot menu.</summary>
public sealed class BootMenuTests : FourWorkers
{
    private const string Working = "Talos-v1.13.9.efi";
    private const string Broken = "Talos-v1.14.0.efi";

    [Fact]
    public async Task The_default_entry_is_not_switched_back_after_somebody_has_switched_it_during_the_drain()
    {
        await BootFromMenuAsync();
        Work.Put("w1", "web-0", "StatefulSet");
        Work.Denied["web-0"] = () =>
        {
            W1.Boot = W1.Boot! with { DefaultEntry = Working };
            return null;
        };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, $"the default entry {Working}"), (error.Reason, error.Found));
        Assert.DoesNotContain("w1 reboots", Work.Log);
    }

    [Fact]
    public async Task The_installer_does_not_run_while_the_broken_image_is_the_default_entry()
    {
        await BootFromMenuAsync();
        var withoutRepair = new RunPhases([.. UpPhases.Phases.Where(phase => phase.Id != PhaseIds.BootEntries)]);
        using var journal = FileJournal.Start(World.Folder, World.Time);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => new Runner(World.Context(journal), withoutRepair).RunAsync(Cancel));

        Assert.Equal($"the installer would keep the default entry {Broken}, and overwrite the running system", error.Found);
        Assert.Single(W1.UpgradedTo);
    }

    private async Task BootFromMenuAsync()
    {
        W1.Boot = W1.Boot! with { Entry = Working, DefaultEntry = Working };
        W1.FallsBack = true;
        Want(node => node, "w1");
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        W1.Boot = W1.Boot with { DefaultEntry = Broken };
        Work.Log.Clear();
    }
}
