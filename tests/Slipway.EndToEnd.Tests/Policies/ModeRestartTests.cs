using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests.Policies;

/// <summary>Without rollOutCiliumPods, the chart changes the audit mode only in its ConfigMap.</summary>
public sealed class ModeRestartTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Policies_are_enforced_although_the_chart_restarts_no_agent()
    {
        const string Chart = "chart: {standIn: true}";
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "\npolicies: {gossip: 8000-8030}\n", Cancel);
        await lab.ChangeSpecAsync(
            spec =>
            {
                Assert.Contains(Chart, spec, StringComparison.Ordinal);
                return spec.Replace(Chart, Chart + "\n  values: {rollOutCiliumPods: false}", StringComparison.Ordinal);
            },
            Cancel
        );
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);

        var enforced = await lab.SlipwayAsync("policy", "enforce", "--yes");

        Assert.True(enforced.ExitCode == 0, enforced.Out + enforced.Error);
        // This command asks the agent of every node for its mode.
        var again = await lab.SlipwayAsync("policy", "enforce", "--dry-run");
        Assert.Contains("No changes", again.Out + again.Error, StringComparison.Ordinal);
        Assert.Contains("The cluster matches the spec", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }
}
