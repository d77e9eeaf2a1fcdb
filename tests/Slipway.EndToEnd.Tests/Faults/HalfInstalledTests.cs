using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Faults;

/// <summary>An installer fails after it has partitioned the disk, and Talos takes that disk for installed from then on.</summary>
public sealed class HalfInstalledTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_machine_whose_ISO_halts_is_told_the_entry_that_erases_its_disk()
    {
        var run = await RehearsedRun.SmallAsync(
            "--fault",
            "misconfig:installer-stops-halfway@cp1",
            "--fault",
            "misconfig:boots-from-iso@cp1"
        );

        Assert.Matches("an ISO halts.*choose 'Reset'", run.Process.Error);
    }

    [Theory]
    [InlineData("v1.13.9", "installer-stops-halfway", 1)]
    [InlineData("v1.13.9", "installer-stops-before-state", 0)]
    [InlineData("v1.14.0", "installer-stops-halfway boots-from-iso", 0)]
    public async Task The_state_is_named_gets_no_etcd_and_ends_when_the_disk_is_erased(string talos, string faults, int workers)
    {
        await using var lab = await Lab.StartAsync(
            options =>
                options with
                {
                    ControlPlanes = 1,
                    Workers = workers,
                    Talos = ReleaseVersion.Parse(talos),
                    Faults = [.. faults.Split(' ').Select(fault => FaultText.Parse($"misconfig:{fault}@cp1"))],
                },
            Cancel
        );
        var key = lab.Host.Nodes[0].MaintenanceFingerprint!;

        var first = await lab.UpAsync();
        await AwaitBootAsync();
        var views = new[] { await lab.PlanAsync(), await lab.SlipwayAsync("status"), await lab.DoctorAsync() };
        var second = await lab.UpAsync();

        Assert.Equal(0, lab.Count(LedgerKind.BootstrapRequested));
        Assert.All(views, view => Assert.Contains("runs from memory", view.Out, StringComparison.Ordinal));
        Assert.All([first, second], up => Assert.Contains("erase its system disk", up.Error, StringComparison.Ordinal));

        // The call of 'talosctl reset' and the ISO's entry 'Reset' end in the same task of Talos.
        lab.Host.Machines[0].Reset(graceful: false, reboot: true, labels: []);
        await AwaitBootAsync();
        var last = await lab.UpAsync();
        Assert.True(last.ExitCode == 0, last.Error);

        async Task AwaitBootAsync()
        {
            await lab.PassAsync(TimeSpan.FromMinutes(4), Cancel);
            var shown = lab.Host.Nodes[0].MaintenanceFingerprint ?? key;
            await lab.ChangeSpecAsync(spec => spec.Replace(key, shown, StringComparison.Ordinal), Cancel);
            key = shown;
        }
    }
}
