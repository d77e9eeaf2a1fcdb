using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.NodeLifecycle;

public sealed partial class DeadControlPlaneTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_hints_lead_from_a_dead_control_plane_over_two_to_three_and_workers_change_meanwhile()
    {
        await using var lab = await SpareMachine.StartAsync(controlPlanes: 3, workers: 1, Cancel);
        var spare = lab.Host.Nodes[^1];
        lab.Host.Machines[2].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        await lab.ChangeSpecAsync(spec => spec.Replace("v1.13.9", "v1.13.10", StringComparison.Ordinal), Cancel);
        var before = lab.Host.Ledger.Count;

        var remove = Advised(await RunAsync(lab, 5, "up --yes"), "node remove");
        Assert.Equal(["w1"], Upgraded());
        Assert.Equal(remove, Advised(await RunAsync(lab, 5, "status"), "node remove"));
        Assert.Equal(remove, Advised(await RunAsync(lab, 5, "node replace cp3 --yes"), "node remove"));
        Assert.Equal(remove, Advised(await RunAsync(lab, 7, "node remove cp2 cp3 --yes"), "node remove"));
        Assert.Equal(remove, Advised((await lab.DoctorAsync()).Out, "node remove"));

        await RunAsync(lab, 0, $"{remove} --yes");
        var withTwo = await RunAsync(lab, 7, "up --yes");
        var add = Advised(withTwo, "node add");
        Assert.Equal(add, Advised(await RunAsync(lab, 7, "reboot cp2 --yes"), "node add"));
        Assert.Equal(["w1"], Upgraded());

        await RunAsync(lab, 0, $"{add.Replace("ADDRESS", $"{spare.Address}", StringComparison.Ordinal)} --name cp4");
        await RunAsync(lab, 0, $"{Advised(withTwo, "up --node").Replace("NAME", "cp4", StringComparison.Ordinal)} --yes");
        await RunAsync(lab, 0, "up --yes");
        Assert.Equal(["cp1", "cp2", "w1"], Upgraded().Except([spare.Name]).Order(StringComparer.Ordinal));

        IEnumerable<string> Upgraded() =>
            lab.Host.Ledger.Skip(before).Where(entry => entry.Kind == LedgerKind.Upgraded).Select(entry => entry.Node);
    }

    private static async Task<string> RunAsync(Lab lab, int exitCode, string command)
    {
        var run = await lab.SlipwayAsync(command.Split(' '));
        Assert.True(run.ExitCode == exitCode, $"{command}: {run.ExitCode}\n{run.Out}\n{run.Error}");
        return run.Out + run.Error;
    }

    private static string Advised(string output, string start) =>
        Command()
            .Matches(output)
            .Select(match => match.Groups[1].Value)
            .Last(command => command.StartsWith(start, StringComparison.Ordinal));

    [GeneratedRegex("'slipway ([^']+)'")]
    private static partial Regex Command();
}
