using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

public sealed class HangingImageTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task After_a_choice_in_the_boot_menu_up_makes_the_running_system_the_default()
    {
        await using var lab = await Lab.StartAsync(1, 1, [FaultText.Parse("misconfig:new-image-hangs@w1")], Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        const string Upgraded = "role: worker\n  talos: {version: v1.13.10}";
        await lab.ChangeSpecAsync(spec => spec.Replace("role: worker", Upgraded, StringComparison.Ordinal), Cancel);
        Assert.Equal(1, (await lab.UpAsync()).ExitCode);
        await lab.ChangeSpecAsync(spec => spec.Replace(Upgraded, "role: worker", StringComparison.Ordinal), Cancel);

        var status = await lab.SlipwayAsync("status");
        var reboot = await lab.SlipwayAsync("reboot", "w1", "--dry-run");
        var up = await lab.UpAsync();

        Assert.Contains("make the running system the default boot entry", status.Out, StringComparison.Ordinal);
        Assert.Contains("boots Talos-v1.13.10.efi", reboot.Out, StringComparison.Ordinal);
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.Equal(1, lab.Count(LedgerKind.Rollback));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }
}
