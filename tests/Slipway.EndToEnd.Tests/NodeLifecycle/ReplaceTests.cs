using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.NodeLifecycle;

public sealed class ReplaceTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Another_machine_takes_the_name_and_role_of_a_control_plane_that_died_for_good()
    {
        await using var lab = await SpareMachine.StartAsync(controlPlanes: 3, workers: 3, Cancel);
        var spare = lab.Host.Nodes[^1];
        lab.Host.Machines[1].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        string[] command = ["node", "replace", "cp2", "--with", $"{spare.Address}", "--yes", "--progress", "plain"];

        var refused = await lab.SlipwayAsync(command);
        Assert.True(refused.ExitCode == 7, refused.Error);
        Assert.Equal(0, lab.Count(LedgerKind.EtcdLeft));

        var before = lab.Host.Ledger.Count;
        var run = await lab.SlipwayAsync([.. command, "--trust-fingerprint", $"cp2={spare.MaintenanceFingerprint}"]);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains("replace the talosconfig: its endpoints are", run.Out + run.Error, StringComparison.Ordinal);
        Assert.Equal("cp2", Assert.Single(lab.Host.Ledger, entry => entry.Kind == LedgerKind.EtcdLeft).Detail);
        Assert.DoesNotContain(lab.Host.Ledger.Skip(before), entry =>
            entry.Kind is LedgerKind.Rebooted or LedgerKind.Reset && entry.Node != spare.Name
        );
        var plan = await lab.PlanAsync();
        Assert.True(plan.ExitCode == 0, plan.Out);
        Assert.Equal(1, lab.Count(LedgerKind.EtcdBootstrapped));

        var again = await lab.SlipwayAsync(command);
        Assert.True(again.ExitCode == 0, again.Error);
        Assert.Contains("nothing to replace", again.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_does_not_get_the_static_address_of_the_dead_one()
    {
        await using var lab = await SpareMachine.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        lab.Host.Machines[1].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        var (dead, spare) = ($"{lab.Host.Nodes[1].Address}", $"{lab.Host.Nodes[^1].Address}");
        var (link, keys) = ("name: enp1s0f0np0", $"addresses: [{dead}/24], ");
        await lab.ChangeSpecAsync(spec => spec.Insert(spec.LastIndexOf(link, StringComparison.Ordinal), keys), Cancel);
        var before = lab.Host.Ledger.Count;

        var refused = await lab.SlipwayAsync("node", "replace", "w1", "--with", spare, "--yes");

        Assert.True(refused.ExitCode == 7, refused.Error);
        Assert.Contains($"would get {dead}/24", refused.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(lab.Host.Ledger.Skip(before), entry => entry.Kind is LedgerKind.Applied or LedgerKind.Reset);
    }

    [Fact]
    public async Task A_node_that_answers_is_not_replaced()
    {
        await using var lab = await SpareMachine.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        var before = lab.Host.Ledger.Count;

        var run = await lab.SlipwayAsync("node", "replace", "w1", "--with", $"{lab.Host.Nodes[^1].Address}", "--yes");

        Assert.Contains("w1: not dead: it responds at", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(lab.Host.Ledger.Skip(before), entry => entry.Kind is LedgerKind.Applied or LedgerKind.Reset);
    }
}
