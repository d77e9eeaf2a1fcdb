using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Cli.Output.Views;
using Slipway.Core.Etcd;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output.Views;

public sealed class PlanViewTests
{
    [Fact]
    public void The_totals_call_a_wipe_a_wipe()
    {
        var reboot = PlannedAction.Execute("w1", "reboot", ActionCost.Reboot);
        var wipe = reboot with { Target = "w2", Disks = [] };
        var newVolume = wipe with { Target = "w3", Kind = ActionKind.Update };

        Assert.Equal("1 machine will be wiped (w2), 2 nodes rebooted", PlanView.Totals(new Plan([reboot, wipe, newVolume], [])));
    }

    [Fact]
    public void A_plan_reads_by_phase_and_node_with_what_it_costs()
    {
        var plan = new Plan(
            [
                Action("configure", "cp-1", ActionKind.Create, ActionCost.Install, "install Talos v1.13.0 on S1 [nvme]"),
                Action("configure", "w-1", ActionKind.Update, ActionCost.Reboot, "change the machine config") with
                {
                    Changes =
                    [
                        new ConfigChange
                        {
                            Kind = ChangeKind.Changed,
                            Document = "v1alpha1",
                            Path = "machine.network.hostname",
                            Before = "\"a\"",
                            After = "\"b\"",
                        },
                        new ConfigChange
                        {
                            Kind = ChangeKind.Added,
                            Document = "LinkConfig/enp1s0",
                            Path = "",
                        },
                        new ConfigChange
                        {
                            Kind = ChangeKind.Added,
                            Document = "NetworkRuleConfig/a",
                            Path = "",
                            After = "{ingress: [{subnet: 10.0.0.1/32}]}",
                        },
                    ],
                },
                Action("bootstrap", "etcd", ActionKind.Execute, ActionCost.Live, "bootstrap etcd on cp-1"),
            ],
            ["w-1 has no fingerprint"]
        );

        Assert.Equal(
            """
            configure
              cp-1
                + install Talos v1.13.0 on S1 [nvme]  (install)
              w-1
                ~ change the machine config  (reboot)
                    ~ v1alpha1 machine.network.hostname = "a" -> "b"
                    + LinkConfig/enp1s0
                    + NetworkRuleConfig/a

            bootstrap
              etcd
                ! bootstrap etcd on cp-1  (live)

            Plan: 1 machine will be installed (its disk overwritten), 1 node rebooted, 1 etcd cluster bootstrapped
            warning: w-1 has no fingerprint

            """,
            Written(plan)
        );
    }

    [Fact]
    public void A_plan_ends_with_what_it_destroys()
    {
        var wipe = Action("reset", "w1", ActionKind.Execute, ActionCost.Reboot, "wipe") with
        {
            Disks = [new("/dev/sda", "S", 960_000_000_000, "its config", null), new("/dev/sdb", "L", 2_000_000_000_000, null, "ledger")],
        };
        var empty = Action(PhaseIds.ValidatorEmpty, "spare", ActionKind.Execute, ActionCost.Live, "empty") with { Loss = "its ledger" };

        Assert.Equal(
            $"""
            reset
              w1
                ! wipe  (reboot)
                    kept   /dev/sdb, 2000 GB, serial L: volume ledger

            {PhaseIds.ValidatorEmpty}
              spare
                ! empty  (destroys data)

            Plan: 1 machine will be wiped (w1), 1 validator emptied
            warning: w1 is the only worker

            This plan destroys data, which cannot be undone:
              w1     wiped  /dev/sda, 960 GB, serial S: its config
              spare  lost   its ledger

            """,
            Written(new Plan([wipe, empty], ["w1 is the only worker"]))
        );
    }

    [Fact]
    public void Installs_and_a_restore_end_with_their_losses()
    {
        var desired = Sample.Desired();
        var restore = RestorePlanner.Plan(new(new("etcd.db", 0, "", "noon", []), []), desired, Sample.Converged(desired));

        Assert.Matches(
            @"undone:\n(  \S+ +wiped  /dev/sda, .*overwritten with Talos.*\n)+\z",
            Written(Planner.Plan(desired, Sample.Blank(desired)))
        );
        Assert.Matches(@"undone:\n(  cp\d +wiped  .*EPHEMERAL.*\n)+  etcd +lost .*Secrets.*noon.\n\z", Written(new Plan(restore, [])));
    }

    [Fact]
    public void The_first_plan_names_each_disk_once_and_keeps_the_full_texts_for_the_journal()
    {
        var desired = Sample.Desired();
        var plan = Planner.Plan(desired, Sample.Blank(desired));

        var text = Written(plan with { Warnings = [] });

        var disks = text.Split('\n').Where(line => line.Contains("/dev/sda", StringComparison.Ordinal)).ToList();
        Assert.Equal(desired.Spec.Nodes.Count, disks.Count);
        Assert.All(desired.Spec.Nodes, node => Assert.Matches($@"\n  {node.Name} +wiped  /dev/sda, 500 GB, serial S{node.Name}: ", text));
        Assert.Contains("+ install Talos v1.13.9 as worker  (install)\n", text, StringComparison.Ordinal);
        var install = plan.Actions.Single(action => action is { Target: "w1", Cost: ActionCost.Install });
        Assert.Contains(" as worker on /dev/sda (", install.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "wiped  /dev/sda, 500 GB, WWID eui.1: overwritten with Talos")]
    [InlineData(true, "disk /dev/sda, WWID eui.1: has Talos")]
    public void A_disk_without_a_serial_number_is_named_once_by_its_WWID(bool hasTalos, string expected)
    {
        var desired = Sample.Desired(controlPlanes: 1, workers: 0);
        var node = desired.Spec.Nodes[0] with { Install = new() { Wwid = "eui.1" } };
        var blank = Sample.Maintenance(node);
        var seen = blank with { Disks = [blank.Disks[0] with { Serial = null, Wwid = "eui.1", IsSystemDisk = hasTalos }] };
        desired = desired with { Spec = desired.Spec with { Nodes = [node] } };
        var observed = Sample.Blank(desired) with { Nodes = new Dictionary<string, NodeObservation> { [node.Name] = seen } };

        var text = Written(new Plan(Planner.Plan(desired, observed).Actions, []));

        var line = Assert.Single(text.Split('\n'), one => one.Contains("/dev/sda", StringComparison.Ordinal));
        Assert.Contains(expected, line, StringComparison.Ordinal);
    }

    [Fact]
    public void An_archive_is_not_called_by_its_digest()
    {
        var upgrade = Action("upgrade", "w1", ActionKind.Update, ActionCost.Upgrade, "upgrade") with
        {
            Changes = [Change("image", "installer", "sha256:0b", "agave.tar")],
        };

        Assert.Contains("= the archive that was sent last -> agave.tar", Written(new Plan([upgrade], [])), StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_plan_says_so() => Assert.Equal("No changes. The cluster matches the spec.\n", Written(new Plan([], [])));

    [Fact]
    public void Equal_changes_of_several_nodes_are_shown_once_and_versions_are_summed_up()
    {
        PlannedAction Upgrade(string node, string before) =>
            Action("upgrade", node, ActionKind.Update, ActionCost.Upgrade, "upgrade to installer:v1.14.0") with
            {
                Changes = [Change("image", "talos", before, "v1.14.0")],
            };
        PlannedAction Kubernetes(string node) =>
            Action("kubernetes", node, ActionKind.Update, ActionCost.Live, "upgrade the kubelet") with
            {
                Changes = [Change("image", "kubelet", "ghcr.io/siderolabs/kubelet:v1.34.1", "ghcr.io/siderolabs/kubelet:v1.35.0")],
            };
        PlannedAction Configure(string node, string serial) =>
            Action("workers", node, ActionKind.Update, ActionCost.Live, "change the machine config") with
            {
                Changes =
                [
                    Change("v1alpha1", "machine.type", "a", "b"),
                    Change("v1alpha1", "machine.disk", null, serial),
                    Change("SysctlConfig", "", null, "{a: 1}") with
                    {
                        IsMoved = true,
                    },
                ],
            };
        var plan = new Plan(
            [
                Upgrade("w1", "v1.13.9"),
                Upgrade("w2", "v1.13.9"),
                Kubernetes("w1"),
                Kubernetes("w2"),
                Configure("w1", "S1"),
                Configure("w2", "S2"),
            ],
            []
        );

        Assert.Equal(
            """
            upgrade
              w1, w2
                ~ upgrade to installer:v1.14.0  (upgrade)
                    ~ image talos = v1.13.9 -> v1.14.0

            kubernetes
              w1, w2
                ~ upgrade the kubelet  (live)
                    ~ image kubelet = ghcr.io/siderolabs/kubelet:v1.34.1 -> ghcr.io/siderolabs/kubelet:v1.35.0

            workers
              w1, w2
                ~ change the machine config  (live)
                    ~ v1alpha1 machine.type = a -> b
                    + w1: v1alpha1 machine.disk = S1
                    + w2: v1alpha1 machine.disk = S2
                    other settings only move to another document of the machine config (-v shows them)

            Plan: 2 nodes will be upgraded; Talos v1.13.9 -> v1.14.0; Kubernetes v1.34.1 -> v1.35.0

            """,
            Written(plan)
        );
        Assert.Contains("+ SysctlConfig = {a: 1}", Written(plan, details: true), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plan_for_Talos_1_14_shows_neither_side_of_what_only_moves()
    {
        using var folder = new CommandFolder();
        var (before, after) = (await RenderAsync("v1.13.9"), await RenderAsync("v1.14.0"));
        var plan = new Plan([.. before.Keys.Select(node => Configure(node, before[node], after[node]))], []);

        var text = Written(plan);

        Assert.False(Regex.IsMatch(text, @"cluster\.ca\b|CAConfig|[kK]ubePrism|[eE]ncryption|/kube-|/kubelet:"), text);
        Assert.Contains("only move", text, StringComparison.Ordinal);
        Assert.True(text.Split('\n').Length < 60, text);
        Assert.Contains("- v1alpha1 cluster.ca ", Written(plan, details: true), StringComparison.Ordinal);

        async Task<Dictionary<string, string>> RenderAsync(string talos) =>
            JsonNode.Parse((await folder.Run("config", "render", "--talos-version", talos, "--show-secrets", "-o", "json")).Out)!["nodes"]!
                .AsArray()
                .ToDictionary(node => (string)node!["node"]!, node => (string)node!["config"]!);
    }

    [Theory]
    [InlineData(
        "machine: {sysctls: {vm.a: '1', vm.b: '2'}}",
        "kind: SysctlConfig\nparams: {vm.a: '1', vm.b: '3'}",
        "- v1alpha1 machine.sysctls.vm.b = '2'|+ SysctlConfig params.vm.b = '3'"
    )]
    [InlineData(
        "machine: {sysfs: {cpu0.governor: performance, cpu1.governor: performance}}",
        "kind: SysfsConfig\nparams: {cpu0.governor: performance}",
        "- v1alpha1 machine.sysfs.cpu1.governor = performance"
    )]
    [InlineData(
        "machine: {features: {kubePrism: {enabled: true, port: 7445}}}",
        "kind: KubePrismConfig\nport: 7446",
        "- v1alpha1 machine.features.kubePrism.port = 7445|+ KubePrismConfig = {port: 7446}"
    )]
    [InlineData(
        "cluster: {id: long-secret, secret: other-secret}",
        "kind: DiscoveryIdentityConfig\nclusterID: long-secret\nclusterSecret: third-secret",
        "- v1alpha1 cluster.secret = ***|+ DiscoveryIdentityConfig clusterSecret = ***"
    )]
    public void A_setting_that_changes_or_is_lost_while_its_section_moves_is_shown(string section, string document, string lines)
    {
        var rest = section.StartsWith("cluster", StringComparison.Ordinal) ? "cluster: {}" : "machine: {}";
        var action = Configure("w1", section, $"{rest}\n---\napiVersion: v1alpha1\n{document}\n");

        var shown = Written(new Plan([action], [])).Split('\n', StringSplitOptions.TrimEntries).Where(line => line is ['+' or '-', ..]);

        Assert.Equal(lines.Split('|'), shown);
    }

    [Fact]
    public void A_change_is_shown_once_also_for_nodes_that_do_not_follow_each_other()
    {
        PlannedAction Set(string node, string key) => Configure(node, "machine: {sysctls: {}}", $"machine: {{sysctls: {{{key}: '1'}}}}");
        var other = Set("w2", "vm.a") with { Cost = ActionCost.Reboot };

        Assert.Contains(
            "  w3\n    the same as w1\n",
            Written(new Plan([Set("w1", "vm.a"), other, Set("w3", "vm.a")], [])),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "the same as",
            Written(new Plan([Set("w1", "vm.a"), other, Set("w3", "vm.b")], [])),
            StringComparison.Ordinal
        );
    }

    private static PlannedAction Configure(string node, string before, string after) =>
        Action("workers", node, ActionKind.Update, ActionCost.Live, "change the machine config") with
        {
            Changes = ConfigDiff.Between(before, after),
        };

    private static ConfigChange Change(string document, string path, string? before, string after) =>
        new()
        {
            Kind = before is null ? ChangeKind.Added : ChangeKind.Changed,
            Document = document,
            Path = path,
            Before = before,
            After = after,
        };

    private static PlannedAction Action(string phase, string target, ActionKind kind, ActionCost cost, string summary) =>
        new()
        {
            Phase = phase,
            Target = target,
            Kind = kind,
            Cost = cost,
            Summary = summary,
        };

    private static string Written(Plan plan, bool details = false)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = AnsiSupport.No,
                ColorSystem = ColorSystemSupport.NoColors,
                Out = new AnsiConsoleOutput(text),
            }
        );
        console.Profile.Width = 200;
        PlanView.Write(console, plan, details);
        return text.ToString();
    }
}
