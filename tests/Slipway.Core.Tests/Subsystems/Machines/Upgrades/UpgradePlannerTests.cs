using CsCheck;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

public sealed class UpgradePlannerTests
{
    private static readonly ProfileSpec s_quiet = new() { Name = "quiet", KernelArgs = ["iommu.passthrough=1"] };

    [Fact]
    public void A_node_that_runs_what_the_spec_says_needs_nothing() => Assert.Null(Plan(Desired(), new BootObservation()));

    [Fact]
    public void Another_version_needs_an_upgrade_to_the_image_of_that_version()
    {
        var action = Plan(Desired("1.14.0"), new BootObservation())!;

        Assert.Equal($"upgrade to factory.talos.dev/metal-installer/{Schematic.Empty.Id}:v1.14.0", action.Summary);
        Assert.Equal(ActionCost.Upgrade, action.Cost);
        Assert.Equal(["talos: v1.13.9 -> v1.14.0"], Texts(action));
    }

    [Fact]
    public void A_wiped_machine_goes_on_with_the_Talos_on_its_disk_and_is_upgraded_once_it_has_its_config()
    {
        var desired = Desired("1.13.10");
        var wiped = Sample.Maintenance(desired.Spec.Nodes[0]) with { Boot = new BootObservation() };
        var observed = Sample.Blank(desired) with { Nodes = new Dictionary<string, NodeObservation> { [wiped.Name] = wiped } };

        var planned = Planner.Plan(desired, observed);
        var due = Plan(desired, new BootObservation(), moment: UpgradeStage.AfterConfig)!;

        Assert.Equal(["talos: v1.13.9 -> v1.13.10"], Texts(due));
        Assert.True(planned.Covers(due with { Phase = PhaseIds.UpgradeInstalled }));
    }

    [Fact]
    public void A_node_that_is_upgraded_before_its_config_is_not_planned_to_be_upgraded_again()
    {
        var desired = Desired("1.14.0");
        var seen = Seen(desired, new BootObservation());
        var observed = Sample.Converged(desired) with { Nodes = new Dictionary<string, NodeObservation> { [seen.Name] = seen } };

        Assert.Equal(
            PhaseIds.Upgrade,
            Assert.Single(Planner.Plan(desired, observed).Actions, action => action.Cost == ActionCost.Upgrade).Phase
        );
    }

    [Fact]
    public void Kernel_arguments_that_the_image_has_not_need_another_schematic()
    {
        var runs = new Schematic { KernelArguments = ["nowatchdog"] };
        var wanted = new Schematic { KernelArguments = s_quiet.KernelArgs };

        var action = Plan(Desired(profile: s_quiet), new BootObservation { SchematicId = runs.Id, Schematic = runs })!;

        Assert.Equal(
            ["kernelArguments: nowatchdog -> ", "kernelArguments:  -> iommu.passthrough=1", $"schematic: {runs.Id} -> {wanted.Id}"],
            Texts(action)
        );
    }

    [Fact]
    public void A_stock_image_is_one_with_nothing_added()
    {
        Assert.Contains("kernelArguments:  -> iommu.passthrough=1", Texts(Plan(Desired(profile: s_quiet), new BootObservation())!));
        Assert.Null(Plan(Desired("1.14.0"), new BootObservation(), talos: "1.14.0"));
    }

    [Fact]
    public void Arguments_that_nobody_wants_any_more_need_an_upgrade_to_the_stock_image_too()
    {
        var runs = new Schematic { KernelArguments = ["nowatchdog"] };

        Assert.Equal(
            ["kernelArguments: nowatchdog -> "],
            Texts(Plan(Desired(), new BootObservation { SchematicId = runs.Id, Schematic = runs })!)
        );
    }

    [Fact]
    public void An_extension_that_an_own_image_is_said_to_carry_and_the_node_has_not_needs_an_upgrade()
    {
        var desired = Desired();
        desired = desired with
        {
            Spec = desired.Spec with { InstallerImage = "registry.local/installer:v1.13.9", Extensions = ["local/agent"] },
        };

        Assert.Equal(["extensions.agent:  -> agent"], Texts(Plan(desired, new BootObservation())!));
        Assert.Null(Plan(desired, new BootObservation { Extensions = [new InstalledExtension("agent", "1")] }));
    }

    [Theory]
    // config of the node, noted by a run, written in that boot, and what the node is taken to run if that is another image
    [InlineData("v1.14.0-1", null, null, "v1.14.0-1")]
    [InlineData("v1.14.0-1", "v1.14.0-2", null, null)]
    [InlineData("v1.14.0-1", "v1.14.0-2", "the boot before", null)]
    [InlineData("v1.14.0-1", "v1.14.0-2", "this boot", "v1.14.0-1")]
    // upgraded from 1.13.9 already, and the config is still to come: the former image's name says nothing
    [InlineData("v1.13.9", null, null, null)]
    [InlineData("v1.13.9", "v1.14.0-2", "the boot before", null)]
    [InlineData("v1.13.9", "v1.14.0-1", "the boot before", "v1.14.0-1")]
    // noted long ago
    [InlineData("v1.14.0-1", "v1.13.9", null, "v1.14.0-1")]
    [InlineData("latest", null, null, "latest")]
    public void Another_own_image_is_known_by_what_a_run_noted_and_by_the_config_that_the_node_has(
        string live,
        string? noted,
        string? writtenIn,
        string? runs
    )
    {
        const string repository = "registry.local:5000/installer:";
        var desired = Desired("1.14.0");
        desired = desired with { Spec = desired.Spec with { InstallerImage = repository + "v1.14.0-2" } };
        var node = desired.Spec.Nodes[0];
        var seen = Seen(desired, new BootObservation(), "1.14.0") with
        {
            Config = new Sensitive($"version: v1alpha1\nmachine:\n  install: {{image: '{repository}{live}'}}\n"),
            BootId = "this boot",
        };
        var records = new Dictionary<string, UpgradeRecord>();
        if (noted is not null)
        {
            records[node.Name] = new UpgradeRecord(repository + noted, writtenIn);
        }

        var action = UpgradePlanner.ForNode(
            UpgradeStage.BeforeConfig,
            desired.Spec,
            node,
            seen,
            new LocalObservation { Upgraded = records }
        );

        Assert.Equal(runs is null ? [] : [$"installer: {repository}{runs} -> {repository}v1.14.0-2"], action is null ? [] : Texts(action));
    }

    [Theory]
    [InlineData(NodeStage.Installing)]
    [InlineData(NodeStage.Upgrading)]
    [InlineData(NodeStage.Rebooting)]
    public void A_node_that_is_on_its_way_is_not_judged_by_what_it_runs_now(NodeStage stage)
    {
        var desired = Desired("1.14.0");
        var node = desired.Spec.Nodes[0];
        var seen = Sample.Configured(desired, node) with { Stage = stage, Boot = new BootObservation() };

        Assert.Null(UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, desired.Spec, node, seen, new LocalObservation()));
        Assert.Null(Plan(desired, new BootObservation { Installing = true }));
    }

    [Fact]
    public void Arguments_of_the_config_count_on_GRUB_up_to_1_11_and_come_after_the_config()
    {
        var grub = s_quiet with { BootLoader = BootLoader.Grub };
        var boot = new BootObservation
        {
            Uki = false,
            Cmdline = "pti=on slab_nomerge",
            SchematicId = new Schematic { KernelArguments = s_quiet.KernelArgs }.Id,
        };

        Assert.Equal(
            ["kernelArguments:  -> iommu.passthrough=1"],
            Texts(Plan(Desired("1.11.6", grub), boot, "1.11.6", UpgradeStage.AfterConfig)!)
        );
        Assert.Null(Plan(Desired("1.11.6", grub), boot, "1.11.6"));
        Assert.Null(
            Plan(Desired("1.11.6", grub), boot with { Cmdline = "pti=on iommu.passthrough=1" }, "1.11.6", UpgradeStage.AfterConfig)
        );
        Assert.Null(Plan(Desired("1.12.11", grub), boot, "1.12.11", UpgradeStage.AfterConfig));
    }

    [Fact]
    public void A_node_that_runs_the_image_of_its_profile_needs_no_upgrade_whatever_the_profile_says()
    {
        var argument = Gen.Char.AlphaNumeric.Array[1, 8].Select(letters => $"k{new string(letters)}=1");
        string[] versions = ["1.10.9", "1.11.6", "1.12.11", "1.13.9", "1.14.0"];
        Gen.Select(argument.HashSet[0, 6], Gen.Int[0, versions.Length - 1], Gen.Bool)
            .Sample(
                (arguments, version, grub) =>
                {
                    var talos = versions[version];
                    var desired = Desired(
                        talos,
                        new ProfileSpec
                        {
                            Name = "p",
                            KernelArgs = [.. arguments],
                            BootLoader = grub ? BootLoader.Grub : BootLoader.Uki,
                        }
                    );
                    var image = NodeImage.Select(desired.Spec, desired.Spec.Nodes[0]);
                    var boot = new BootObservation
                    {
                        SchematicId = image.SchematicId,
                        Schematic = image.Schematic,
                        Cmdline = "pti=on " + string.Join(' ', arguments),
                        Uki = !grub,
                    };
                    return Enum.GetValues<UpgradeStage>().All(moment => Plan(desired, boot, talos, moment) is null)
                        && KernelArgumentCheck.Missing(desired.Spec, desired.Spec.Nodes[0], Seen(desired, boot, talos)).Count == 0;
                }
            );
    }

    internal static DesiredState Desired(string talos = "1.13.9", ProfileSpec? profile = null)
    {
        var desired = Sample.Desired(1, 0, talos);
        return desired with { Spec = desired.Spec with { Nodes = [.. desired.Spec.Nodes.Select(node => node with { Layout = profile })] } };
    }

    internal static NodeObservation Seen(DesiredState desired, BootObservation boot, string talos = "1.13.9") =>
        Sample.Configured(desired, desired.Spec.Nodes[0]) with
        {
            Talos = ReleaseVersion.Parse(talos),
            Boot = boot,
        };

    private static PlannedAction? Plan(
        DesiredState desired,
        BootObservation boot,
        string talos = "1.13.9",
        UpgradeStage moment = UpgradeStage.BeforeConfig
    ) => UpgradePlanner.ForNode(moment, desired.Spec, desired.Spec.Nodes[0], Seen(desired, boot, talos), new LocalObservation());

    private static IEnumerable<string> Texts(PlannedAction action) =>
        action.Changes.Select(change => $"{change.Path}: {change.Before} -> {change.After}");
}
