using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Execution;

/// <summary>Somebody else upgrades the same cluster at the same time, from another machine.</summary>
public sealed class TwoOperatorsTests : IAsyncLifetime
{
    private const string Image =
        "factory.talos.dev/metal-installer/376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba:v1.14.0";

    private readonly FakeCluster _world = new(controlPlanes: 3, workers: 2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _world.UpAsync(Cancel);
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
    public async Task A_node_that_they_upgraded_since_the_plan_is_left_as_it_is()
    {
        var cp3 = _world.Nodes["cp3"];
        _world.OnNodeUpgrade = node => _ = node.Spec.Name == "cp1" && cp3.UpgradedTo.Count == 0 ? UpgradeAsync(cp3) : null;

        await _world.UpAsync(Cancel);

        Assert.All(_world.Nodes.Values, node => Assert.Single(node.UpgradedTo));
        Assert.Single(_world.Work.Log, line => line == "cp3 reboots");
    }

    [Fact]
    public async Task A_node_that_they_upgrade_while_it_is_drained_is_not_installed_a_second_time()
    {
        var w1 = _world.Nodes["w1"];
        _world.Work.Put("w1", "web");
        _world.Work.Denied["web"] = () =>
        {
            _ = w1.UpgradedTo.Count == 0 ? UpgradeAsync(w1) : null;
            return w1.Away ? "a budget allows no disruption" : null;
        };

        await _world.UpAsync(Cancel);

        Assert.Single(w1.UpgradedTo);
        Assert.Single(_world.Work.Log, line => line == "w1 reboots");
        Assert.Empty(_world.Work.Cordons);
    }

    [Fact]
    public async Task A_control_plane_does_not_reboot_while_they_have_taken_another_one_down()
    {
        var away = 0;
        _world.OnNodeUpgrade = node => _ = node.Spec.Name == "cp1" ? _world.Nodes["cp2"].RebootAsync(Cancel) : null;
        _world.OnReboot = node =>
            away = Math.Max(
                away,
                _world.Nodes.Values.Count(other => other != node && other.Away && other.Spec.Role == NodeRole.ControlPlane)
            );

        await _world.UpAsync(Cancel);

        Assert.Equal(0, away);
    }

    [Fact]
    public async Task While_their_run_is_alive_no_node_in_use_is_changed()
    {
        await RefusedInAsync("upgrade");

        Assert.All(_world.Nodes.Values, node => Assert.Empty(node.UpgradedTo));
    }

    [Fact]
    public async Task While_their_run_is_alive_its_drained_nodes_its_helm_and_its_policies_are_left_alone()
    {
        WantFormerTalos();
        _world.Desired = _world.Desired with { Policies = [.. _world.Desired.Policies.Skip(1)] };
        await RefusedInAsync("policies");

        _world.Release = _world.Release! with { Status = "pending-upgrade" };
        await RefusedInAsync("cilium");

        _world.Work.Cordon("w1");
        await RefusedInAsync("uncordon");

        Assert.Equal((1, 0), (_world.Upgrades, _world.PendingCleared));
        Assert.True(_world.Work.IsOurs("w1"));
    }

    [Fact]
    public async Task What_their_run_has_done_before_it_ended_is_not_done_again()
    {
        WantFormerTalos();
        var installed = _world.Release;
        _world.Release = null;
        _world.OnLeaseRead = () => _world.Release = installed;

        await _world.UpAsync(Cancel);

        Assert.Equal(1, _world.Upgrades);
    }

    [Fact]
    public async Task A_run_that_died_holds_nobody_up_for_longer_than_its_lease_lasts()
    {
        _world.Lease = new SharedLease("bob@laptop", "7");
        string? holder = null;
        _world.OnNodeUpgrade = _ => holder = _world.Lease.Holder;

        await _world.UpAsync(Cancel);

        Assert.StartsWith(Environment.UserName, holder, StringComparison.Ordinal);
        Assert.All(_world.Nodes.Values, node => Assert.Single(node.UpgradedTo));
        Assert.Null(_world.Lease.Holder);
    }

    [Fact]
    public async Task A_renewal_that_hangs_is_given_up_so_that_the_next_one_can_keep_the_lease()
    {
        string? held = null;
        _world.Work.Put("w1", "web");
        // The drain lasts until the lease has been renewed after a call that got no answer.
        _world.Work.Denied["web"] = () =>
        {
            if (held is null)
            {
                (held, _world.HangingLeaseReads) = (_world.Lease.Version, 1);
            }

            return _world.HangingLeaseReads > 0 || _world.Lease.Version == held ? "not yet" : null;
        };

        await _world.UpAsync(Cancel);

        Assert.Contains("web evicted", _world.Work.Log);
    }

    [Fact]
    public async Task A_run_that_began_without_the_api_changes_nothing_more_once_it_hears_of_another_run()
    {
        var renewals = 0;
        _world.OnLeaseRead = () =>
            _world.Lease = _world.Nodes.Values.Any(node => node.UpgradedTo.Count > 0)
                ? new SharedLease("bob@laptop", $"{renewals++ / 3}")
                : throw new SlipwayException(FailureReason.Unreachable, "connection refused");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));

        Assert.Contains("another run is changing this cluster: bob@laptop", error.Message, StringComparison.Ordinal);
        Assert.Single(_world.Nodes.Values, node => node.UpgradedTo.Count > 0);
    }

    [Fact]
    public async Task Operators_whose_names_machines_and_paths_are_the_same_are_told_apart_by_their_state_folders()
    {
        WantFormerTalos();
        var holders = new List<string?>();
        _world.OnUpgrade = () => holders.Add(_world.Lease.Holder);
        foreach (var isOther in new[] { false, false, true })
        {
            _world.Release = null;
            if (isOther)
            {
                File.Delete(Path.Combine(_world.Folder.Path, "id"));
            }

            await _world.UpAsync(Cancel);
        }

        Assert.Equal(holders[0], holders[1]);
        Assert.NotEqual(holders[0], holders[2]);
    }

    private void WantFormerTalos() =>
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { Talos = new ReleaseVersion(1, 13, 9) } };

    private async Task RefusedInAsync(string phase)
    {
        var renewals = 0;
        _world.OnLeaseRead = () => _world.Lease = new SharedLease("bob@laptop", $"{renewals++ / 3}");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));

        Assert.Equal((FailureReason.Unsafe, phase), (error.Reason, error.Phase));
        Assert.Contains("another run is changing this cluster: bob@laptop", error.Message, StringComparison.Ordinal);
    }

    private static async Task UpgradeAsync(FakeNode node)
    {
        await node.UpgradeAsync(new PulledImage(Image, DoesTheRest: false), _ => { }, Cancel);
        await node.RebootAsync(Cancel);
    }
}
