using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>Upgrades of whole clusters across Talos' lines, by the program against rehearsed machines.</summary>
public sealed class UpgradeTests
{
    /// <summary><see cref="UpgradePathTests"/> takes the single steps from 1.12 on, with three control planes.</summary>
    [Theory]
    [InlineData("v1.10.9", "v1.11.6", 1)]
    [InlineData("v1.11.6", "v1.12.11", 3)]
    [InlineData("v1.12.11", "v1.14.0", 1)]
    public async Task A_cluster_goes_from_one_line_to_another_and_a_second_run_does_nothing(string from, string to, int controlPlanes)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(controlPlanes, 1, All(from, controlPlanes), [], cancellationToken);
        await lab.ChangeSpecAsync(spec => spec.Replace("v1.13.9", from, StringComparison.Ordinal), cancellationToken);
        var first = await lab.UpAsync();
        Assert.True(first.ExitCode == 0, first.Error);
        await lab.ChangeSpecAsync(spec => spec.Replace(from, to, StringComparison.Ordinal), cancellationToken);

        var plan = await lab.PlanAsync();
        var upgrade = await lab.UpAsync();
        var again = await lab.PlanAsync();

        Assert.Equal(2, plan.ExitCode);
        Assert.Contains("upgrade to ", plan.Out, StringComparison.Ordinal);
        Assert.Contains($"~ image talos = {from} -> {to}", plan.Out, StringComparison.Ordinal);
        Assert.True(upgrade.ExitCode == 0, upgrade.Error);
        Assert.Equal(controlPlanes + 1, lab.Count(LedgerKind.Upgraded));
        Assert.True(again.ExitCode == 0, again.Out);
    }

    private static Dictionary<string, ReleaseVersion> All(string talos, int controlPlanes) =>
        new[] { "w1", "cp1", "cp2", "cp3" }.Take(controlPlanes + 1).ToDictionary(name => name, _ => ReleaseVersion.Parse(talos));
}
