using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Recovery;

/// <summary>One cluster that is looked at, changed, brought back, lost and restored.</summary>
public sealed class RecoveryTests
{
    private const string Talosconfig = ".slipway/rehearsal/talosconfig";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_spec_made_by_import_plans_nothing_against_its_cluster()
    {
        await using var lab = await Lab.StartAsync(1, 2, Cancel);
        Ended(await lab.UpAsync());

        var import = Ended(await lab.SlipwayAsync("import", "--talosconfig", Talosconfig, "--dir", "imported"));
        Assert.DoesNotContain("warning", import.Error, StringComparison.Ordinal);
        var plan = await lab.SlipwayAsync("plan", "-f", "imported/cluster.yaml", "--detailed-exitcode");
        Assert.True(
            plan.ExitCode == 0,
            $"{plan.Out}\n{plan.Error}\n{await File.ReadAllTextAsync(lab.Folder + "/imported/cluster.yaml", Cancel)}"
        );

        // What no key of a spec says.
        await lab.ChangeSpecAsync(
            spec =>
                spec
                + """
                    patches:
                      worker: [{machine: {sysctls: {vm.dirty_ratio: "7"}, env: {A: b}}}]
                      controlPlane: [{cluster: {apiServer: {extraArgs: {v: "3"}}}}]
                    """,
            Cancel
        );
        Ended(await lab.UpAsync());
        Ended(await lab.SlipwayAsync("import", "--talosconfig", Talosconfig, "--dir", "again"));
        plan = await lab.SlipwayAsync("plan", "-f", "again/cluster.yaml", "--detailed-exitcode");
        Assert.True(plan.ExitCode == 0, $"{plan.Out}\n{plan.Error}");
    }

    [Fact]
    public async Task A_run_is_undone_and_a_lost_etcd_starts_from_a_snapshot()
    {
        await using var lab = await Lab.StartAsync(3, 1, Cancel);
        Ended(await lab.UpAsync());
        Ended(await lab.SlipwayAsync("etcd", "status"));
        Ended(await lab.SlipwayAsync("etcd", "snapshot", "etcd.db"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(lab.Folder, "etcd.db")));

        await lab.ChangeSpecAsync(spec => spec.Replace("mtu: 9000", "mtu: 1500", StringComparison.Ordinal), Cancel);
        Ended(await lab.UpAsync());
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
        Ended(await lab.SlipwayAsync("rollback", "--yes", "--progress", "plain"));
        Assert.Equal(2, (await lab.PlanAsync()).ExitCode);
        await lab.ChangeSpecAsync(spec => spec.Replace("mtu: 1500", "mtu: 9000", StringComparison.Ordinal), Cancel);
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);

        Ended(await lab.SlipwayAsync("etcd", "restore", "etcd.db", "--yes", "--progress", "plain"));
        Assert.Equal(1, lab.Count(LedgerKind.EtcdRecovered));
        Assert.Equal(1, lab.Count(LedgerKind.EtcdBootstrapped));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }

    [Fact]
    public async Task Companion_commands_ask_several_nodes_and_reboot_only_named_ones()
    {
        await using var lab = await Lab.StartAsync(1, 2, Cancel);
        Ended(await lab.UpAsync());

        var nodes = Ended(await lab.SlipwayAsync("nodes"));
        Assert.Contains("leader", nodes.Out, StringComparison.Ordinal);
        var logs = Ended(await lab.SlipwayAsync("logs", "kubelet", "w1", "w2"));
        Assert.Contains("w1 ", logs.Out, StringComparison.Ordinal);
        Assert.Contains("w2 ", logs.Out, StringComparison.Ordinal);
        Assert.Contains("Linux version", Ended(await lab.SlipwayAsync("dmesg", "w1")).Out, StringComparison.Ordinal);
        Assert.Contains("sequence: boot", Ended(await lab.SlipwayAsync("events", "w1")).Out, StringComparison.Ordinal);
        Assert.Contains("apid", Ended(await lab.SlipwayAsync("service", "cp1")).Out, StringComparison.Ordinal);
        Ended(await lab.SlipwayAsync("service", "w1", "--restart", "kubelet"));

        var boots = lab.Count(LedgerKind.Booted);
        Assert.Equal(3, (await lab.SlipwayAsync("reboot", "--yes")).ExitCode);
        Assert.Equal(boots, lab.Count(LedgerKind.Booted));
        Ended(await lab.SlipwayAsync("reboot", "w1", "--yes", "--progress", "plain"));
        Assert.Equal(boots + 1, lab.Count(LedgerKind.Booted));
    }

    private static SlipwayProcess Ended(SlipwayProcess process)
    {
        Assert.True(process.ExitCode == 0, $"{process.Out}\n{process.Error}");
        return process;
    }
}
