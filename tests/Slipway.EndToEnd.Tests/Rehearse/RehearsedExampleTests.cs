using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>The whole specs in docs/examples come up on simulated machines.</summary>
public sealed class RehearsedExampleTests
{
    private const string OfRunScript = "jupiter.yaml";

    private static readonly string s_folder = Path.Combine(AppContext.BaseDirectory, "examples");

    public static TheoryData<string> Others =>
        [.. Directory.GetFiles(s_folder).Select(file => Path.GetFileName(file)).Except([OfRunScript])];

    [Theory]
    [MemberData(nameof(Others))]
    public async Task An_example_passes_its_rehearsal(string example) =>
        Assert.Contains("A second run would change nothing.", (await RehearseAsync(example)).Out, StringComparison.Ordinal);

    [Fact]
    public async Task The_example_of_the_run_script_ends_with_the_eight_criteria_and_ticks_no_performance()
    {
        var run = await RehearseAsync(OfRunScript, "--verify");

        var last = run.Out.TrimEnd().Split('\n').Where(line => !line.StartsWith('#')).TakeLast(8).ToList();
        Assert.Equal("✓✓✓✓✓?✓✓", string.Concat(last.Select(line => line[0])));
        Assert.Matches("performance targets are met +not measured", last[5]);
        Assert.Contains("The holder on worker1", run.Out, StringComparison.Ordinal);
        Assert.Contains("The NICs of worker1, worker2: mlx5_core at MTU 9000\n", run.Out, StringComparison.Ordinal);
        Assert.Contains("jupiter-api: 1 of 1 ready", run.Out, StringComparison.Ordinal);
        Assert.Contains("The XDP filter on worker1, worker2: protecting with priority for stake", run.Out, StringComparison.Ordinal);
        Assert.InRange((run.Error + run.Out).Split('\n').Length, 8, 45);
    }

    private static async Task<SlipwayProcess> RehearseAsync(string example, params string[] more)
    {
        var run = await SlipwayProcess.InMemoryAsync(
            s_folder,
            ["rehearse", "-f", example, "--progress", "brief", "--secrets", SharedSecrets.File, .. more]
        );
        Assert.True(run.ExitCode == 0, run.Error + run.Out);
        return run;
    }
}
