using System.Globalization;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>'up' endangers neither etcd nor a machine that is not the node's.</summary>
public sealed class UpGuardTests : RunTestBase
{
    private static readonly PlannedAction s_change = PlannedAction.Update("cp1", "change") with { Phase = PhaseIds.ControlPlanes };

    [Fact]
    public async Task Two_etcd_clusters_refuse_both_the_plan_and_the_run()
    {
        await UpAsync();
        var fleet = await SplitOffAsync(Fake.Nodes["cp3"]);
        var runner = Fake.Operations() with { Ports = Fake.Operations().Ports with { Fleet = fleet } };

        var proposal = await runner.PlanAsync(UpOperation.Create(), Cancel);
        var error = await Assert.ThrowsAsync<SlipwayException>(() => runner.RunAsync(UpOperation.Create(), Cancel));

        Assert.Contains("two etcd clusters", error.Message, StringComparison.Ordinal);
        Assert.Equal((PhaseIds.Connect, error.Message), (error.Phase, proposal.Refusal?.Message));
    }

    [Theory]
    [InlineData(2, ActionCost.Reboot, true)]
    [InlineData(2, ActionCost.Upgrade, true)]
    [InlineData(2, ActionCost.Live, false)]
    [InlineData(3, ActionCost.Reboot, false)]
    public void One_of_two_control_planes_is_not_rebooted(int controlPlanes, ActionCost cost, bool isDeferred)
    {
        var desired = Sample.Desired(controlPlanes);

        Assert.Equal(isDeferred, DeferralRule.Find(desired, Sample.Converged(desired), [s_change with { Cost = cost }]) is not null);
    }

    [Fact]
    public void Another_CNI_is_not_replaced_while_a_control_plane_cannot_reboot()
    {
        var desired = Sample.Desired(controlPlanes: 2);
        PlannedAction[] actions =
        [
            s_change with
            {
                Phase = PhaseIds.Cni,
                Target = "release/cilium",
            },
            s_change with
            {
                Phase = PhaseIds.OldRules,
                Cost = ActionCost.Reboot,
            },
        ];

        var deferral = DeferralRule.Find(desired, Sample.Converged(desired), actions);

        Assert.NotNull(deferral);
        Assert.Contains("only works after", DeferralRule.FindRefusal(deferral, actions)?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, FailureReason.Unreachable, 2)]
    [InlineData(true, FailureReason.Unsafe, 1)]
    public async Task While_a_member_is_down_neither_control_planes_nor_network_settings_change(
        bool changesCilium,
        FailureReason reason,
        int workerConfigs
    )
    {
        await UpAsync();
        const string Document = "---\napiVersion: v1alpha1\nkind: TimeSyncConfig\nenabled: true\n";
        var configs = Fake.Desired.Configs.ToDictionary(pair => pair.Key, pair => new Sensitive(pair.Value.Reveal() + Document));
        Fake.Desired = Fake.Desired with { Configs = configs };
        if (changesCilium)
        {
            Fake.Desired.CiliumValues["policyEnforcementMode"] = "never";
        }

        Fake.Nodes["cp3"].IsDead = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains("the control plane cp3 does not respond", error.Message, StringComparison.Ordinal);
        Assert.Equal((reason, 1, workerConfigs), (error.Reason, Fake.Nodes["cp1"].Applies, Fake.Nodes["w1"].Applies));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Bootstrap_permission_is_recorded_only_on_request_and_only_by_the_first_plan(bool allowBootstrap)
    {
        var file = new BootstrapFile(Fake.Folder);
        var up = UpOperation.Create(allowBootstrap);
        using var folderLock = RunLock.Acquire(Fake.Folder);

        await up(Fake.Operations().ReadOnlyContext(), Cancel);
        Assert.Equal(allowBootstrap, file.Read() is not null);

        File.Delete(file.Path);
        await up(Fake.Operations().ReadOnlyContext(), Cancel);
        Assert.Null(file.Read());
    }

    [Fact]
    public async Task A_swapped_machine_is_noticed_as_soon_as_it_has_booted()
    {
        Fake.OnApply = node => node.Uuid = node.Spec.Name == "w1" ? "another" : node.Uuid;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.WrongNode, PhaseIds.InstallWorkers), (error.Reason, error.Phase));
    }

    [Fact]
    public async Task A_closed_window_stops_the_run_in_its_preflight()
    {
        await UpAsync();
        var day = Fake.Time.GetUtcNow().AddDays(2).ToString("ddd", CultureInfo.InvariantCulture);
        var closed = MaintenanceWindow.Read($"{day} 02:00-03:00 UTC")!;
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { MaintenanceWindows = [closed] } };
        Fake.Options = Fake.Options with { KeepsWindows = true };
        var config = Fake.Nodes["w1"].Config!.Reveal();
        Fake.Nodes["w1"].Config = new(config.Replace("machine:\n", "machine:\n    env: {NEEDS: reboot}\n", StringComparison.Ordinal));

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((PhaseIds.Preflight, $"a maintenance window: {closed}"), (error.Phase, error.Expected));
    }

    [Fact]
    public void A_machine_at_the_maintenance_address_needs_the_fingerprint_and_the_identity_or_disk_of_the_node()
    {
        var node = Fake.Nodes["w1"].Spec with { MaintenanceAddress = "10.0.9.1" };
        var anonymous = node with { Identity = new() };
        var blank = Sample.Maintenance(node);

        Assert.Equal(NodeMode.Maintenance, MaintenanceAddressCheck.Judge(anonymous, blank).Mode);
        Assert.Equal(
            FailureReason.UntrustedPeer,
            MaintenanceAddressCheck.Judge(node, blank with { Fingerprint = "another" }).Failure?.Reason
        );
        Assert.NotNull(MaintenanceAddressCheck.Judge(node, blank with { Uuid = "another" }).OtherAtLease);
        Assert.NotNull(MaintenanceAddressCheck.Judge(anonymous, blank with { Disks = [] }).OtherAtLease);
        Assert.NotNull(MaintenanceAddressCheck.Judge(anonymous with { Install = new() { Disk = "/dev/sda" } }, blank).OtherAtLease);
    }

    [Fact]
    public void Each_mark_of_a_machine_is_compared()
    {
        var node = Fake.Nodes["w1"].Spec with
        {
            Identity = new()
            {
                Uuid = "U",
                Serial = "S",
                Mac = "52:54:00:00:00:01",
            },
        };
        var other = Sample.Configured(Fake.Desired, Fake.Nodes["cp1"].Spec);

        Assert.Equal(["UUID", "serial number", "MAC", "role"], NodeIdentityCheck.Mismatches(node, other).Select(mismatch => mismatch.Mark));
    }

    [Fact]
    public void A_disk_is_recognized_by_its_size_and_serial_number_or_else_its_device()
    {
        var disk = new PlannedDisk("/dev/sda", "S", 100, Lost: null, Volume: null);
        var anonymous = disk with { Serial = null };

        Assert.True(disk.IsSame(disk with { Device = "/dev/sdb" }));
        Assert.False(disk.IsSame(disk with { Serial = "T" }));
        Assert.False(disk.IsSame(disk with { Size = 200 }));
        Assert.False(anonymous.IsSame(anonymous with { Device = "/dev/sdb" }));
    }

    /// <summary>Returns a fleet in which this control plane leads an etcd cluster of its own.</summary>
    private async Task<ITalosFleet> SplitOffAsync(FakeNode node)
    {
        node.HasOldEtcd = true;
        var status = await node.EtcdStatusAsync(Cancel) with { LeaderId = "old" };
        IReadOnlyList<EtcdMember> members = [new("old", node.Spec.Name, [], IsLearner: false)];
        var alone = Stub.Create<ITalosNode>(
            (call, args) =>
                call.Name switch
                {
                    nameof(ITalosNode.EtcdStatusAsync) => Task.FromResult(status),
                    nameof(ITalosNode.EtcdMembersAsync) => Task.FromResult(members),
                    _ => call.Invoke(node, args),
                }
        );
        return Stub.Create<ITalosFleet>(
            (call, args) => args is [NodeSpec spec] && spec.Name == node.Spec.Name ? alone : call.Invoke(Fake, args)
        );
    }
}
