using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Upgrades.Effects;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>A change keeps its way back.</summary>
public sealed class WayBackRolloutTests : FourWorkers
{
    private static readonly ReleaseVersion Former = new(1, 13, 9);

    private int RebootsOfW1 => Work.Log.Count(line => line == "w1 reboots");

    [Fact]
    public async Task The_node_is_marked_before_its_installer_is_called()
    {
        Want(node => node, "w1");
        UpgradeMark? mark = null;
        World.OnNodeUpgrade = _ => mark = UpgradeMarkJson.Read(World.UpgradeMarks.GetValueOrDefault("w1"));

        await UpAsync();

        Assert.Equal(("v1.14.0", "v1.13.9", false), (mark?.Talos, mark?.Former.Talos, mark?.IsWritten));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task After_a_lost_call_the_node_reboots_before_any_other_installer_runs(bool hasArrived, int reboots)
    {
        Want(node => node, "w1");
        (W1.UpgradeRepliesToLose, W1.UpgradesToLose) = hasArrived ? (1, 0) : (0, 1);
        World.Agent = pod => pod with { Started = $"after {RebootsOfW1} reboots" };

        await UpAsync();

        Assert.Equal((1, reboots, Next), (W1.UpgradedTo.Count, RebootsOfW1, W1.Talos));
        await BootFormerAsync();
        Assert.Equal(Former, W1.Talos);
    }

    [Fact]
    public async Task A_second_checkout_does_not_write_the_image_of_a_killed_run_again()
    {
        Want(node => node, "w1");
        await KillInInstallerAsync();

        var refused = await Assert.ThrowsAsync<SlipwayException>(BootFormerAsync);
        await UpAsync();

        Assert.Contains("an upgrade was interrupted", refused.Message, StringComparison.Ordinal);
        Assert.Equal((1, 1, Next), (W1.UpgradedTo.Count, RebootsOfW1, W1.Talos));
    }

    [Fact]
    public async Task Another_image_is_not_written_over_the_former_system_after_a_killed_run()
    {
        Want(node => node, "w1");
        await KillInInstallerAsync();
        Want(node => node with { InstallerImage = Own }, "w1");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "Talos v1.14.0 from another image"), (error.Reason, error.Found));
        Assert.Single(W1.UpgradedTo);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_image_that_has_failed_is_installed_again_only_after_the_former_system_has_booted(bool elsewhere)
    {
        await FailOnW1Async();
        if (elsewhere)
        {
            File.Delete(World.Folder.UpgradeRecord);
        }

        var refused = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal((FailureReason.Unsafe, "preflight", 1), (refused.Reason, refused.Phase, W1.UpgradedTo.Count));
        Assert.Contains("would overwrite the previous system", refused.Message, StringComparison.Ordinal);

        await BootFormerAsync();
        Assert.Equal(Former, W1.Talos);
        var back = await Assert.ThrowsAsync<SlipwayException>(BootFormerAsync);
        Assert.Contains("holds an image that has failed", back.Message, StringComparison.Ordinal);

        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal(2, W1.UpgradedTo.Count);
    }

    [Fact]
    public async Task The_plan_says_that_another_image_overwrites_the_way_back_from_a_failed_one_and_no_policy_approves_that()
    {
        await FailOnW1Async();
        Want(node => node with { InstallerImage = $"{Own}-2" }, "w1");

        var upgrade = await PlanUpgradeAsync();

        Assert.Contains(upgrade.Consequences, text => text.StartsWith("overwrites the last system that worked", StringComparison.Ordinal));
        Assert.True(upgrade.IsIrreversible);
    }

    /// <summary>A node that has reverted by itself shows the same as one whose operator chose the former system in the boot menu.</summary>
    [Fact]
    public async Task After_an_image_that_did_not_boot_the_plan_warns_of_the_boot_menu_and_no_policy_approves_it()
    {
        W1.FallsBack = true;
        await FailOnW1Async();
        Want(node => node with { InstallerImage = $"{Own}-2" }, "w1");

        var upgrade = await PlanUpgradeAsync();

        Assert.Contains(upgrade.Consequences, text => text.Contains("boot menu of w1", StringComparison.Ordinal));
        Assert.True(upgrade.IsIrreversible);
    }

    [Fact]
    public async Task An_entry_whose_installation_was_interrupted_is_no_way_back()
    {
        Want(node => node, "w1");
        W1.FallsBack = true;
        await KillInInstallerAsync();
        await W1.RebootAsync(Cancel);
        await Task.Delay(TimeSpan.FromMinutes(5), World.Time, Cancel);

        var refused = await Assert.ThrowsAsync<SlipwayException>(BootFormerAsync);

        Assert.Contains("whose installation was interrupted", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_system_that_has_never_been_ready_counts_as_failed(bool failsAtOnce)
    {
        Want(node => node, "w1");
        World.OnReboot = node => node.NeverReady = failsAtOnce;
        Assert.Equal(failsAtOnce, await Record.ExceptionAsync(UpAsync) is SlipwayException);
        W1.NeverReady = true;
        Want(node => node with { InstallerImage = Own, Extensions = ["agent"] }, "w1");

        Assert.Equal(failsAtOnce, (await PlanUpgradeAsync()).LosesWayBack);
    }

    [Theory]
    [InlineData("lacks an extension", true)]
    [InlineData("does not boot", true)]
    [InlineData("never arrives", false)]
    public async Task The_daemon_stops_at_once_when_the_node_has_tried_the_image(string how, bool stops)
    {
        (W1.FallsBack, W1.UpgradesToLose) = (how == "does not boot", how == "never arrives" ? 3 : 0);
        await FailOnW1Async();
        var (upgrade, now) = (await PlanUpgradeAsync(), World.Time.GetUtcNow());

        var record = RepairHistory.Review(RepairHistory.Fail(new(), upgrade, hasBegun: true, how, now), new Plan([upgrade], []), now);

        Assert.Equal(stops, Assert.Single(record.Failures).IsStopped);
    }

    [Fact]
    public async Task A_rollback_that_boots_another_system_than_its_plan_named_fails()
    {
        Want(node => node, "w1");
        await UpAsync();
        await UpgradeByHandAsync(W1, "registry.example/own:v1.14.1");

        var error = await Assert.ThrowsAsync<SlipwayException>(BootFormerAsync);

        Assert.Equal((FailureReason.Rejected, "Talos v1.14.0"), (error.Reason, error.Found));
        Assert.StartsWith("Talos v1.13.9", error.Expected, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(2, false, false)]
    [InlineData(3, false, true)]
    public async Task A_control_plane_does_not_boot_an_older_etcd_once_all_members_have_the_newer(
        int upgraded,
        bool isPinned,
        bool isRefused
    )
    {
        using var world = new FakeCluster(controlPlanes: upgraded == 1 ? 1 : 3, workers: 1);
        await world.UpAsync(Cancel);
        var spec = world.Desired.Spec;
        foreach (var node in spec.ControlPlanes.Take(upgraded))
        {
            world.Nodes[node.Name].Boot = new BootObservation { Uki = true };
        }

        world.Desired = world.Desired with { Spec = spec with { Talos = Next } };
        await world.UpAsync(Cancel);
        var cp1 = world.Nodes["cp1"];
        foreach (var node in spec.ControlPlanes.Skip(upgraded))
        {
            world.Nodes[node.Name].Talos = Former;
        }

        if (isPinned)
        {
            cp1.Config = new Sensitive("version: v1alpha1\ncluster: {etcd: {image: registry.example/etcd:v3.7.1}}\n");
        }

        var error = await Record.ExceptionAsync(() =>
            NodeReboots.PrepareOtherEntryAsync(world.Context(new Core.Journal.ReadOnlyJournal(world.Folder.Path)), cp1.Spec, Cancel)
        );

        Assert.Equal(
            isRefused ? "cp1 was not rebooted: Talos v1.13.9 has etcd 3.6, which does not start on the data of etcd 3.7" : null,
            error?.Message
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"image":"a","talos":"v1.14.0","former":null}""")]
    [InlineData("""{"image":"a","talos":"new","former":{"talos":"v1.13.9","content":""}}""")]
    [InlineData("""{"image":"a\u001b","talos":"v1.14.0","former":{"talos":"v1.13.9","content":""}}""")]
    public void An_annotation_that_is_no_mark_counts_as_none(string text) => Assert.Null(UpgradeMarkJson.Read(text));

    /// <summary>The image does not bring the extension that the spec lists for it, so the plan goes on wanting it.</summary>
    private async Task FailOnW1Async()
    {
        Want(node => node with { InstallerImage = Own, Extensions = ["agent"] }, "w1");
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
    }

    /// <summary>The image is written, and nothing of the run is left but its mark on the Node.</summary>
    private async Task KillInInstallerAsync()
    {
        W1.OnWritten = () => throw new InterruptingJournal.KilledException();
        await Assert.ThrowsAsync<InterruptingJournal.KilledException>(UpAsync);
        W1.OnWritten = null;
        File.Delete(World.Folder.UpgradeRecord);
    }

    private async Task<PlannedAction> PlanUpgradeAsync() =>
        Assert.Single((await ClusterStatus.GatherAsync(Look, Cancel)).Pending.Actions, action => action.Phase == PhaseIds.Upgrade);
}
