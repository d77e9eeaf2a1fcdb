using Slipway.Core.Configs;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Subsystems.Machines.Upgrades;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Rollout;

/// <summary>When the next node of an upgrade goes down, and when it does not.</summary>
public sealed class RolloutTests : FourWorkers
{
    [Fact]
    public async Task A_ready_node_whose_boot_does_not_end_stops_this_run_and_the_next()
    {
        Want(node => node with { Profile = "agave" }, "w1", "w2");
        World.OnReboot = node => node.BootsUntil = DateTimeOffset.MaxValue;

        var first = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(["w1"], Upgraded);
        Assert.All([first, second], error => Assert.Contains("'slipway up --node w1'", error.Hint, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("registry.example/own:v1.14.0")]
    public async Task A_node_without_its_kernel_arguments_stops_this_run_and_the_next(string? installer)
    {
        var layout = new ProfileSpec
        {
            Name = "p",
            Client = ValidatorClient.Rpc,
            KernelArgs = ["nowatchdog"],
        };
        Want(node => node with { Layout = layout, InstallerImage = installer }, "w1", "w2");

        var first = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        File.Delete(World.Folder.UpgradeRecord);
        var elsewhere = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Rejected, "upgrade"), (first.Reason, first.Phase));
        Assert.All([second, elsewhere], error => Assert.Equal((FailureReason.Unsafe, "preflight"), (error.Reason, error.Phase)));
        Assert.All([first, second, elsewhere], error =>
        {
            Assert.Equal("w1", error.Node);
            Assert.StartsWith("w1 lacks the kernel argument nowatchdog", error.Found, StringComparison.Ordinal);
        });
        Assert.Equal(["w1"], Upgraded);
    }

    [Fact]
    public async Task A_node_that_lost_an_extension_stops_the_next_run_too()
    {
        Want(node => node, [.. World.Nodes.Keys]);
        World.Desired = World.Desired with { Spec = World.Desired.Spec with { Extensions = ["siderolabs/nvme-cli"] } };
        World.Nodes["cp1"].Boot = World.Nodes["cp1"].Boot! with { Extensions = [new InstalledExtension("nvme-cli", "1")] };
        World.OnReboot = node => node.Boot = node.Boot! with { Extensions = [] };
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("cp1 lacks nvme-cli", second.Found);
        Assert.Equal(["cp1"], Upgraded);
    }

    [Fact]
    public async Task A_worker_on_which_the_image_failed_is_tried_again_alone()
    {
        Want(node => node, "w3");
        World.Nodes["w3"].FallsBack = true;
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Want(node => node, "w1", "w2", "w4");

        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(["w3"], Upgraded);
    }

    [Fact]
    public async Task A_node_that_never_came_back_stops_the_next_run_until_the_operator_gives_it_up()
    {
        Want(node => node with { Profile = "rpc" }, "w1", "w2");
        World.OnReboot = node => node.IsDead = node.Spec.Name == "w1";
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal((FailureReason.Unsafe, "w1"), (second.Reason, second.Node));
        Assert.Equal(["w1"], Upgraded);

        Work.Cordons.TryRemove("w1", out _);
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal(["w1", "w2"], Upgraded);
    }

    [Fact]
    public async Task A_node_that_is_being_drained_when_another_fails_is_finished_and_no_other_is_begun()
    {
        Want(node => node, "w1", "w2", "w3", "w4");
        World.Nodes["w1"].FallsBack = true;
        Work.Put("w1", "early");
        Work.Put("w2", "late");
        Work.Denied["early"] = () => Work.IsOurs("w2") ? null : "not before w2 is being drained";
        Work.Denied["late"] = () => Since("w1") > TimeSpan.FromMinutes(10) ? null : "not before w1 has failed";
        World.Options = World.Options with { Drain = new() { Timeout = TimeSpan.FromDays(2) } };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("w1", error.Node);
        Assert.Equal(["w1", "w2"], Upgraded);
        Assert.Equal(["w1"], Work.Cordons.Keys);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, null)]
    [InlineData(true, "reboot into the new image")]
    [InlineData(true, "uncordon the node")]
    [InlineData(false, "reboot into the new image")]
    [InlineData(false, "uncordon the node")]
    public async Task The_next_validator_stops_when_the_previous_one_votes_again(bool hasStatefulSet, string? killedAfter)
    {
        await RunValidatorsAsync(hasStatefulSet);
        if (killedAfter is not null)
        {
            await DieAsync(killedAfter);
        }

        await UpAsync();

        Assert.True(Rebooted["w2"] - Rebooted["w1"] >= CatchUp, $"{Rebooted["w2"] - Rebooted["w1"]}");
        Assert.True(Since("w2") >= CatchUp);
        Assert.Empty(Work.Cordons);
    }

    [Theory]
    [InlineData("scaled to 0")]
    [InlineData("--skip-catch-up")]
    [InlineData("--at-once 2")]
    public async Task A_validator_that_is_down_holds_up_the_others_until_the_operator_says_otherwise(string way)
    {
        await RunValidatorsAsync();
        GiveUpAfterAnHour();
        Crashed.Add("w2");
        World.Desired = World.Desired with { Scope = new HashSet<string> { "w1" } };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal(("w1", "the validator of w2 does not run"), (error.Node, error.Found));
        Assert.Empty(Work.Log);

        var set = StatefulSet("w2");
        if (way == "scaled to 0")
        {
            set.Content["spec"]!["replicas"] = 0;
            Work.Pods.Remove("w2");
        }

        await World.ApplyAsync(set, Cancel);
        World.Options = World.Options with
        {
            AtOnce = way == "--at-once 2" ? 2 : null,
            Drain = new() { RestartWindow = new() { SkipCatchUp = way == "--skip-catch-up" } },
        };
        await UpAsync();
        Assert.Equal(["w1"], Upgraded);
    }

    [Fact]
    public async Task A_validator_that_is_down_already_goes_first()
    {
        await RunValidatorsAsync();
        Crashed.Add("w2");
        World.OnNodeUpgrade = node => Crashed.Remove(node.Spec.Name);

        await UpAsync();

        Assert.True(Rebooted["w1"] - Rebooted["w2"] >= CatchUp);
    }

    [Fact]
    public async Task The_cordon_of_an_operator_stays_and_keeps_the_next_validator_up()
    {
        await RunValidatorsAsync();
        GiveUpAfterAnHour();
        Work.Cordons["w1"] = CordonOutcome.Foreign;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(("w2", "the validator of w1 does not run, and the node is cordoned"), (error.Node, error.Found));
        Assert.Equal(["w1"], Upgraded);
        Assert.Equal(CordonOutcome.Foreign, Work.Cordons["w1"]);
    }

    [Fact]
    public async Task A_validator_is_evicted_last_and_not_while_another_pod_holds_up_the_drain()
    {
        await RunValidatorsAsync();
        Work.Put("w1", "web");
        Work.Denied["web"] = () => "Cannot evict pod as it would violate the pod's disruption budget.";

        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal(["w1 cordoned"], Work.Log);

        Work.Denied.Clear();
        await UpAsync();
        Assert.Equal(["w1 cordoned", "web evicted", "w1-0 evicted", "w1 reboots", "w1 uncordoned"], Work.Log.Take(5));
    }

    [Fact]
    public async Task A_validator_whose_turn_passes_during_the_drain_keeps_running_and_its_node_is_given_back()
    {
        await RunValidatorsAsync();
        GiveUpAfterAnHour();
        Work.Put("w1", "web");
        Work.Denied["web"] = () => Crashed.Add("w2") ? "not yet" : null;

        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(["w1 cordoned", "web evicted", "w1 uncordoned"], Work.Log);
    }

    [Fact]
    public async Task Plans_say_why_a_node_reboots()
    {
        Want(node => node, "w1");
        var (desired, w2) = (World.Desired, World.Nodes["w2"].Spec);
        var config = Sample.Config(w2).Replace("    token", "    env: {A: b}\n    sysctls: {a: b}\n    token", StringComparison.Ordinal);
        var changed = desired with { Configs = new Dictionary<string, Sensitive>(desired.Configs) { ["w2"] = new(config) } };

        var upgrade = Assert.Single((await UpAsync()).Done);
        var reboot = Assert.Single(ConfigPlanner.Workers(changed, Sample.Converged(desired)));

        Assert.Equal(["reboots to apply Talos v1.14.0"], upgrade.Consequences);
        Assert.Equal(["reboots, because Talos applies machine.env only at boot"], reboot.Consequences);
    }

    /// <summary>Leader slots end after half an hour, so a wait that lasts longer has another cause. The default is four hours.</summary>
    private void GiveUpAfterAnHour() =>
        World.Options = World.Options with { Drain = new() { RestartWindow = new() { Timeout = TimeSpan.FromHours(1) } } };
}
