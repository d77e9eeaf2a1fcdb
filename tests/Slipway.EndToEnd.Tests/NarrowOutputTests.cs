using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests;

/// <summary>The commands that print tables fit a terminal of 80 columns, with the longest name that a node can have.</summary>
public sealed class NarrowOutputTests
{
    private const string Name = "validator-frankfurt-mainnet-primary-rack-12-slot-034-abcdefghij";

    private static readonly string[] s_commands =
    [
        "status",
        "nodes",
        "service",
        "etcd status",
        "validator status",
        "xdp status",
        "xdp top --count 1",
        "xdp peers",
        "xdp limits",
        "xdp report",
        "policy simulate",
        "flows",
        "rollback --list",
    ];

    [Fact]
    public async Task Tables_fit_80_columns_keep_names_whole_and_are_not_folded_in_a_pipe()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        await lab.ChangeSpecAsync(
            spec =>
                spec.Replace("name: w1", $"name: {Name}", StringComparison.Ordinal)
                + "xdp: {mode: guard, stake: {rpc: \"http://127.0.0.1:8899\"}}\n"
                + "profiles: {agave: {installer: \"registry.example/installer-slipway-xdp:v1.13.9\"}}\n",
            cancellationToken
        );

        var blank = await FitAsync($"discover {lab.Host.Nodes[1].Address}/32");
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        var printed = new Dictionary<string, string>();
        foreach (var command in s_commands)
        {
            printed[command] = await FitAsync(command);
        }

        Assert.Contains(lab.Host.Nodes[1].Mac, blank, StringComparison.Ordinal);
        Assert.All(
            [blank, printed["status"], printed["nodes"], printed["service"], printed["xdp status"], printed["xdp top --count 1"]],
            text => Assert.Contains(Name, text, StringComparison.Ordinal)
        );

        var piped = await lab.SlipwayAsync("nodes");
        var wide = await SlipwayProcess.OnTerminalAsync(400, lab.Folder, "nodes");
        Assert.All([piped.Out, wide.Out], text => Assert.Matches(@"\ncp1 .* leader.*\n", text));
        Assert.All([piped.Out, wide.Out], text => Assert.DoesNotContain("\n ", text, StringComparison.Ordinal));

        async Task<string> FitAsync(string command)
        {
            // Only this run uses the native program, if there is one.
            var inPipe = await lab.SlipwayAsync(command.Split(' '));
            Assert.True(inPipe.Out.Length > 0, $"{command}: {inPipe.Error}");

            var run = await SlipwayProcess.OnTerminalAsync(80, lab.Folder, command.Split(' '));
            Assert.True(run.Out.Length > 0, $"{command}: {run.Error}");
            Assert.True(run.Out.Split('\n').All(line => line.Length <= 80), $"{command}:\n{run.Out}");
            return run.Out;
        }
    }
}
