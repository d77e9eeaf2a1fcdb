using System.Text.Json;
using Slipway.Core.Journal;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Xdp;

/// <summary>
/// The filter's commands against rehearsed nodes, whose image carries the extension and whose agents write what real ones write.
/// </summary>
public sealed class XdpCommandsTests
{
    /// <summary>From 198.51.100.9 to a port of the node that nobody guards: an Ethernet, an IPv4 and a UDP header and four bytes.</summary>
    private const string Frame =
        "020000000001" + "020000000002" + "0800" + "4500002000004000401100003364c6097f000001" + "1f9027100000000c" + "00000000";

    [Fact]
    public async Task The_extension_goes_through_plan_and_install_and_the_filters_are_seen_and_put_into_another_mode()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        var spec = Path.Combine(lab.Folder, "cluster.yaml");
        await AddFilterAsync(lab);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.Matches(@"next [\s\S]*on w1 drops no flood yet: run\s+'slipway\s+xdp\s+mode\s+guard", up.Out);

        var status = await XdpAsync(lab, "status", "-o", "json");
        Assert.True(status.ExitCode == 0, status.Out + status.Error);
        var word = JsonElement.Parse(status.Out).GetProperty("nodes")[0];
        Assert.Equal(("w1", "observe"), (word.GetProperty("node").GetString(), word.GetProperty("status").GetProperty("mode").GetString()));
        Assert.False(word.GetProperty("status").GetProperty("config").GetProperty("missing").GetBoolean());

        var peers = await XdpAsync(lab, "peers", "--class", "operator");
        Assert.True(peers.ExitCode == 0, peers.Out + peers.Error);
        Assert.Contains("127.0.0.0/8", peers.Out, StringComparison.Ordinal);
        Assert.DoesNotContain($"{lab.Host.Nodes[0].Address}/32", peers.Out, StringComparison.Ordinal);

        var top = await XdpAsync(lab, "top", "--count", "2", "--every", "1");
        Assert.True(top.ExitCode == 0, top.Out + top.Error);
        // Each sample is marked as simulated.
        Assert.Equal(
            ["NODE", "w1", "#", "w1", "#"],
            top.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]).Where(word => word.Length > 0)
        );

        var explain = await XdpAsync(lab, "explain", Frame);
        Assert.True(explain.ExitCode == 0, explain.Out + explain.Error);
        Assert.Contains("w1: Pass", explain.Out, StringComparison.Ordinal);

        var undecided = await XdpAsync(lab, "report", "-o", "json");
        Assert.Equal(1, undecided.ExitCode);
        Assert.Equal("unknown", JsonElement.Parse(undecided.Out).GetProperty("nodes")[0].GetProperty("decision").GetString());

        var unasked = await XdpAsync(lab, "mode", "enforce");
        Assert.True(unasked.ExitCode == 7, unasked.Error);
        Assert.Contains("mode: observe", await File.ReadAllTextAsync(spec, cancellationToken), StringComparison.Ordinal);

        var guard = await XdpAsync(lab, "mode", "guard", "--yes", "--progress", "plain");
        Assert.Contains("ok w1: change the filter's settings", guard.Error, StringComparison.Ordinal);
        Assert.Matches(@"protecting, without priority[\s\S]*the guard is ready", (await XdpAsync(lab, "status")).Out);
        // The change of mode has restarted the observation, which must last as long as the report requires.
        await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        var report = await XdpAsync(lab, "report", "--min-observed", "1s");
        Assert.True(report.ExitCode == 0, report.Out + report.Error);
        Assert.Contains("w1: safe to arm", report.Out, StringComparison.Ordinal);
        Assert.Contains("mode observe sent to: w1", (await XdpAsync(lab, "mode", "observe", "--yes")).Out, StringComparison.Ordinal);

        var mode = await XdpAsync(lab, "mode", "enforce", "--yes", "--progress", "none");
        Assert.True(mode.ExitCode == 0, mode.Out + mode.Error);
        Assert.Contains("mode: enforce # for now", await File.ReadAllTextAsync(spec, cancellationToken), StringComparison.Ordinal);
        // A change of mode starts a new observation.
        var firstStart = report.Out.Split("since ")[1].Split('\n')[0];
        Assert.DoesNotContain(firstStart, (await XdpAsync(lab, "report")).Out, StringComparison.Ordinal);
        var after = await XdpAsync(lab, "status");
        Assert.Contains("enforce", after.Out, StringComparison.Ordinal);
        Assert.Matches(@"filter +enforce on w1\n", (await lab.SlipwayAsync("status")).Out);
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);

        // The way out of a filter that drops too much needs no writable disk. No draft fits beside a file with so long a name.
        var locked = Path.Combine(lab.Folder, $"{new string('a', 240)}.yaml");
        File.Copy(spec, locked);
        var unwritten = await lab.SlipwayAsync("xdp", "mode", "observe", "-f", locked, "--yes");
        Assert.True(unwritten.ExitCode == 0, unwritten.Out + unwritten.Error);
        Assert.Contains("mode observe sent to: w1", unwritten.Out, StringComparison.Ordinal);
        Assert.Contains("the spec still has the old mode", unwritten.Error, StringComparison.Ordinal);
        Assert.Contains("mode: enforce # for now", await File.ReadAllTextAsync(locked, cancellationToken), StringComparison.Ordinal);
        Assert.Equal(0, (await XdpAsync(lab, "mode", "enforce", "--yes")).ExitCode);

        // Nor a spec without mistakes. A rollback of the switch says that packets are dropped again.
        var good = await File.ReadAllTextAsync(spec, cancellationToken);
        foreach (var mistake in new[] { "patches: {all: [missing.yaml]}\n", "policies: {audit: [\n" })
        {
            await File.WriteAllTextAsync(spec, good + mistake, cancellationToken);
            var despite = await XdpAsync(lab, "mode", "observe", "--yes");
            Assert.True(despite.ExitCode == 0, despite.Out + despite.Error);
            Assert.Contains("mode observe sent to: w1", despite.Out, StringComparison.Ordinal);
            Assert.Contains("despite the errors above", despite.Error, StringComparison.Ordinal);
            await File.WriteAllTextAsync(spec, good, cancellationToken);
            var undone = await lab.SlipwayAsync("rollback", "-f", "cluster.yaml", "--yes");
            Assert.True(undone.ExitCode == 0, undone.Error);
            Assert.Contains("the filter on w1 begins to drop packets", undone.Error, StringComparison.Ordinal);
        }

        // It waits for no other run either.
        using (RunLock.Acquire(new StateFolder(Assert.Single(Directory.GetDirectories(Path.Combine(lab.Folder, ".slipway"))))))
        {
            var back = await XdpAsync(lab, "mode", "observe", "--yes");
            Assert.True(back.ExitCode == 0, back.Out + back.Error);
            Assert.Contains("mode observe sent to: w1", back.Out, StringComparison.Ordinal);
            Assert.Contains("another run is active", back.Error, StringComparison.Ordinal);
            Assert.Equal(7, (await XdpAsync(lab, "mode", "enforce", "--yes")).ExitCode);
        }

        Assert.Contains("mode: observe # for now", await File.ReadAllTextAsync(spec, cancellationToken), StringComparison.Ordinal);
        Assert.Contains("observe", (await XdpAsync(lab, "status")).Out, StringComparison.Ordinal);
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);

        await lab.ChangeSpecAsync(spec => spec.Replace("mtu: 9000", "mtu: 8000", StringComparison.Ordinal), cancellationToken);
        Assert.Equal(2, (await lab.PlanAsync()).ExitCode);
        var same = await XdpAsync(lab, "mode", "observe", "--yes");
        Assert.True(same.ExitCode == 0, same.Out + same.Error);
        Assert.Contains("No changes to the filter's settings; other settings were not checked.", same.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_is_healthy_on_a_node_whose_clock_is_wrong_and_whose_time_server_is_silent()
    {
        Fault[] faults = [FaultText.Parse("misconfig:clock-hours-off@w1!verify")];
        await using var lab = await Lab.StartAsync(1, 1, faults, TestContext.Current.CancellationToken);
        await AddFilterAsync(lab);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        lab.Host.BeginPhase("verify");
        Assert.NotEqual(TimeSpan.Zero, lab.Host.Machines[1].ClockError);
        // The node shows the step of its clock with its next CPU statistics.
        await lab.PassAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        var status = (await lab.SlipwayAsync("status")).Out;

        Assert.Matches(@"filter +observe on w1\s+observing: mode observe drops nothing", status);
        Assert.DoesNotContain("last status of the agent", status, StringComparison.Ordinal);
        Assert.Contains("observe", (await lab.SlipwayAsync("nodes")).Out, StringComparison.Ordinal);
        Assert.Equal(0, (await XdpAsync(lab, "status")).ExitCode);
    }

    [Fact]
    public async Task A_live_simulation_knows_the_filters_bans_and_its_mode()
    {
        await using var lab = await Lab.StartAsync(1, 1, TestContext.Current.CancellationToken);
        await AddFilterAsync(lab);
        await lab.ChangeSpecAsync(spec => spec + "\npolicies: {denyCIDRs: [203.0.113.0/24]}\n", TestContext.Current.CancellationToken);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);

        var run = await lab.SlipwayAsync(
            "policy",
            "simulate",
            "--live",
            "--from",
            "203.0.113.9",
            "--to",
            "w1",
            "--port",
            "8001/udp",
            "-o",
            "json"
        );

        Assert.Contains("the XDP filter bans 203.0.113.9, but drops nothing in mode observe", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_the_extension_is_told_and_bad_input_is_bad_input()
    {
        await using var lab = await Lab.StartAsync(1, 1, TestContext.Current.CancellationToken);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);

        var none = await XdpAsync(lab, "status");
        var named = await XdpAsync(lab, "status", "--node", "w1");
        var packet = await XdpAsync(lab, "explain", "hello");

        Assert.Equal((3, 1, 3), (none.ExitCode, named.ExitCode, packet.ExitCode));
        Assert.Contains("no node in the spec has the XDP filter enabled", none.Error, StringComparison.Ordinal);
        Assert.Contains("w1 has no XDP filter in the spec", named.Out, StringComparison.Ordinal);
        Assert.Contains("an image without the extension", named.Out, StringComparison.Ordinal);
    }

    private static Task AddFilterAsync(Lab lab) =>
        lab.ChangeSpecAsync(
            spec =>
                spec.Replace("talos:\n", "talos:\n  installer: registry.example/installer-xdp:v1.13.9\n", StringComparison.Ordinal)
                    .Replace("secrets:", "xdp:\n  mode: observe # for now\nsecrets:", StringComparison.Ordinal),
            TestContext.Current.CancellationToken
        );

    private static Task<SlipwayProcess> XdpAsync(Lab lab, string command, params string[] args) =>
        lab.SlipwayAsync(["xdp", command, "-f", "cluster.yaml", .. args]);
}
