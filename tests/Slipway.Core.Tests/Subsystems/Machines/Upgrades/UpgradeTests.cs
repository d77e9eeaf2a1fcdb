using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

public sealed class UpgradeTests : IAsyncLifetime
{
    private readonly FakeCluster _world = new(controlPlanes: 3, workers: 6);

    public async ValueTask InitializeAsync()
    {
        await _world.UpAsync(TestContext.Current.CancellationToken);
        foreach (var node in _world.Nodes.Values)
        {
            node.Boot = new BootObservation { Cmdline = "pti=on slab_nomerge", Uki = true };
        }

        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { Talos = new ReleaseVersion(1, 14, 0) } };
    }

    public ValueTask DisposeAsync()
    {
        _world.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Every_node_is_upgraded_once_control_planes_first_and_a_second_run_does_nothing()
    {
        var order = new List<string>();
        _world.OnNodeUpgrade = node => order.Add(node.Spec.Name);

        var first = await UpAsync();
        var second = await UpAsync();

        Assert.Equal(["cp1", "cp2", "cp3"], order.Take(3));
        Assert.All(_world.Nodes.Values, node =>
            Assert.Equal([$"factory.talos.dev/metal-installer/{Schematic.Empty.Id}:v1.14.0"], node.UpgradedTo)
        );
        Assert.Equal(9, first.Done.Count);
        Assert.Empty(second.Done);
    }

    [Fact]
    public async Task Never_two_control_planes_and_never_more_workers_than_allowed_are_away_at_a_time()
    {
        var (controlPlanes, workers) = (0, 0);
        _world.OnNodeUpgrade = node =>
        {
            // The one that is about to go down is not away yet.
            controlPlanes = Math.Max(
                controlPlanes,
                1 + _world.Nodes.Values.Count(other => other != node && other.Away && other.Spec.Role == NodeRole.ControlPlane)
            );
            workers = Math.Max(
                workers,
                _world.Nodes.Values.Count(other => other != node && other.Away && other.Spec.Role == NodeRole.Worker)
            );
        };

        await UpAsync();

        Assert.Equal(1, controlPlanes);
        Assert.InRange(workers, 0, 3);
    }

    [Fact]
    public async Task A_control_plane_is_not_taken_down_while_another_is_no_member()
    {
        _world.Nodes["cp3"].EtcdMember = false;
        _world.Nodes["cp3"].StillListed = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "cp1", "upgrade"), (error.Reason, error.Node, error.Phase));
        Assert.Equal("cp3: not up", error.Found);
        Assert.All(_world.Nodes.Values, node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task A_control_plane_is_not_taken_down_while_the_etcd_of_another_is_far_behind()
    {
        _world.Nodes["cp3"].RaftIndex = 100;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "cp1"), (error.Reason, error.Node));
        Assert.Equal("cp3: its etcd is 9900 entries behind", error.Found);
        Assert.All(_world.Nodes.Values, node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task A_control_plane_is_not_taken_down_while_the_etcd_of_another_answers_only_in_part()
    {
        _world.Nodes["cp3"].ListsMembers = false;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "cp1"), (error.Reason, error.Node));
        Assert.All(_world.Nodes.Values, node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task Etcd_is_saved_for_the_owner_alone_before_the_first_control_plane_goes_down()
    {
        var (path, saved) = ("", false);
        _world.OnNodeUpgrade = _ =>
        {
            path = Directory.EnumerateFiles(_world.Folder.Runs, "etcd-upgrade.db", SearchOption.AllDirectories).Single();
            saved = File.Exists(path);
            _world.OnNodeUpgrade = null;
        };

        await UpAsync();

        Assert.True(saved);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        Assert.Equal(_world.Nodes["cp1"].Snapshot, await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task No_control_plane_is_touched_when_etcd_cannot_be_saved()
    {
        foreach (var node in _world.Nodes.Values)
        {
            // Cut off on its way.
            node.Snapshot = node.Snapshot[..^100];
        }

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "upgrade"), (error.Reason, error.Phase));
        Assert.All(_world.Nodes.Values, node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task A_run_for_one_node_changes_no_other()
    {
        _world.Desired = _world.Desired with { Scope = new HashSet<string> { "w2" } };

        var run = await UpAsync();

        Assert.All(run.Done, action => Assert.Equal("w2", action.Target));
        Assert.Equal(["w2"], _world.Nodes.Values.Where(node => node.UpgradedTo.Count > 0).Select(node => node.Spec.Name));
    }

    [Fact]
    public async Task Nothing_begins_when_one_upgrade_would_drop_an_extension()
    {
        _world.Nodes["w4"].Boot = _world.Nodes["w4"].Boot! with { Extensions = [new InstalledExtension("nvme-cli", "1")] };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "w4"), (error.Reason, error.Node));
        Assert.Contains("would remove the extension nvme-cli", error.Message, StringComparison.Ordinal);
        Assert.All(_world.Nodes.Values, node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task A_connection_that_breaks_is_tried_again_and_the_node_is_upgraded_once()
    {
        _world.Nodes["cp2"].UpgradesToLose = 2;

        await UpAsync();

        Assert.Single(_world.Nodes["cp2"].UpgradedTo);
    }

    [Fact]
    public async Task A_node_that_boots_its_former_image_again_ends_the_run_before_the_next_is_touched()
    {
        _world.Nodes["cp1"].FallsBack = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Rejected, "cp1"), (error.Reason, error.Node));
        Assert.Equal("talos: v1.13.9 instead of v1.14.0", error.Found);
        Assert.All(_world.Nodes.Values.Where(node => node.Spec.Name != "cp1"), node => Assert.Empty(node.UpgradedTo));
    }

    /// <summary>Same Talos, an installer from elsewhere: nothing but the boot entry tells.</summary>
    [Fact]
    public async Task A_boot_entry_that_is_still_the_former_one_ends_the_run_and_the_next_run_tries_again()
    {
        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with { Talos = new ReleaseVersion(1, 13, 9), InstallerImage = "registry.example/own:v1.13.9" },
            Configs = _world.Desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node => new Sensitive(
                    Sample
                        .Config(node)
                        .Replace("    token", "    install: {image: registry.example/own:v1.13.9}\n    token", StringComparison.Ordinal)
                )
            ),
        };
        foreach (var node in _world.Nodes.Values)
        {
            node.Config = new Sensitive(
                Sample
                    .Config(node.Spec)
                    .Replace("    token", "    install: {image: registry.example/old:v1.13.9}\n    token", StringComparison.Ordinal)
            );
            node.Boot = node.Boot! with { Entry = "Talos-v1.13.9.efi" };
        }

        var first = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Rejected, "cp1"), (first.Reason, first.Node));
        Assert.Contains("boot entry Talos-v1.13.9.efi, as before the upgrade", first.Found, StringComparison.Ordinal);
        Assert.Equal("cp1", second.Node);
        Assert.Equal(2, _world.Nodes["cp1"].UpgradedTo.Count);
        Assert.All(_world.Nodes.Values.Where(node => node.Spec.Name != "cp1"), node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task An_extension_that_is_gone_after_an_upgrade_is_named_and_ends_the_run()
    {
        var spec = _world.Desired.Spec;
        _world.Desired = _world.Desired with { Spec = spec with { Extensions = ["siderolabs/nvme-cli"] } };
        foreach (var node in _world.Nodes.Values)
        {
            node.Boot = node.Boot! with { Extensions = [new InstalledExtension("nvme-cli", "1")] };
        }

        _world.OnReboot = node => node.Boot = node.Boot! with { Extensions = [] };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Rejected, "cp1"), (error.Reason, error.Node));
        Assert.Contains("the new image lacks the extension nvme-cli", error.Message, StringComparison.Ordinal);
        Assert.Single(_world.Nodes.Values, node => node.UpgradedTo.Count > 0);
    }

    [Fact]
    public async Task Validators_go_down_one_by_one_after_all_other_workers()
    {
        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with
            {
                Nodes =
                [
                    .. _world.Desired.Spec.Nodes.Select(node => node.Name is "w1" or "w2" or "w3" ? node with { Profile = "rpc" } : node),
                ],
            },
        };
        var (order, together) = (new List<string>(), 0);
        _world.OnNodeUpgrade = node =>
        {
            order.Add(node.Spec.Name);
            together = node.Spec.Name is "w1" or "w2" or "w3"
                ? Math.Max(together, _world.Nodes.Values.Count(other => other.Away))
                : together;
        };

        await UpAsync();

        Assert.Equal(["w1", "w2", "w3"], order.TakeLast(3));
        Assert.Equal(0, together);
    }

    [Fact]
    public async Task Outside_its_maintenance_windows_a_cluster_is_left_as_it_is_unless_the_operator_says_so()
    {
        var now = _world.Time.GetUtcNow();
        var closed = $"{now.AddDays(2):ddd} 02:00-03:00 UTC";
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { MaintenanceWindows = [MaintenanceWindow.Read(closed)!] } };

        _world.Options = _world.Options with { KeepsWindows = true };
        var refused = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        _world.Options = _world.Options with { KeepsWindows = false };
        var run = await UpAsync();

        Assert.Equal((FailureReason.Unsafe, "preflight"), (refused.Reason, refused.Phase));
        Assert.Equal($"a maintenance window: {closed}", refused.Expected);
        Assert.Equal(9, run.Done.Count);
    }

    [Fact]
    public async Task A_reboot_waits_for_a_maintenance_window_too()
    {
        var closed = $"{_world.Time.GetUtcNow().AddDays(2):ddd} 02:00-03:00 UTC";
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { MaintenanceWindows = [MaintenanceWindow.Read(closed)!] } };
        var look = _world.Context(new ReadOnlyJournal(""));
        var reboots = await NodeReboots.PrepareAsync(look, [_world.Nodes["w1"].Spec], TestContext.Current.CancellationToken);

        Assert.Null(RefusedPlan.FindClosedWindow(look, reboots.Plan));
        _world.Options = _world.Options with { KeepsWindows = true };
        var refusal = RefusedPlan.FindClosedWindow(_world.Context(new ReadOnlyJournal("")), reboots.Plan)!;

        Assert.Equal($"a maintenance window: {closed}", refusal.Expected);
        Assert.Contains("--ignore-windows", refusal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_kernel_argument_that_did_not_arrive_is_named_and_ends_the_run()
    {
        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with
            {
                Nodes =
                [
                    .. _world.Desired.Spec.Nodes.Select(node =>
                        node with
                        {
                            Layout = new ProfileSpec { Name = "p", KernelArgs = ["nowatchdog"] },
                        }
                    ),
                ],
            },
        };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Rejected, "cp1"), (error.Reason, error.Node));
        Assert.StartsWith("cp1 lacks the kernel argument nowatchdog (the node booted without", error.Found, StringComparison.Ordinal);
        Assert.Single(_world.Nodes.Values, node => node.UpgradedTo.Count > 0);
    }

    [Fact]
    public async Task Kernel_arguments_that_no_upgrade_brings_fail_the_verification_and_are_told_once()
    {
        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with
            {
                Nodes =
                [
                    .. _world.Desired.Spec.Nodes.Select(node =>
                        node.Name == "cp1"
                            ? node with
                            {
                                Layout = new ProfileSpec { Name = "p", KernelArgs = ["nowatchdog", "iommu.passthrough=1"] },
                            }
                            : node
                    ),
                ],
            },
        };
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        // No other node waits for an upgrade, or the run would stop before it.
        foreach (var node in _world.Nodes.Values)
        {
            node.Talos = new ReleaseVersion(1, 14, 0);
        }

        var failed = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var status = await ClusterStatus.JudgeAsync(
            _world.Context(new ReadOnlyJournal("")),
            checkups: true,
            TestContext.Current.CancellationToken
        );

        Assert.True(
            failed.Message.StartsWith(
                "verification failed: cp1 lacks 2 kernel arguments: nowatchdog, iommu.passthrough=1 (",
                StringComparison.Ordinal
            ),
            failed.Message
        );
        Assert.Single(status.Pending.Warnings.Concat(status.Pending.Problems.Select(problem => problem.Found)), told =>
            told.Contains("nowatchdog", StringComparison.Ordinal)
        );
    }

    private Task<RunReport> UpAsync() => _world.UpAsync(TestContext.Current.CancellationToken);
}
