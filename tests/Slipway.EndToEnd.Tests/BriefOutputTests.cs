using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests;

/// <summary>A terminal shows the result and whatever needs attention. A pipe and -v get every detail.</summary>
public sealed class BriefOutputTests
{
    private const string NodeTable = "NODE ";

    private const string SpecWarning = "all addresses would be treated as operators";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task With_five_healthy_nodes_the_checks_fit_40_lines_and_a_live_change_ends_with_the_next_step()
    {
        await using var lab = await Lab.StartAsync(3, 2, Cancel);
        var built = await OnTerminalAsync(lab, "up", "--yes");
        Assert.True(built.ExitCode == 0, built.Error);
        Assert.Contains("\n  kubeconfig ", built.Out, StringComparison.Ordinal);

        foreach (var command in (string[])["doctor", "verify", "status"])
        {
            var run = await OnTerminalAsync(lab, command);
            Assert.Equal(0, run.ExitCode);
            Assert.InRange((run.Error + run.Out).Count('\n'), 2, 39);
        }

        foreach (var command in (string[])["doctor", "verify"])
        {
            Assert.InRange((await OnTerminalAsync(lab, command, "-v")).Out.Count('\n'), 60, int.MaxValue);
            Assert.InRange((await lab.SlipwayAsync(command)).Out.Count('\n'), 60, int.MaxValue);
        }

        await lab.ChangeSpecAsync(spec => spec + "patches: {worker: [{machine: {nodeLabels: {changed: once}}}]}\n", Cancel);
        var changed = await OnTerminalAsync(lab, "up", "--yes");
        Assert.Matches(@"\Arehearsal is up: 2 changes in .*\n  next +slipway verify ", changed.Out);

        var rebooted = await OnTerminalAsync(lab, "reboot", "cp2", "--yes");
        Assert.StartsWith(NodeTable, rebooted.Out, StringComparison.Ordinal);
        Assert.StartsWith(NodeTable, (await lab.UpAsync()).Out, StringComparison.Ordinal);

        await lab.ChangeSpecAsync(spec => spec + "policies: {hostFirewall: true}\n", Cancel);
        var plan = await OnTerminalAsync(lab, "plan");
        Assert.Contains("change Talos' firewall", plan.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("NetworkRuleConfig", plan.Out, StringComparison.Ordinal);
        Assert.Contains("NetworkRuleConfig", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_terminal_gets_the_format_as_a_second_line_of_the_version()
    {
        var folder = Path.GetTempPath();

        Assert.Matches(@"\Aslipway .*\nformat \d+\n\z", (await SlipwayProcess.OnTerminalAsync(200, folder, "version")).Out);
        Assert.Matches(@"\Aslipway .*\n\z", (await SlipwayProcess.InMemoryAsync(folder, "version")).Out);
    }

    [Fact]
    public async Task A_warning_about_the_spec_appears_only_where_the_spec_or_a_plan_is_reviewed()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec.Replace("127.0.0.0/8", "0.0.0.0/0", StringComparison.Ordinal), Cancel);
        string[] reviews = ["up --yes", "validate", "plan", "doctor", "reboot w1 --dry-run"];
        string[] others = ["status", "nodes", "verify --passive", "etcd status"];

        foreach (var command in reviews.Concat(others))
        {
            var run = await lab.SlipwayAsync(command.Split(' '));
            Assert.Equal((command, reviews.Contains(command)), (command, run.Error.Contains(SpecWarning, StringComparison.Ordinal)));
        }

        Assert.Single(await ReadDaemonLogAsync(lab), line => line.Contains(SpecWarning, StringComparison.Ordinal));
    }

    /// <summary>Runs the daemon until its first check has ended.</summary>
    private static async Task<List<string>> ReadDaemonLogAsync(Lab lab)
    {
        using var daemon = SlipwayProcess.Launch(new() { Folder = lab.Folder }, "serve", "--listen", DaemonAddress.Next());
        try
        {
            List<string> lines = [];
            while (lines is [] || !lines[^1].Contains("matches the spec", StringComparison.Ordinal))
            {
                var line = await daemon.StandardOutput.ReadLineAsync(Cancel).AsTask().WaitAsync(SlipwayProcess.Patience, Cancel);
                lines.Add(line ?? throw new InvalidOperationException("the daemon has exited"));
            }

            return lines;
        }
        finally
        {
            daemon.Kill();
        }
    }

    private static Task<SlipwayProcess> OnTerminalAsync(Lab lab, params string[] args) =>
        SlipwayProcess.OnTerminalAsync(80, lab.Folder, args);
}
