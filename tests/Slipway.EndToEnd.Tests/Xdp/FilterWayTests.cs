using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Filter;
using Slipway.EndToEnd.Tests.Daemon;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Nodes;

namespace Slipway.EndToEnd.Tests.Xdp;

/// <summary>The extension's way to nodes that are installed already: by an upgrade, seen by the plan and judged by the run.</summary>
public sealed class FilterWayTests
{
    private const string With = "registry.example/installer-xdp:v1.13.9";

    [Fact]
    public async Task An_upgrade_brings_the_filter_a_config_change_steers_it_and_no_upgrade_drops_it_unasked()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var installerFilter = new ReleaseVersion(0, 6, 0);
        await using var lab = await Lab.StartAsync(
            options => options with { ControlPlanes = 1, Workers = 1, InstallerFilter = _ => installerFilter },
            cancellationToken
        );
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await lab.ChangeSpecAsync(
            spec =>
                spec.Replace(
                    "nodes:\n",
                    $"profiles: {{agave: {{installer: \"{With}\"}}}}\nxdp: {{mode: observe, version: 0.6.0, stake: {{rpc: "
                        + $"\"http://127.0.0.1:8899\"}}}}\nnodes:\n",
                    StringComparison.Ordinal
                ),
            cancellationToken
        );

        var plan = await lab.PlanAsync();
        Assert.Equal(2, plan.ExitCode);
        Assert.Contains($"upgrade to {With}", plan.Out, StringComparison.Ordinal);
        Assert.Contains("+ image extensions.slipway-xdp = slipway-xdp", plan.Out, StringComparison.Ordinal);
        var upgrade = await lab.UpAsync();
        Assert.True(upgrade.ExitCode == 0, upgrade.Error);
        Assert.Contains("met: XDP filter active on w1 (mode: observe)", upgrade.Error + upgrade.Out, StringComparison.Ordinal);
        Assert.Equal(1, lab.Count(LedgerKind.Upgraded));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);

        await lab.ChangeSpecAsync(spec => spec.Replace("mode: observe", "mode: enforce", StringComparison.Ordinal), cancellationToken);
        var enforce = await lab.UpAsync();
        Assert.True(enforce.ExitCode == 0, enforce.Error);
        Assert.DoesNotContain("met: XDP filter active", enforce.Error + enforce.Out, StringComparison.Ordinal);
        Assert.Equal(1, lab.Count(LedgerKind.Upgraded));

        var unwrapped = (await lab.SlipwayAsync("xdp", "status")).Out.ReplaceLineEndings(" ");
        Assert.Matches("observing: an extension before .* the stake source has not responded yet", unwrapped);

        // Without a stake source, the old agent observes and calls that a problem. No command fails for it.
        await lab.ChangeSpecAsync(spec => Regex.Replace(spec, ", stake: {.*?}", ""), cancellationToken);
        var fallback = await lab.UpAsync();
        Assert.True(fallback.ExitCode == 0, fallback.Error);
        Assert.Matches(@"on w1 drops no flood yet: remove\s+xdp.version", fallback.Out);
        Assert.Equal(0, (await lab.SlipwayAsync("xdp", "status")).ExitCode);
        Assert.Equal(3, (await lab.SlipwayAsync("xdp", "mode", "guard", "--yes")).ExitCode);
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);

        installerFilter = ReleaseVersion.Parse(FilterExtension.Version);
        await lab.ChangeSpecAsync(spec => spec.Replace("0.6.0", FilterExtension.Version, StringComparison.Ordinal), cancellationToken);
        var renewal = await lab.UpAsync();
        Assert.True(renewal.ExitCode == 0, renewal.Error);
        Assert.Contains("met: XDP filter active on w1 (mode: enforce)", renewal.Error + renewal.Out, StringComparison.Ordinal);
        Assert.Contains("after the upgrade, the filter on w1 also drops", renewal.Error + renewal.Out, StringComparison.Ordinal);
        Assert.Matches(@"enforce on w1\s+protecting, without priority", (await lab.SlipwayAsync("status")).Out);

        await lab.ChangeSpecAsync(
            spec =>
                spec.Replace(With, "registry.example/installer:v1.13.9", StringComparison.Ordinal)
                    .Replace("mode: enforce", "mode: off", StringComparison.Ordinal),
            cancellationToken
        );
        var drop = await lab.UpAsync();
        Assert.Equal(7, drop.ExitCode);
        Assert.Contains("would remove the extension slipway-xdp", drop.Error, StringComparison.Ordinal);
        Assert.Equal(2, lab.Count(LedgerKind.Upgraded));
    }

    [Fact]
    public async Task Every_way_to_and_from_off_reaches_an_old_agent_without_a_reboot()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        var node = lab.Host.Machines[1];
        node.HasOldFilterAgent = true;
        await lab.ChangeSpecAsync(
            spec => spec + $"profiles: {{agave: {{installer: '{With}'}}}}\nxdp: {{mode: enforce, stake: {{rpc: 'https://rpc.example'}}}}\n",
            cancellationToken
        );
        await ArriveAsync("Enforce", "up");
        var (boot, enforcing) = (node.BootId, new Sensitive(node.Active!.Text));

        var report = JsonNode.Parse(await ArriveAsync("Off", "xdp", "mode", "off", "-o", "json"))!;
        Assert.Equal(("RunReport", "w1"), ($"{report["kind"]}", $"{report["done"]![0]!["target"]}"));
        Assert.Contains("link may be down", $"{report["done"]![0]!["consequences"]}", StringComparison.Ordinal);
        Assert.All(report["nodes"]!.AsArray(), row => Assert.NotNull(row!["talos"]));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
        await ArriveAsync("Enforce", "rollback");
        await ArriveAsync("Off", "up");
        Assert.Contains("off: it was switched off", (await lab.DoctorAsync("-o", "json")).Out, StringComparison.Ordinal);

        // Earlier releases removed the document for mode off, and the agent went on with its last one.
        await ApplyAsync(enforcing, FilterSettings.Remove(enforcing));
        Assert.Contains("drops packets although", (await lab.SlipwayAsync("xdp", "status")).Out, StringComparison.Ordinal);
        Assert.Matches("enforce on w1, but off in the spec", (await lab.SlipwayAsync("status")).Out);
        Assert.Contains("mode is enforce, not off", (await lab.DoctorAsync("-o", "json")).Out, StringComparison.Ordinal);
        Assert.Equal(2, (await lab.PlanAsync()).ExitCode);
        await ArriveAsync("Off", "xdp", "mode", "off");
        await ArriveAsync("Off", "rollback");

        // A run ended after it had sent a new document, and before it restarted the agent.
        await ApplyAsync(FilterSettings.Remove(enforcing), enforcing);
        Assert.Equal("Off", node.FilterAgent!.Mode);
        await ArriveAsync("Enforce", "xdp", "mode", "enforce");
        await ArriveAsync("Off", "xdp", "mode", "off");
        await ArriveAsync("Guard", "xdp", "mode", "guard");

        // The other emergency switch also stops an agent that drops without a document.
        await ApplyAsync(FilterSettings.Remove(enforcing));
        await ArriveAsync("Off", "xdp", "mode", "observe");
        Assert.Equal(boot, node.BootId);

        async Task<string> ArriveAsync(string mode, params string[] command)
        {
            var run = await lab.SlipwayAsync([.. command, "--yes"]);
            Assert.True(run.ExitCode == 0, run.Out + run.Error);
            Assert.Equal((mode, null, null), (node.FilterAgent!.Mode, node.FilterAgent.Finding, node.FilterAgent.EndedAt));
            return run.Out;
        }

        async Task ApplyAsync(params Sensitive[] configs)
        {
            foreach (var config in configs)
            {
                node.Apply(config.Reveal(), ApplyMode.NoReboot, dryRun: false, trial: null, admin: true);
                await lab.PassAsync(TimeSpan.FromSeconds(10), cancellationToken);
            }
        }
    }

    [Fact]
    public async Task A_stopped_agent_is_started_and_a_new_mode_leaves_other_changes_pending_and_ends_the_daemons_hold()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        var node = lab.Host.Machines[1];
        await lab.ChangeSpecAsync(
            spec => spec + $"profiles: {{agave: {{installer: '{With}'}}}}\nxdp: {{mode: observe, stake: {{rpc: 'https://rpc.example'}}}}\n",
            cancellationToken
        );
        await SucceedAsync("up");

        node.StopService(FilterExtension.Service);
        Assert.Matches(@"filter +stopped on w1\n", (await lab.SlipwayAsync("status")).Out);
        Assert.Contains("the agent is stopped", (await lab.SlipwayAsync("xdp", "status")).Out, StringComparison.Ordinal);
        node.FailService(FilterExtension.Service, "Failed to create runner: no space left on device");
        Assert.Matches(@"no\s+space\s+left", (await lab.SlipwayAsync("xdp", "status")).Out);
        Assert.Contains("start the filter's agent, which was stopped", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
        await SucceedAsync("up");
        Assert.Null(node.FilterAgent!.EndedAt);

        await lab.ChangeSpecAsync(spec => spec + "daemon: {policy: repair}\n", cancellationToken);
        var daemon = new SteppedDaemon(lab);
        await daemon.SettleAsync();
        await SucceedAsync("xdp", "mode", "off");
        node.StopService(FilterExtension.Service);
        await SucceedAsync("xdp", "mode", "guard");
        Assert.Equal(("Guard", null), (node.FilterAgent!.Mode, node.FilterAgent.EndedAt));
        node.StopService(FilterExtension.Service);
        await daemon.SettleAsync();
        Assert.Null(node.FilterAgent!.EndedAt);

        await lab.ChangeSpecAsync(spec => spec.Replace("mtu: 9000", "mtu: 8000", StringComparison.Ordinal), cancellationToken);
        var pending = (await lab.PlanAsync()).Out;
        var before = node.Active!.Text;
        await SucceedAsync("xdp", "mode", "enforce");
        Assert.Equal("Enforce", node.FilterAgent!.Mode);
        Assert.Equal(FilterSettings.Document, Assert.Single(ConfigDiff.Between(before, node.Active!.Text)).Document);
        Assert.Equal(pending, (await lab.PlanAsync()).Out);

        await lab.ChangeSpecAsync(spec => spec + "policies: {gossip: 9000-9030}\n", cancellationToken);
        var moving = await lab.SlipwayAsync("xdp", "mode", "guard", "--dry-run");
        Assert.Contains("the filter on w1 moves", moving.Out, StringComparison.Ordinal);
        Assert.Contains("a daemon that", moving.Error, StringComparison.Ordinal);

        // The way out works beside a staged config, and does not bring it into force.
        before = node.Active!.Text;
        var staged = before.Replace("\nmachine:\n", "\nmachine:\n    env: {STAGED: x}\n", StringComparison.Ordinal);
        Assert.NotEqual(before, staged);
        node.Apply(staged, ApplyMode.Staged, dryRun: false, trial: null, admin: true);
        Assert.Equal(7, (await lab.SlipwayAsync("xdp", "mode", "guard", "--yes")).ExitCode);
        await SucceedAsync("xdp", "mode", "observe");
        Assert.Equal(FilterSettings.Document, Assert.Single(ConfigDiff.Between(before, node.Active!.Text)).Document);

        async Task SucceedAsync(params string[] command)
        {
            var run = await lab.SlipwayAsync([.. command, "--yes"]);
            Assert.True(run.ExitCode == 0, run.Out + run.Error);
        }
    }

    [Fact]
    public async Task A_hung_agent_is_not_observed_as_protecting()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        await lab.ChangeSpecAsync(
            spec => spec + $"profiles: {{agave: {{installer: '{With}'}}}}\nxdp: {{mode: guard}}\n",
            cancellationToken
        );
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        await using var session = await new SteppedDaemon(lab).OpenAsync();
        var worker = session.Fleet.Node(session.Spec.Nodes[^1]);
        Assert.Equal(FilterState.Protecting, await ObserveAsync());

        var machine = lab.Host.Machines[1];
        machine.FilterAgent!.EndedAt = machine.Simulation.Clock.GetUtcNow() - TimeSpan.FromMinutes(2);

        Assert.Equal(FilterState.Unknown, await ObserveAsync());
        Assert.Matches("filter +unknown on w1", (await lab.SlipwayAsync("status")).Out);

        async Task<FilterState> ObserveAsync() =>
            FilterProtection.Decide(await worker.ObserveAsync(Core.Ports.ObservationDepth.Full, cancellationToken)).State;
    }

    [Fact]
    public async Task A_run_whose_nodes_lack_the_filter_ends_as_a_failure_that_says_so()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:no-extension@w1");

        run.AssertFailed(1, "w1", "verify", "XDP filter active on w1", "no extension slipway-xdp");
    }
}
