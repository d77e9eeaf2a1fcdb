using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Upgrades;

public sealed class RolloutOptionsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("v1.12.10", "v1.12.11")]
    [InlineData("v1.13.8", "v1.13.9")]
    public async Task The_spec_chooses_a_power_cycle_for_upgrades_and_the_flag_overrides_it(string before, string after)
    {
        await using var lab = await Lab.StartAsync(
            options => options with { ControlPlanes = 1, Workers = 1, Talos = ReleaseVersion.Parse(before) },
            Cancel
        );
        Succeeds(await lab.UpAsync());
        Assert.Empty(ListPowerCycles(lab));

        await lab.ChangeSpecAsync(
            spec => Regex.Replace(spec.Replace(before, after), "( +)role: worker", "$0\n$1talos: {rebootMode: powercycle}"),
            Cancel
        );
        Succeeds(await lab.UpAsync());
        Assert.Equal(["w1"], ListPowerCycles(lab));

        Succeeds(await lab.SlipwayAsync("reboot", "w1", "--yes", "--reboot-mode", "default"));
        Succeeds(await lab.SlipwayAsync("reboot", "cp1", "--yes", "--mode", "powercycle"));
        Assert.Equal(["w1", "cp1"], ListPowerCycles(lab));
    }

    [Fact]
    public async Task A_node_goes_down_only_after_the_check_command_has_passed()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 4, Cancel);
        var check = Path.Combine(lab.Folder, "check");
        await File.WriteAllTextAsync(
            check,
            $"""
            #!/bin/sh
            grep -q client-key-data "$KUBECONFIG" && grep -q endpoints "$TALOSCONFIG" || exit 9
            echo "$1 $2" >> {check}.log
            test "$1" != w2 || ! echo 'replicas are missing' >&2
            """,
            Cancel
        );
        File.SetUnixFileMode(check, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Succeeds(await lab.UpWithAsync("--check-command", check));
        Assert.False(File.Exists($"{check}.log"));
        var entries = lab.Host.Ledger.Count;

        var run = await lab.SlipwayAsync("reboot", "w1", "w2", "w3", "--yes", "--check-command", "check", "--check-timeout", "5s");

        Assert.True(run.ExitCode == ExitCodes.TimedOut, run.Error);
        Assert.Contains("the check command exited with code 1: replicas are missing", run.Error, StringComparison.Ordinal);
        Assert.Equal(["w1"], lab.Host.Ledger.Skip(entries).Where(entry => entry.Kind == LedgerKind.Rebooted).Select(entry => entry.Node));
        var calls = await File.ReadAllLinesAsync($"{check}.log", Cancel);
        Assert.Equal([$"w1 {lab.Host.Nodes[1].Address}", $"w2 {lab.Host.Nodes[2].Address}"], calls.Distinct());
        Assert.True(calls.Length > 2, "a failed check is repeated");
        Assert.Empty(Directory.GetFiles(lab.Folder, "check-access-*", SearchOption.AllDirectories));
        Succeeds(await lab.PlanAsync());
    }

    private static List<string> ListPowerCycles(Lab lab) =>
        [.. lab.Host.Ledger.Where(entry => entry.Detail.Contains("power cycle", StringComparison.Ordinal)).Select(entry => entry.Node)];

    private static void Succeeds(SlipwayProcess run) => Assert.True(run.ExitCode == 0, run.Out + run.Error);
}
