using System.Text.Json;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Faults;

public sealed class SmallDisksTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Discover_lists_disks_only_and_plan_refuses_small_ones_until_the_printed_patches_lower_minSize()
    {
        await using var lab = await Lab.StartAsync(1, 1, [FaultText.Parse("misconfig:small-data-disks@w1")], Cancel);

        var found = await lab.SlipwayAsync("discover", $"{lab.Host.Nodes[1].Address}", "-o", "json");
        var refused = await lab.SlipwayAsync("plan", "--detailed-exitcode", "-o", "json");
        using var plan = JsonDocument.Parse(refused.Out);
        var patches = plan
            .RootElement.GetProperty("warnings")
            .EnumerateArray()
            .SelectMany(warning => warning.GetString()!.Split("add this to the patches of w1: ").Skip(1));
        await lab.ChangeSpecAsync(text => $"{text}patches: {{worker: [{string.Join(", ", patches)}]}}\n", Cancel);
        var patched = await lab.PlanAsync();

        Assert.Contains("/dev/nvme1n1", found.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("/dev/loop", found.Out, StringComparison.Ordinal);
        Assert.True(refused.ExitCode == 7, refused.Out + refused.Error);
        Assert.True(patched.ExitCode == 2, patched.Out + patched.Error);
    }
}
