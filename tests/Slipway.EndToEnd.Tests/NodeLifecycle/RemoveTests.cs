using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.NodeLifecycle;

public sealed class RemoveTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_pending_upgrade_of_other_nodes_is_left_to_up()
    {
        await using var upgrades = await UpgradeLab.StartAsync(workers: 3, Cancel);
        var lab = upgrades.Lab;
        await upgrades.WantNextTalosAsync(Cancel);
        var before = lab.Host.Ledger.Count;

        var run = await lab.SlipwayAsync("node", "remove", "w3", "--yes", "--progress", "plain");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.DoesNotContain(lab.Host.Ledger.Skip(before), entry =>
            entry.Kind is LedgerKind.Rebooted or LedgerKind.Upgraded && entry.Node != "w3"
        );
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        Assert.True(lab.Host.Machines[3].IsOff);
        Assert.Contains(lab.Host.Ledger.Skip(before), entry => entry is { Kind: LedgerKind.Upgraded, Node: "w1" });
    }

    [Fact]
    public async Task Two_of_three_control_planes_leave_one_after_the_other_and_one_alone_is_refused()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 3, workers: 1, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        var one = await lab.SlipwayAsync("node", "remove", "cp3", "--yes");
        Assert.Equal(3, one.ExitCode);
        Assert.Contains("2 control planes would be left", one.Error, StringComparison.Ordinal);
        var unknown = await lab.SlipwayAsync("node", "remove", "w9", "--yes");
        Assert.Equal(3, unknown.ExitCode);
        Assert.Contains("w9 is neither in the spec nor in the cluster", unknown.Error, StringComparison.Ordinal);

        lab.Host.Machines[2].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        var unsafely = await lab.SlipwayAsync("node", "remove", "cp1", "cp2", "--yes");
        Assert.True(unsafely.ExitCode == 7, unsafely.Error);
        Assert.Contains("etcd could lose its quorum", unsafely.Error, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Reset));
    }

    [Fact]
    [Trait("Needs", "clang")]
    public async Task Of_a_dead_machine_nothing_is_left_in_kubernetes_and_spec_also_after_a_kill()
    {
        await using var upgrades = await UpgradeLab.StartAsync(Cancel);
        var lab = upgrades.Lab;
        var alive = await lab.SlipwayAsync("node", "remove", "w2", "--dead", "--yes");
        Assert.Equal(7, alive.ExitCode);
        lab.Host.Machines[2].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);

        var unconfirmed = await lab.SlipwayAsync("node", "remove", "w2", "--dead", "--yes");
        Assert.True(unconfirmed.ExitCode == 7, unconfirmed.Error);
        Assert.Contains("--switched-off", unconfirmed.Error, StringComparison.Ordinal);

        // The first two effects delete the node in Kubernetes and in the spec.
        string[] command = ["node", "remove", "w2", "--dead", "--switched-off", "--yes", "--progress", "plain"];
        Assert.NotEqual(0, (await lab.RunAsync(new CrashPoint(CrashStage.Effected, 2), command)).ExitCode);
        Assert.DoesNotContain(
            "name: w2",
            await File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel),
            StringComparison.Ordinal
        );
        var run = await lab.SlipwayAsync(command);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.DoesNotContain("w2", await upgrades.KubectlAsync("get", "nodes", "-o", "name"), StringComparison.Ordinal);
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }
}
