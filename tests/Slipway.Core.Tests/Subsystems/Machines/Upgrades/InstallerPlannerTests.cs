using Slipway.Core.Daemon;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Rules;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>The installer that 'up' builds for validator nodes when the spec names none.</summary>
public sealed class InstallerPlannerTests
{
    private const string BootId = "the current boot";

    private DesiredState _desired = Sample.Desired(1, 2);

    private LocalObservation _local = new();

    private BootObservation _boot = new() { Cmdline = "nosmt", Extensions = [new(FilterExtension.Name, FilterExtension.Version)] };

    public InstallerPlannerTests()
    {
        var workers = Spec.Workers.Select(node => node with { Profile = "agave", KernelArgs = ["nosmt"] });
        Spec = Spec with
        {
            Nodes = [.. Spec.ControlPlanes, .. workers],
            Xdp = new() { Mode = FilterMode.Observe },
        };
    }

    private ClusterSpec Spec
    {
        get => _desired.Spec;
        set => _desired = _desired with { Spec = value };
    }

    private NodeImage Image => NodeImage.Select(Spec, Spec.Nodes[1]);

    [Fact]
    public void Blank_workers_share_one_build_that_is_planned_until_the_file_exists()
    {
        var blank = Sample.Blank(_desired);
        var built = new LocalObservation
        {
            Archives = new Dictionary<string, ArchiveObservation> { [Image.Archive!] = new("sha256:0a", 1, null) },
        };

        var plan = Planner.Plan(_desired, blank);

        Assert.Equal($"installers {Image.Name}", $"{plan.Actions[0].Phase} {plan.Actions[0].Target}");
        Assert.Single(plan.Actions, action => action.Phase == PhaseIds.Installers);
        Assert.DoesNotContain(plan.Warnings, warning => warning.Contains("installer", StringComparison.Ordinal));
        Assert.Empty(InstallerPlanner.Plan(_desired, blank with { Local = built }));
        Assert.Empty(InstallerPlanner.Plan(_desired with { Scope = new HashSet<string> { "cp1" } }, blank));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("sha256:0a")]
    [InlineData(UpgradeRecord.Former)]
    public void A_node_with_the_wanted_contents_needs_neither_the_file_nor_a_record_of_its_inputs(string? recorded)
    {
        Record(recorded);

        Assert.Empty(Plan());
    }

    [Fact]
    public void A_removed_argument_is_found_by_the_record_and_an_added_one_without_it()
    {
        Record(Image.Name);
        Assert.Empty(Plan());

        Spec = Spec with { Nodes = [.. Spec.Nodes.Select(node => node with { KernelArgs = [] })] };
        Assert.Equal([Image.Name, "w1"], Plan().Select(action => action.Target));

        Record(null);
        Spec = Spec with { Nodes = [.. Spec.Nodes.Select(node => node with { KernelArgs = ["nosmt", "nowatchdog"] })] };
        Assert.Equal([Image.Name, "w1", "w2"], Plan().Select(action => action.Target));
    }

    [Theory]
    [InlineData("sha256:0a", false)]
    [InlineData("sha256:0b", true)]
    public void Naming_the_archive_that_up_built_reboots_the_node_only_if_the_file_has_changed(string digest, bool reboots)
    {
        var archive = Image.Archive!;
        var seen = Observe().Nodes["w1"];
        var built = new LocalObservation
        {
            Archives = new Dictionary<string, ArchiveObservation> { [archive] = new("sha256:0a", 1, null) },
        };
        var mark = RollbackRules.CreateMark(
            UpgradeStage.BeforeConfig,
            Spec,
            Spec.Nodes[1],
            seen with
            {
                Boot = new(),
                BootId = "earlier",
            },
            built
        );
        var local = new LocalObservation
        {
            Archives = new Dictionary<string, ArchiveObservation> { [archive] = new(digest, 1, null) },
            Upgraded = new Dictionary<string, UpgradeRecord> { ["w1"] = new(mark.Image, WrittenIn: null) { Mark = mark } },
        };
        Spec = Spec with { InstallerArchive = archive };

        var upgrade = UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, Spec, Spec.Nodes[1], seen, local);
        var wiped = seen with { Mode = NodeMode.Maintenance };

        Assert.Equal(reboots, upgrade is not null);
        Assert.Equal(!reboots, ImageDifferences.BootsArchive(Spec, Spec.Nodes[1], wiped, local));
    }

    [Fact]
    public void A_newer_Slipway_shows_the_upgrade_of_the_filter_unless_the_spec_pins_its_version()
    {
        _boot = _boot with { Extensions = [new(FilterExtension.Name, "0.6.0")] };

        var change = Assert.Single(Plan()[1].Changes);
        Assert.Equal($"0.6.0 v{FilterExtension.Version}", $"{change.Before} {change.After}");

        Spec = Spec with { Xdp = Spec.Xdp with { Version = new(0, 6, 0) } };
        Assert.Empty(Plan());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_upgrade_that_adds_an_extension_also_lists_the_new_kernel_arguments(bool isPushed)
    {
        Record(Image.Name);
        Spec = Spec with { InstallerImage = isPushed ? $"registry.example/installer:{InstallerTag.Find(Image.Name)}" : null };
        _boot = new() { Cmdline = "quiet" };

        var upgrade = Plan().First(action => action.Target == "w1");

        Assert.Equal([FilterExtension.Name, "nosmt"], upgrade.Changes.Select(change => change.After));
    }

    [Fact]
    public void An_older_Slipway_calls_the_change_of_the_filter_a_downgrade()
    {
        _boot = _boot with { Extensions = [new(FilterExtension.Name, "99.0.0")] };

        Assert.Equal("xdp.version", Plan()[1].Downgrade?.Setting);
    }

    [Fact]
    public void The_checksum_of_a_spec_does_not_depend_on_the_filter_that_comes_with_Slipway() =>
        Assert.Equal(
            SpecChecksum.Hash([Sample.Config(Spec.Nodes[1]), $"w1 v1.13.9-xdp-{InstallerTag.Find(Image.Name)!.Settings}"]),
            SpecChecksum.ForNode(_desired, Spec.Nodes[1])
        );

    [Fact]
    public void A_node_keeps_its_image_while_the_filter_is_off_unless_the_spec_drops_the_extension()
    {
        Spec = Spec with { Xdp = new() };
        Assert.Empty(Plan());

        Spec = Spec with { DropExtensions = [FilterExtension.Name] };
        Assert.Equal(["w1", "w2"], Plan().Select(action => action.Target));
    }

    [Theory]
    [InlineData]
    [InlineData("nosmt")]
    public void A_removed_argument_is_found_while_the_filter_is_off(params string[] remaining)
    {
        _boot = _boot with { Cmdline = "nosmt nowatchdog" };
        SetArguments("nosmt", "nowatchdog");
        Record(InstallerTag.For(Image, new(0, 6, 0)).FileName);
        Spec = Spec with { Xdp = new() };
        Assert.Empty(Plan());

        SetArguments(remaining);
        Assert.Equal(["w1"], Plan().Select(action => action.Target));
        Assert.Contains("dropExtensions", Assert.Single(UpgradeRefusals.Find(_desired, Observe())).Hint, StringComparison.Ordinal);

        Spec = Spec with { DropExtensions = [FilterExtension.Name] };
        Assert.Contains("w1", Plan().Select(action => action.Target));
    }

    [Fact]
    public void Another_Talos_version_is_found_while_the_filter_is_off()
    {
        Spec = Spec with { Xdp = new(), Talos = new(1, 13, 10) };

        Assert.Contains("w1", Plan().Select(action => action.Target));
    }

    [Fact]
    public void An_added_argument_is_found_while_the_filter_is_off()
    {
        Spec = Spec with { Xdp = new() };
        SetArguments("nosmt", "nowatchdog");

        Assert.Equal(["w1", "w2"], Plan().Select(action => action.Target));
    }

    [Fact]
    public void An_upgrade_that_was_interrupted_before_its_reboot_is_planned_again()
    {
        Record(Image.Name, writtenIn: BootId);

        Assert.Equal([Image.Name, "w1"], Plan().Select(action => action.Target));
    }

    [Fact]
    public void An_upgrade_that_was_rolled_back_is_planned_again()
    {
        Record(UpgradeRecord.Former, left: Image.Name);

        Assert.Equal([Image.Name, "w1"], Plan().Select(action => action.Target));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_advice_for_an_old_filter_names_the_build_command_only_for_a_named_installer(bool isNamed)
    {
        var xdp = new XdpSpec
        {
            Mode = FilterMode.Guard,
            Quarantine = true,
            Version = new(0, 3, 0),
        };
        Spec = Spec with { Xdp = xdp, InstallerArchive = isNamed ? "a.tar" : null };

        string?[] hints =
        [
            FilterRules.CheckQuarantine(Spec, "cluster.yaml").First().Hint,
            ImageRefusals.Find(_desired, Observe()).First().Hint,
        ];

        Assert.All(hints, hint => Assert.Equal(isNamed, hint!.Contains(InstallerTag.Command, StringComparison.Ordinal)));
    }

    [Fact]
    public void Talos_before_1_13_gets_no_build_and_is_refused_before_its_installation()
    {
        Spec = Spec with { Talos = new ReleaseVersion(1, 12, 11) };
        var blank = Sample.Blank(_desired);

        Assert.Empty(InstallerPlanner.Plan(_desired, blank));
        var refusals = UpgradeRefusals.Find(_desired, blank).ToList();
        Assert.Equal(["w1", "w2"], refusals.SelectMany(refusal => refusal.Nodes));
        Assert.Contains(InstallerTag.PushCommand, refusals[0].Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void The_daemon_leaves_a_build_to_an_operator()
    {
        _boot = new();

        var reason = new RepairRules(_desired, Observe(), new DaemonRecord()).FindOperatorReason(Plan()[0]);

        Assert.Equal("the daemon builds no installer", reason);
    }

    private void SetArguments(params string[] arguments) =>
        Spec = Spec with { Nodes = [.. Spec.ControlPlanes, .. Spec.Workers.Select(node => node with { KernelArgs = arguments })] };

    private void Record(string? image, string? writtenIn = null, string? left = null) =>
        _local = image is null
            ? new()
            : new() { Upgraded = new Dictionary<string, UpgradeRecord> { ["w1"] = new(image, writtenIn) { Left = left } } };

    private ObservedState Observe()
    {
        var converged = Sample.Converged(_desired);
        var nodes = converged.Nodes.ToDictionary(
            pair => pair.Key,
            pair => pair.Key == "cp1" ? pair.Value : pair.Value with { Boot = _boot, BootId = BootId }
        );
        return converged with { Nodes = nodes, Local = converged.Local with { Upgraded = _local.Upgraded } };
    }

    private List<PlannedAction> Plan() =>
        [
            .. Planner
                .Plan(_desired, Observe())
                .Actions.Where(action => action.Phase == PhaseIds.Installers || action.Cost == ActionCost.Upgrade),
        ];
}
