using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>The daemon beside a cluster that changes. These tests mostly wait, so they must not queue behind the shared cluster.</summary>
public sealed class ServeTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "procps")]
    public async Task Changes_behind_its_back_show_in_the_metrics_without_polling_and_it_needs_no_helm()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        File.Copy(Path.Combine(lab.Folder, "cluster.yaml"), Path.Combine(lab.Folder, "watched.yaml"));
        var listen = DaemonAddress.Next();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{listen}") };
        var start = new SlipwayProcess.Start
        {
            Folder = lab.Folder,
            Variables = new Dictionary<string, string> { ["SLIPWAY_HELM"] = "/nowhere" },
        };
        using var daemon = SlipwayProcess.Launch(start, "serve", "-f", "watched.yaml", "--interval", "1h", "--listen", listen);
        var log = daemon.StandardOutput.ReadToEndAsync(Cancel);
        try
        {
            await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 0", StringComparison.Ordinal));

            // The first check has opened the watches, and their start causes a second one.
            await http.UntilAsync("metrics", text => Checks(text) >= 2);

            await new UpgradeLab(lab).KubectlAsync("-n", "kube-system", "patch", "cm/cilium-config", "-p", "data: {enable-policy: never}");
            await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"edited\"} 1", StringComparison.Ordinal));

            // A colleague with another spec changes a worker's config and a value of the chart.
            const string Chart = "  chart: {standIn: true}";
            await File.WriteAllTextAsync(Path.Combine(lab.Folder, "label.yaml"), "machine: {nodeLabels: {rack: r7}}\n", Cancel);
            await lab.ChangeSpecAsync(
                spec =>
                    spec.Replace(Chart, Chart + "\n  values: {debug: {enabled: true}}", StringComparison.Ordinal)
                    + "patches: {worker: [label.yaml]}\n",
                Cancel
            );
            var up = await lab.UpAsync();
            Assert.True(up.ExitCode == 0, up.Error);

            await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 2", StringComparison.Ordinal));

            // The daemon gets that spec too, and then another version of its patch.
            File.Copy(Path.Combine(lab.Folder, "cluster.yaml"), Path.Combine(lab.Folder, "new.yaml"));
            File.Move(Path.Combine(lab.Folder, "new.yaml"), Path.Combine(lab.Folder, "watched.yaml"), overwrite: true);
            await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 0", StringComparison.Ordinal));
            await File.WriteAllTextAsync(Path.Combine(lab.Folder, "label.yaml"), "machine: {nodeLabels: {rack: r8}}\n", Cancel);
            await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 1", StringComparison.Ordinal));

            // This changes nothing but the node's config.
            Assert.Equal(0, (await lab.UpAsync()).ExitCode);
            await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 0", StringComparison.Ordinal));

            var checks = Checks(await http.GetStringAsync("metrics", Cancel));
            daemon.Signal(PosixSignal.SIGHUP);
            await http.UntilAsync("metrics", text => Checks(text) > checks);

            await lab.WipeAsync(1, Cancel);
            await http.UntilAsync("metrics", text => text.Contains("slipway_node_ready{node=\"w1\"} 0", StringComparison.Ordinal));
        }
        finally
        {
            // SIGTERM lets it write the rest of its log.
            daemon.Signal(PosixSignal.SIGTERM);
        }

        Assert.Contains("cilium-config: data.enable-policy", await log, StringComparison.Ordinal);
        Assert.Contains("nodeLabels", await log, StringComparison.Ordinal);
        Assert.Contains("debug", await log, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "procps")]
    public async Task Under_repair_it_keeps_out_while_paused_then_restores_a_policy_and_leaves_a_rollback_alone()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "daemon: {policy: repair}\n", Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await RunAsync("pause", "--reason", "a [test]");
        Assert.Contains("paused: a [test] (", await RunAsync("status"), StringComparison.Ordinal);
        await new UpgradeLab(lab).KubectlAsync("delete", "ciliumclusterwidenetworkpolicies", "--all");
        var listen = DaemonAddress.Next();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{listen}") };
        using var daemon = SlipwayProcess.Launch(new() { Folder = lab.Folder }, "serve", "--listen", listen);
        var log = daemon.StandardOutput.ReadToEndAsync(Cancel);
        _ = daemon.StandardError.ReadToEndAsync(Cancel);
        try
        {
            await MetricAsync("slipway_repairs_paused 1");
            await MetricAsync("slipway_repairs_held{reason=\"operator\"} [1-9]");
            Assert.Contains("the pause: a [test] (", await RunAsync("resume"), StringComparison.Ordinal);
            await MetricAsync("slipway_repair_runs_total{result=\"succeeded\"} [1-9]");
            await MetricAsync("slipway_drift{kind=\"pending\"} 0");

            await RunAsync("rollback", "--yes");
            await MetricAsync("slipway_repairs_held{reason=\"operator\"} [1-9]");
            Assert.Contains("an operator ran 'slipway rollback'", await RunAsync("status", "-o", "json"), StringComparison.Ordinal);
            Assert.Contains("the hold: an operator ran", await RunAsync("resume", "--all", "-o", "json"), StringComparison.Ordinal);
            await MetricAsync("slipway_repair_runs_total{result=\"succeeded\"} [2-9]");
        }
        finally
        {
            daemon.Signal(PosixSignal.SIGTERM);
            await daemon.WaitForExitAsync(CancellationToken.None).WaitAsync(SlipwayProcess.Patience, CancellationToken.None);
        }

        Assert.Contains("repairing: CiliumClusterwideNetworkPolicy/", await log, StringComparison.Ordinal);

        Task MetricAsync(string line) => http.UntilAsync("metrics", text => Regex.IsMatch(text, $"\n{line}"));

        async Task<string> RunAsync(params string[] words)
        {
            var run = await lab.SlipwayAsync(words);
            // The daemon shares the state folder, and locks it while it looks whether a repair is still due.
            for (var tries = 0; tries < 100 && run.Error.Contains("another run holds", StringComparison.Ordinal); tries++)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(500), Cancel);
                run = await lab.SlipwayAsync(words);
            }

            Assert.True(run.ExitCode == 0, run.Error);
            return run.Out;
        }
    }

    private static int Checks(string metrics) =>
        metrics
            .Split('\n')
            .Where(line => line.StartsWith("slipway_checks_total ", StringComparison.Ordinal))
            .Sum(line => int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
}
