using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Faults;

public sealed class SmallDisksTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Discover_lists_disks_only_and_plan_refuses_small_ones_until_a_patch_lowers_minSize()
    {
        await using var lab = await Lab.StartAsync(1, 1, [FaultText.Parse("misconfig:small-data-disks@w1")], Cancel);
        static string Patch(string name) =>
            $"{{apiVersion: v1alpha1, kind: UserVolumeConfig, name: {name}, provisioning: {{minSize: 5GB}}}}";

        var found = await lab.SlipwayAsync("discover", $"{lab.Host.Nodes[1].Address}", "-o", "json");
        var refused = await lab.PlanAsync();
        await lab.ChangeSpecAsync(text => $"{text}patches: {{worker: [{Patch("ledger")}, {Patch("accounts")}]}}\n", Cancel);
        var patched = await lab.PlanAsync();

        Assert.Contains("/dev/nvme1n1", found.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("/dev/loop", found.Out, StringComparison.Ordinal);
        Assert.True(refused.ExitCode == 7, refused.Out + refused.Error);
        Assert.True(patched.ExitCode == 2, patched.Out + patched.Error);
    }
}
