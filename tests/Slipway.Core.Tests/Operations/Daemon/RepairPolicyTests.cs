using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Daemon;
using Slipway.Core.Journal;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>What each policy changes, and what it holds back.</summary>
public sealed class RepairPolicyTests : DaemonTestBase
{
    /// <summary>More than a plan shows of one value.</summary>
    private const string Padding =
        "vm.max_map_count: \"1000000\", vm.dirty_background_ratio: \"10\", vm.dirty_expire_centisecs: \"36000\", "
        + "vm.dirty_writeback_centisecs: \"3000\", ";

    [Fact]
    public async Task Observe_changes_nothing_and_leaves_no_record()
    {
        await StartAsync(DaemonPolicy.Observe);
        Edit("w1");

        Assert.False(await SettleAsync());
        Assert.True(Has("w1", "swappiness"));
        Assert.Null(await Records.FindAsync(Cancel));
        Assert.Single(JournalReader.Runs(Fake.Folder));
    }

    [Fact]
    public async Task Repair_restores_a_config_and_a_policy_in_one_run_and_then_rests()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        await Fake.DeleteAsync(Spec.Policies[0].Id, Cancel);

        Assert.True(await RoundAsync());

        Assert.False(Has("w1", "swappiness"));
        Assert.NotNull(await Fake.GetAsync(Spec.Policies[0].Id, Cancel));
        var run = Assert.Single(Daemon.State.LastRuns);
        Assert.Equal((RepairResult.Succeeded, Path.GetFileName(JournalReader.Runs(Fake.Folder)[^1])), (run.Result, run.Name));
        Assert.Equal(JournalReader.Runs(Fake.Folder)[0], JournalReader.LastUp(Fake.Folder, Fake.Time.GetUtcNow())?.Folder);
        Assert.False(await SettleAsync());
    }

    [Theory]
    [InlineData("network: {nameservers: [192.0.2.53]}", "network")]
    [InlineData("sysctls: {net.ipv4.conf.all.rp_filter: \"1\"}", "network")]
    [InlineData("sysctls: {" + Padding + "net.ipv4.ip_forward: \"0\"}", "network")]
    [InlineData("features: {kubePrism: {enabled: true, port: 7446}}", "network")]
    [InlineData("nodeTaints: {maintenance: \"yes:NoExecute\"}", "machine.nodeTaints.maintenance is not known")]
    [InlineData("kubelet: {extraConfig: {cpuManagerPolicy: static}}", "cpuManagerPolicy is not known")]
    [InlineData("features: {hostDNS: {enabled: false}}", "machine.features.hostDNS.enabled is not known")]
    [InlineData("sysfs: {class.net.eth0.mtu: \"576\"}", "class.net.eth0.mtu is not known")]
    [InlineData("sysfs: {devices.system.cpu.cpu3.online: \"0\"}", "cpu3.online is not known")]
    [InlineData("sysctls: {" + Padding + "vm.nr_hugepages: \"200000\"}", "vm.nr_hugepages is not known")]
    [InlineData("sysctls: {net.ipv4.ip_local_port_range: \"8000 8001\"}", "ip_local_port_range is not known")]
    [InlineData("nodeLabels: {slipway/role: validator}", "slipway/role can cut off network traffic")]
    public async Task A_live_change_that_can_hurt_a_validator_is_left_to_an_operator_also_under_manage(string setting, string reason)
    {
        await StartAsync(DaemonPolicy.Manage);
        MarkAsValidator("w1");
        Want(setting, "w1");

        Assert.False(await SettleAsync());

        Assert.All(Daemon.State.Held, one => Assert.Equal(HeldKind.Operator, one.Kind));
        var held = Assert.Single(Daemon.State.Held, one => !one.Summary.StartsWith("taints of its Node", StringComparison.Ordinal));
        Assert.Contains(reason, held.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setting_of_containerd_needs_manage()
    {
        await StartAsync(DaemonPolicy.Repair);
        Want("registries: {mirrors: {docker.io: {endpoints: [https://mirror.example]}}}", "w1");

        Assert.False(await SettleAsync());
        Assert.Equal(HeldKind.Policy, Assert.Single(Daemon.State.Held).Kind);
    }

    [Fact]
    public async Task A_node_that_an_interrupted_run_cordoned_is_given_back_while_its_reboot_waits()
    {
        await StartAsync(DaemonPolicy.Repair);
        Fake.Work.Cordons["w1"] = CordonOutcome.Ours;
        Want(Variable, "w1");

        Assert.True(await SettleAsync());

        Assert.Empty(Fake.Work.Cordons);
        Assert.Empty(Reboots());
        Assert.Equal(HeldKind.Policy, Assert.Single(Daemon.State.Held).Kind);
        Assert.False(await SettleAsync());
    }

    [Theory]
    [InlineData("observe", "enforce", false)]
    [InlineData("observe", "guard", false)]
    [InlineData("guard", "enforce", false)]
    [InlineData("enforce", "observe", true)]
    public async Task The_filter_is_never_switched_towards_dropping(string live, string wanted, bool switches)
    {
        await StartAsync(DaemonPolicy.Manage);
        Spec = Spec with { Spec = Spec.Spec with { InstallerImage = "registry.example/with-filter:v1.13.9" } };
        var config = Spec.Configs["w1"];
        // First as a new spec, then as the last applied one.
        foreach (var applied in new[] { live, wanted })
        {
            Fake.Nodes["w1"].Config = WantFilter(applied);
            await SettleAsync();
            Fake.Nodes["w1"].Config = WithFilter(config, live);
            WantFilter(wanted);

            await SettleAsync();

            Assert.True(Has("w1", $"\"{(switches ? wanted : live)}\""));
        }

        Sensitive WantFilter(string mode)
        {
            Spec = Spec with { Configs = new Dictionary<string, Sensitive>(Spec.Configs) { ["w1"] = WithFilter(config, mode) } };
            return Spec.Configs["w1"];
        }

        static Sensitive WithFilter(Sensitive config, string mode) =>
            new(
                config.Reveal()
                    + "---\napiVersion: v1alpha1\nkind: ExtensionServiceConfig\nname: slipway-xdp\nconfigFiles:\n"
                    + $"- mountPath: /usr/local/etc/slipway/xdp.json\n  content: '{{\"mode\": \"{mode}\"}}'\n"
            );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_mode_of_policies_is_left_to_an_operator(bool audits)
    {
        Fake.Desired.CiliumValues["policyAuditMode"] = audits;
        await StartAsync(DaemonPolicy.Manage);
        var values = Spec.CiliumValues.DeepClone().AsObject();
        values["policyAuditMode"] = !audits;
        Spec = Spec with { CiliumValues = values };

        Assert.False(await SettleAsync());
        Assert.Equal(HeldKind.Operator, Assert.Single(Daemon.State.Held).Kind);
    }

    [Theory]
    [InlineData("prometheus", true)]
    [InlineData("encryption", false)]
    [InlineData("bandwidthManager", false)]
    public async Task A_value_of_Cilium_is_changed_only_if_it_is_known_to_be_harmless(string key, bool isChanged)
    {
        await StartAsync(DaemonPolicy.Manage);
        var values = Spec.CiliumValues.DeepClone().AsObject();
        values[key] = new JsonObject { ["enabled"] = true };
        Spec = Spec with { CiliumValues = values };

        Assert.Equal(isChanged, await SettleAsync());
        Assert.Equal(!isChanged, Daemon.State.Held.Any(held => held.Kind == HeldKind.Operator));
    }

    [Fact]
    public async Task Under_enforcement_a_new_spec_that_changes_a_policys_traffic_is_left_to_an_operator()
    {
        await StartAsync(DaemonPolicy.Manage);
        var edited = Spec.Policies[0].Content.DeepClone().AsObject();
        edited["spec"]!["ingressDeny"] = new JsonArray(new JsonObject { ["fromEntities"] = new JsonArray("world") });
        await Fake.ApplyAsync(Spec.Policies[0] with { Content = edited }, Cancel);
        await Records.UpdateAsync(record => record with { Policies = "those of the spec before" }, Cancel);

        Assert.False(await RoundAsync());
        Assert.Contains("which traffic is dropped", Assert.Single(Daemon.State.Held).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Manage_reboots_only_in_a_window_and_says_when_that_opens()
    {
        await StartAsync(DaemonPolicy.Manage);
        var day = Fake.Time.GetUtcNow().AddDays(3).ToString("ddd", CultureInfo.InvariantCulture);
        Spec = Spec with { Spec = Spec.Spec with { MaintenanceWindows = [MaintenanceWindow.Read($"{day} 01:00-23:00 UTC")!] } };
        Want(Variable, "w1", "w2");

        Assert.False(await SettleAsync());
        Assert.All(Daemon.State.Held, held => Assert.Equal(HeldKind.Window, held.Kind));
        Assert.True(await SettleAsync((Daemon.State.NextTry!.Value - Fake.Time.GetUtcNow()).TotalMinutes + 1));
        Assert.Equal(["w1 reboots", "w2 reboots"], Reboots());
        Assert.Empty(Daemon.State.Held);
    }

    [Fact]
    public async Task A_node_that_somebody_cordoned_keeps_all_reboots_waiting()
    {
        await StartAsync(DaemonPolicy.Manage);
        Fake.Work.Cordons["w2"] = CordonOutcome.Foreign;
        Want(Variable, "w1", "w2");

        Assert.False(await SettleAsync());
        Assert.Contains(Daemon.State.Held, held => held.Reason.Contains("someone cordoned w2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_blank_machine_gets_nothing_and_holds_up_no_live_repair()
    {
        await StartAsync(DaemonPolicy.Repair);
        Fake.Nodes["w2"].Config = null;
        Edit("w1");

        await RoundAsync();

        Assert.False(Has("w1", "swappiness"));
        Assert.Null(Fake.Nodes["w2"].Config);
    }

    [Fact]
    public async Task The_node_that_another_daemon_has_to_reboot_is_left_for_last()
    {
        await StartAsync(DaemonPolicy.Manage);
        Daemon.Hold = action => action.Node == "w1" ? "this daemon runs on it" : null;
        Want(Variable, "w1", "w2");

        await SettleAsync();

        Assert.Equal(["w2 reboots"], Reboots());
        Assert.True(Daemon.State.NeedsHandOver);
    }

    [Fact]
    public async Task Without_another_daemon_for_its_own_node_it_begins_no_new_spec()
    {
        await StartAsync(DaemonPolicy.Manage);
        Daemon.Hold = action => action.Node == "w1" ? "this daemon runs on it" : null;
        Daemon.CanHandOver = false;
        Want(Variable, "w1", "w2");

        Assert.False(await SettleAsync());
    }
}
