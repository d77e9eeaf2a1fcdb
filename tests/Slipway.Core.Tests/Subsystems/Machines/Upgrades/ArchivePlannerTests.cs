using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>Nodes that are sent their installer.</summary>
public sealed class ArchivePlannerTests
{
    private const string Archive = "/specs/installers/agave.tar";
    private const string Digest = "sha256:0a";
    private const string Stock = "ghcr.io/siderolabs/installer:v1.13.9";

    [Fact]
    public void It_is_installed_by_the_plain_image_and_upgraded_to_the_archive()
    {
        var image = NodeImage.Select(Desired().Spec, Desired().Spec.Nodes[0]);

        Assert.Equal((Stock, Archive, "agave.tar"), (image.Reference, image.Archive, image.Name));
        Assert.Equal(
            $"factory.talos.dev/metal-installer/{Schematic.Empty.Id}:v1.14.0",
            Image(spec => spec with { Talos = new ReleaseVersion(1, 14, 0) }).Reference
        );
        Assert.Equal(
            "mirror.internal/installer:v1.13.9",
            Image(spec => spec with { InstallerImage = "mirror.internal/installer:v1.13.9" }).Reference
        );
        Assert.Null(image.SchematicId);
    }

    [Fact]
    public void What_a_node_says_itself_goes_before_its_profile_and_that_before_the_cluster()
    {
        Assert.Null(Image(spec => spec with { Nodes = [spec.Nodes[0] with { InstallerImage = "own/installer:v1.13.9" }] }).Archive);
        Assert.Equal(
            "/p.tar",
            Image(spec =>
                spec with
                {
                    Nodes =
                    [
                        spec.Nodes[0] with
                        {
                            Layout = new ProfileSpec { Name = "p", InstallerArchive = "/p.tar" },
                        },
                    ],
                }
            ).Archive
        );
        Assert.Equal(
            "/n.tar",
            Image(spec =>
                spec with
                {
                    Nodes =
                    [
                        spec.Nodes[0] with
                        {
                            InstallerArchive = "/n.tar",
                            Layout = new ProfileSpec { Name = "p", InstallerArchive = "/p.tar" },
                        },
                    ],
                }
            ).Archive
        );
        Assert.Equal(
            ("base/installer:v1.13.9", Archive),
            Image(spec => spec with { InstallerImage = "base/installer:v1.13.9" }) is var image ? (image.Reference, image.Archive) : default
        );
    }

    [Fact]
    public void A_blank_machine_is_known_to_need_it_after_its_install()
    {
        var desired = Desired();
        var blank = Sample.Maintenance(desired.Spec.Nodes[0]);

        Assert.Null(UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, desired.Spec, desired.Spec.Nodes[0], blank, Local()));
        var action = UpgradePlanner.ForNode(UpgradeStage.AfterConfig, desired.Spec, desired.Spec.Nodes[0], blank, Local())!;
        Assert.Equal("upgrade to agave.tar, sent from here (181.2 MB)", action.Summary);
    }

    [Theory]
    [InlineData(NodeMode.Unreachable, true, Stock, true)]
    [InlineData(NodeMode.Configured, true, Stock, true)]
    [InlineData(NodeMode.Unreachable, true, Digest, false)]
    [InlineData(NodeMode.Unreachable, false, Stock, false)]
    public void A_resumed_day_0_plans_it_for_a_node_that_is_silent_or_installs(NodeMode mode, bool isDayZero, string noted, bool isPlanned)
    {
        var spec = Desired().Spec;
        var seen = new NodeObservation
        {
            Name = "cp1",
            Mode = mode,
            Stage = mode == NodeMode.Configured ? NodeStage.Installing : NodeStage.Unknown,
        };
        var local = Local() with
        {
            Bootstrap = new BootstrapRecord(null, Confirmed: !isDayZero),
            Upgraded = new Dictionary<string, UpgradeRecord> { ["cp1"] = new(noted, null) },
        };

        Assert.Null(UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, spec, spec.Nodes[0], seen, local));
        Assert.Equal(isPlanned, UpgradePlanner.ForNode(UpgradeStage.AfterConfig, spec, spec.Nodes[0], seen, local) is not null);
    }

    [Theory]
    [InlineData(null, null, null)]
    // no run here knows the node, and it shows no difference
    [InlineData(Digest, null, null)]
    [InlineData(Digest, "this boot", Digest)]
    // written, and not rebooted into
    [InlineData(Digest, "the boot before", null)]
    [InlineData("sha256:0b", null, "sha256:0b")]
    [InlineData(Stock, null, Stock)]
    public void What_it_runs_is_known_by_what_a_run_noted(string? noted, string? writtenIn, string? before)
    {
        foreach (var moment in Enum.GetValues<UpgradeStage>())
        {
            var action = Plan(
                Desired(),
                noted is null
                    ? Local()
                    : Local() with
                    {
                        Upgraded = new Dictionary<string, UpgradeRecord> { ["cp1"] = new(noted, writtenIn) },
                    },
                moment
            );
            Assert.Equal(
                before is null ? null : $"{before} -> agave.tar",
                action is null ? null : $"{Assert.Single(action.Changes).Before} -> {action.Changes[0].After}"
            );
        }
    }

    [Fact]
    public void An_extension_that_the_node_lacks_needs_it_whatever_was_noted()
    {
        var desired = Desired();
        desired = desired with { Spec = desired.Spec with { Extensions = ["local/agent"] } };

        Assert.Equal(
            "extensions.agent",
            Assert
                .Single(
                    Plan(
                        desired,
                        Local() with
                        {
                            Upgraded = new Dictionary<string, UpgradeRecord> { ["cp1"] = new(Digest, null) },
                        }
                    )!.Changes
                )
                .Path
        );
    }

    [Theory]
    [InlineData("agent", "agent", Digest, false)]
    [InlineData("agent", "agent", null, false)]
    [InlineData("agent", "agent", "sha256:0b", true)]
    [InlineData("agent", "agent", Stock, true)]
    [InlineData("agent", null, Digest, true)]
    // Nothing tells its system from a stock one.
    [InlineData(null, null, null, true)]
    public void A_wiped_machine_is_sent_it_unless_its_disk_boots_it_already(string? listed, string? runs, string? noted, bool isSent)
    {
        var spec = Desired().Spec with { Extensions = listed is null ? [] : [$"local/{listed}"] };
        var wiped = Sample.Maintenance(spec.Nodes[0]) with { Boot = new() { Extensions = runs is null ? [] : [new(runs, "1")] } };
        var local = noted is null
            ? Local()
            : Local() with
            {
                Upgraded = new Dictionary<string, UpgradeRecord> { ["cp1"] = new(noted, null) },
            };

        Assert.Equal(isSent, UpgradePlanner.ForNode(UpgradeStage.AfterConfig, spec, spec.Nodes[0], wiped, local) is not null);
    }

    [Fact]
    public void A_node_of_1_12_is_not_sent_an_image()
    {
        var desired = Desired();
        var refusal = UpgradeRefusals.Find(
            desired.Spec,
            desired.Spec.Nodes[0],
            UpgradePlannerTests.Seen(desired, new BootObservation(), "1.12.11")
        )!;

        Assert.Equal("Talos v1.12.11 does not support installer archives", refusal.Message);
        Assert.Null(
            UpgradeRefusals.Find(desired.Spec, desired.Spec.Nodes[0], UpgradePlannerTests.Seen(desired, new BootObservation(), "1.13.2"))
        );
    }

    [Fact]
    public void An_archive_that_cannot_be_used_is_a_warning_of_the_plan()
    {
        var desired = Desired();
        var local = new LocalObservation
        {
            Archives = new Dictionary<string, ArchiveObservation> { [Archive] = new(null, 0, "file not found") },
        };

        Assert.Contains(
            $"installer archive {Archive}: file not found; 'slipway up' will refuse to install or upgrade nodes "
                + "until you copy the file here, or build it with 'slipway extension installer'",
            Planner.Plan(desired, new ObservedState(new Dictionary<string, NodeObservation>(), new ClusterObservation(), local)).Warnings
        );
        Assert.Null(Plan(desired, local));
    }

    [Fact]
    public void The_first_system_has_the_official_extensions_so_that_its_NIC_can_receive_the_archive()
    {
        var image = Image(spec => spec with { Extensions = ["siderolabs/bnx2-bnx2x", "acme/tool"] });

        Assert.Equal(["siderolabs/bnx2-bnx2x"], image.ReferenceSchematic!.Extensions);
        Assert.Equal($"factory.talos.dev/metal-installer/{image.ReferenceSchematic.Id}:v1.13.9", image.Reference);
    }

    [Theory]
    [InlineData("0.1.0", Archive, true, false)]
    [InlineData("0.1.0", "/installer-v1.13.9-xdp99.0.0-00000000.tar", false, true)]
    [InlineData("99.0.0", Archive, false, false)]
    public void An_old_filter_is_a_warning_until_the_spec_names_a_newer_one(string version, string archive, bool warns, bool upgrades)
    {
        var desired = Desired();
        var node = desired.Spec.Nodes[0] with { Labels = new Dictionary<string, string> { ["slipway/role"] = "validator" } };
        var spec = desired.Spec with
        {
            Nodes = [node],
            InstallerArchive = archive,
            Xdp = new XdpSpec { Mode = FilterMode.Observe },
        };
        var seen = UpgradePlannerTests.Seen(desired, new BootObservation { Extensions = [new("slipway-xdp", version)] });
        var observed = new ObservedState(new Dictionary<string, NodeObservation> { [node.Name] = seen }, new ClusterObservation(), Local());

        var warnings = UpgradeWarnings.Find(desired with { Spec = spec }, observed);

        Assert.Equal(warns, warnings.Any(warning => warning.Contains($"slipway-xdp {version} is older than", StringComparison.Ordinal)));
        Assert.Equal(upgrades, UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, spec, node, seen, Local()) is not null);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("0a", false)]
    public void An_image_of_the_factory_after_a_system_with_other_keys_is_a_warning(string? schematic, bool warns)
    {
        var desired = Desired();
        var node = desired.Spec.Nodes[0];
        var spec = desired.Spec with
        {
            Nodes = [node],
            InstallerArchive = null,
            InstallerImage = null,
            SecureBoot = true,
            Talos = new(1, 14, 9),
        };
        var seen = UpgradePlannerTests.Seen(desired, new BootObservation { SecureBoot = true, SchematicId = schematic });
        var observed = new ObservedState(new Dictionary<string, NodeObservation> { [node.Name] = seen }, new ClusterObservation(), Local());

        var warnings = UpgradeWarnings.Find(desired with { Spec = spec }, observed);

        Assert.Equal(warns, warnings.Any(warning => warning.Contains("enrolled in the firmware", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("quiet", false, null, true, null)]
    [InlineData("quiet nosmt", false, null, false, "has no record that")]
    [InlineData("quiet", true, "0a", true, "enrolled in the firmware")]
    [InlineData("quiet", true, null, true, null)]
    public void Without_a_record_a_built_archive_is_judged_by_what_the_node_shows(
        string cmdline,
        bool secureBoot,
        string? schematic,
        bool upgrades,
        string? warning
    )
    {
        var desired = Desired();
        var node = desired.Spec.Nodes[0] with
        {
            Layout = new ProfileSpec { Name = "p", KernelArgs = ["nosmt"] },
        };
        var spec = desired.Spec with { Nodes = [node], SecureBoot = secureBoot };
        var archive = "/" + InstallerTag.For(NodeImage.Select(spec, node), null).FileName;
        spec = spec with { InstallerArchive = archive };
        var local = new LocalObservation { Archives = new Dictionary<string, ArchiveObservation> { [archive] = new(Digest, 1, null) } };
        var boot = new BootObservation
        {
            Cmdline = cmdline,
            SchematicId = schematic,
            Extensions = [new("slipway-xdp", "99.0.0")],
        };
        var seen = UpgradePlannerTests.Seen(desired, boot);
        var observed = new ObservedState(new Dictionary<string, NodeObservation> { [node.Name] = seen }, new ClusterObservation(), local);

        var warnings = UpgradeWarnings.Find(desired with { Spec = spec }, observed).ToList();

        Assert.Equal(upgrades, UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, spec, node, seen, local) is not null);
        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, text => Assert.Contains(warning!, text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_filter_that_is_left_from_a_former_role_is_a_warning()
    {
        var desired = UpgradePlannerTests.Desired();
        var seen = UpgradePlannerTests.Seen(desired, new BootObservation { Extensions = [new("slipway-xdp", "0.1.0")] });
        var observed = new ObservedState(new Dictionary<string, NodeObservation> { ["cp1"] = seen }, new ClusterObservation(), Local());

        Assert.Contains($"so it is not {Stock}", Assert.Single(UpgradeWarnings.Find(desired, observed)), StringComparison.Ordinal);
    }

    private static DesiredState Desired()
    {
        var desired = UpgradePlannerTests.Desired();
        return desired with { Spec = desired.Spec with { InstallerArchive = Archive } };
    }

    private static NodeImage Image(Func<ClusterSpec, ClusterSpec> change) =>
        change(Desired().Spec) is var spec ? NodeImage.Select(spec, spec.Nodes[0]) : null!;

    private static LocalObservation Local() =>
        new() { Archives = new Dictionary<string, ArchiveObservation> { [Archive] = new(Digest, 181_200_000, null) } };

    private static PlannedAction? Plan(DesiredState desired, LocalObservation local, UpgradeStage moment = UpgradeStage.BeforeConfig) =>
        UpgradePlanner.ForNode(
            moment,
            desired.Spec,
            desired.Spec.Nodes[0],
            UpgradePlannerTests.Seen(desired, new BootObservation()) with
            {
                BootId = "this boot",
            },
            local
        );
}
