using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.NodeLifecycle;

public sealed class ReprovisionTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_worker_is_wiped_and_back_by_one_command_with_its_data_disks_and_all_other_nodes_untouched()
    {
        await using var upgrades = await UpgradeLab.StartAsync(Cancel);
        var lab = upgrades.Lab;
        await upgrades.KubectlAsync("apply", "-f", upgrades.Manifest(UpgradeLab.Web));
        await upgrades.KubectlAsync("rollout", "status", "deployment/web", "--timeout=5m");
        // Somebody plans an upgrade of the rest, which is no business of this command.
        await upgrades.WantNextTalosAsync(Cancel);
        await lab.ChangeSpecAsync(
            spec => spec.Replace("- name: w2\n", "- name: w2\n  talos: {version: v1.13.9}\n", StringComparison.Ordinal),
            Cancel
        );

        var plan = await lab.SlipwayAsync("reprovision", "w2", "--dry-run");
        Assert.True(plan.ExitCode == 0, plan.Error);
        Assert.Contains("wiped  /dev/nvme0n1, 960 GB, serial S64GNE0R0002", plan.Out, StringComparison.Ordinal);
        Assert.Contains("kept   /dev/nvme1n1, 3841 GB, serial 7170A0B10002", plan.Out, StringComparison.Ordinal);
        Assert.Contains("kept   /dev/nvme2n1, 3841 GB, serial 7170A0B20002", plan.Out, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Reset));

        var before = lab.Host.Ledger.Count;
        var run = await lab.SlipwayAsync("reprovision", "w2", "--yes", "--progress", "plain");

        Assert.True(run.ExitCode == 0, run.Error);
        var happened = lab.Host.Ledger.Skip(before).ToList();
        Assert.Equal("STATE,EPHEMERAL", Assert.Single(happened, entry => entry.Kind == LedgerKind.Reset).Detail);
        Assert.All(
            happened.Where(entry =>
                entry.Kind
                    is LedgerKind.Reset
                        or LedgerKind.Applied
                        or LedgerKind.Rebooted
                        or LedgerKind.Upgraded
                        or LedgerKind.InstallStarted
            ),
            entry => Assert.Equal("w2", entry.Node)
        );
        Assert.Contains("w2", await upgrades.KubectlAsync("get", "nodes", "-o", "name"), StringComparison.Ordinal);
        Assert.Empty(await upgrades.CordonedAsync());
        Assert.Equal(
            "True",
            await upgrades.KubectlAsync("get", "node/w2", "-o", """jsonpath={.status.conditions[?(@.type=="Ready")].status}""")
        );
    }

    [Fact]
    public async Task A_tainted_worker_has_its_taint_and_its_labels_after_day_0_and_after_it_was_wiped()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 2, Cancel);
        await lab.ChangeSpecAsync(
            spec => spec.Replace("- name: w2\n", "- name: w2\n  taints: {dedicated: 'solana:NoSchedule'}\n", StringComparison.Ordinal),
            Cancel
        );

        foreach (
            var command in (string[][])
                [
                    ["up"],
                    ["reprovision", "w2"],
                ]
        )
        {
            var run = await lab.SlipwayAsync([.. command, "--yes", "--progress", "plain"]);

            Assert.True(run.ExitCode == 0, run.Error);
            Assert.Equal(
                "validator solana",
                await new UpgradeLab(lab).KubectlAsync(
                    "get",
                    "node/w2",
                    "-o",
                    "jsonpath={.metadata.labels.slipway/role} {.spec.taints[*].value}"
                )
            );
        }
    }

    [Fact]
    public async Task A_worker_that_somebody_else_has_wiped_is_called_so_and_returns_by_one_command_with_its_labels_and_taints()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        var cluster = new UpgradeLab(lab);
        var dayZero = $"w1={lab.Host.Nodes[1].MaintenanceFingerprint}";
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await cluster.KubectlAsync("label", "node/w1", "team=blue");
        await cluster.KubectlAsync("taint", "node", "w1", "dedicated=database:PreferNoSchedule");
        await lab.WipeAsync(node: 1, Cancel);
        Assert.Contains("run 'slipway reprovision w1'", (await lab.SlipwayAsync("status")).Out, StringComparison.Ordinal);

        var refused = await lab.SlipwayAsync("reprovision", "w1", "--yes", "--trust-fingerprint", dayZero);
        Assert.Equal((7, 2), (refused.ExitCode, lab.Count(LedgerKind.Applied)));

        var run = await lab.SlipwayAsync("reprovision", "w1", "--yes", "--progress", "plain");

        Assert.True(run.ExitCode == 0, run.Error);
        var marks = """jsonpath={.metadata.labels.team} {.spec.taints[?(@.key=="dedicated")].value}""";
        Assert.Equal("blue database", await cluster.KubectlAsync("get", "node/w1", "-o", marks));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }

    [Fact]
    public async Task A_control_plane_gets_its_keys_back_after_its_new_fingerprint_was_confirmed()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 3, workers: 0, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        var run = await lab.SlipwayAsync("reprovision", "cp2", "--yes", "--progress", "plain");
        Assert.True(run.ExitCode == 7, run.Error);
        var flag = $"--trust-fingerprint cp2={lab.Host.Nodes[1].MaintenanceFingerprint}";
        Assert.Contains(flag, run.Error, StringComparison.Ordinal);

        var next = await lab.SlipwayAsync(["reprovision", "cp2", "--yes", "--progress", "plain", .. flag.Split(' ')]);
        Assert.True(next.ExitCode == 0, next.Error);
        Assert.Equal(1, lab.Count(LedgerKind.Reset));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
        Assert.Equal(1, lab.Count(LedgerKind.EtcdBootstrapped));
    }

    [Fact]
    public async Task A_wiped_node_joins_with_the_newer_Talos_that_the_spec_wants_by_one_run()
    {
        await using var upgrades = await UpgradeLab.StartAsync(workers: 1, Cancel);
        var lab = upgrades.Lab;
        var reset = await lab.SlipwayAsync("node", "reset", "w1", "--yes", "--progress", "plain");
        Assert.True(reset.ExitCode == 0, reset.Error);
        await lab.ChangeSpecAsync(spec => spec.Replace("v1.13.9", "v1.13.10", StringComparison.Ordinal), Cancel);

        var plan = await lab.PlanAsync();
        var up = await lab.UpAsync();

        Assert.Equal(2, plan.Out.Split("~ image talos = v1.13.9 -> v1.13.10").Length - 1);
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.Equal(["cp1", "w1"], lab.Host.Ledger.Where(entry => entry.Kind == LedgerKind.Upgraded).Select(entry => entry.Node));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }

    [Fact]
    public async Task A_worker_without_DHCP_answers_after_each_wipe_and_META_forgets_its_network_once_it_has_a_config()
    {
        const string Deletion = "delete the network that META kept";
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        var address = lab.Host.Nodes[1].Address;
        var bond =
            "{name: bond0, bond: {members: [{pci: '0000:01:00.0'}, {pci: '0000:01:00.1'}]}, "
            + $"vlan: {{id: 7, addresses: [{address}/24, 10.7.0.21/32], gateway: 10.7.0.1}}}}";
        await lab.ChangeSpecAsync(
            spec => spec.Replace("{name: enp1s0f0np0}\n  profile", $"{bond}\n  profile", StringComparison.Ordinal),
            Cancel
        );
        await RunAsync("up");

        Assert.Contains($"{address}/24 on bond0.7", await RunAsync("reprovision", "w1"), StringComparison.Ordinal);
        Assert.Equal((1, 0), (lab.Count(LedgerKind.MetaWritten), (await lab.PlanAsync()).ExitCode));

        // Another checkout installs it, with another address.
        await RunAsync("node", "reset", "w1");
        Directory.Delete(Path.Combine(lab.Folder, ".slipway"), recursive: true);
        await lab.ChangeSpecAsync(spec => spec.Replace("10.7.0.21/32", "10.7.0.22/32", StringComparison.Ordinal), Cancel);
        var reboots = lab.Count(LedgerKind.Rebooted);

        var up = await RunAsync("up", "--trust-fingerprint", $"w1={lab.Host.Nodes[1].MaintenanceFingerprint}");

        Assert.Contains(Deletion, up, StringComparison.Ordinal);
        Assert.Equal((reboots + 1, 0), (lab.Count(LedgerKind.Rebooted), (await lab.PlanAsync()).ExitCode));

        async Task<string> RunAsync(params string[] command)
        {
            var run = await lab.SlipwayAsync([.. command, "--yes", "--progress", "plain"]);
            Assert.True(run.ExitCode == 0, run.Error);
            return run.Out + run.Error;
        }
    }

    [Fact]
    public async Task The_only_control_plane_is_never_wiped()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        var run = await lab.SlipwayAsync("reprovision", "cp1", "--yes");

        Assert.Equal(7, run.ExitCode);
        Assert.Contains("it is the only member of etcd", run.Error, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Reset));
    }
}
