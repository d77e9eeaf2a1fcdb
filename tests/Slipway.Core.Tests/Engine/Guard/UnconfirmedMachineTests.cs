using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>A config contains the cluster's keys, so it must not reach a machine that takes a node's address during a run.</summary>
public sealed class UnconfirmedMachineTests : RunningClusterTests
{
    private FakeNode Node => Fake.Nodes["cp3"];

    private Sensitive NewConfig => new(Sample.Config(Node.Spec).Replace("token: secret", "token: new", StringComparison.Ordinal));

    private static SlipwayException LostConnection => new(FailureReason.Unreachable, "connection reset");

    [Theory]
    [InlineData("blank", FailureReason.Unsafe)]
    [InlineData("UUID", FailureReason.WrongNode)]
    public async Task After_a_lost_connection_the_config_is_not_sent_to_another_machine(string difference, FailureReason reason)
    {
        SetSpec(Node.Spec with { MaintenanceFingerprint = null });
        var sender = ConfigSender.For(await StartRunAsync());
        WhileSending = () =>
        {
            SwapMachine(difference);
            throw LostConnection;
        };

        await AssertFailsAsync(reason, sender.SendAsync(Node.Spec, NewConfig, NodeMode.Configured, ApplyMode.Auto, Cancel));
        Assert.False(Assert.Single(SentConfigs).Maintenance);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_network_trial_is_neither_repeated_on_another_machine_nor_passed_by_it(bool losesConnection)
    {
        var trial = new NetworkTrial(NetworkTrial.Usual, Refusal: null);
        var trials = NetworkTrialRunner.For(await StartRunAsync());
        WhileSending = () =>
        {
            SwapMachine("UUID");
            if (losesConnection)
            {
                throw LostConnection;
            }
        };

        await AssertFailsAsync(FailureReason.WrongNode, trials.RunAsync(Node.Spec, NewConfig, trial, Cancel));
        Assert.Single(SentConfigs);
    }

    [Theory]
    [InlineData("blank", FailureReason.Unsafe)]
    [InlineData("UUID", FailureReason.WrongNode)]
    public async Task Each_phase_checks_its_machines_again(string difference, FailureReason reason)
    {
        SetSpec(Node.Spec with { MaintenanceFingerprint = null });
        var connector = NodeConnector.For(await StartRunAsync());
        SwapMachine(difference);

        await AssertFailsAsync(reason, connector.ReachAsync(Fake.Desired.Spec.Nodes, Cancel));
    }

    [Theory]
    [InlineData(null, "it was a node of this cluster before")]
    [InlineData("connection refused", "it is unknown whether this machine was a node")]
    public async Task A_blank_worker_needs_a_fingerprint_unless_Kubernetes_confirms_that_it_is_new(string? apiProblem, string refusal)
    {
        var worker = Fake.Nodes["w1"];
        SetSpec(worker.Spec with { MaintenanceFingerprint = null });
        worker.Config = null;
        Fake.RegisteredAs["w1"] = null;
        var connector = NodeConnector.For(await StartRunAsync());
        await connector.ReachAsync(worker.Spec, Cancel);
        Fake.RegisteredAs.Clear();
        Fake.ApiProblem = apiProblem;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => connector.ReachAsync(worker.Spec, Cancel));

        Assert.Contains(refusal, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dry_run_and_the_install_are_pinned_to_the_fingerprint_that_was_checked()
    {
        Node.Config = null;
        var run = await StartRunAsync();

        await ConfigDryRun.For(run).RunAsync([Node.Spec], Cancel);
        await ConfigSender.For(run).SendAsync(Node.Spec, NewConfig, NodeMode.Maintenance, ApplyMode.Auto, Cancel);

        Assert.Equal([Node.Fingerprint, Node.Fingerprint], SentConfigs.Select(request => request.Fingerprint));
    }

    [Fact]
    public async Task A_machine_that_only_claims_to_be_a_control_plane_fails_the_dry_run()
    {
        SetDesiredConfig("cp3", NewConfig);
        Node.IsImpostor = true;

        await AssertFailsAsync(FailureReason.Unsafe, ConfigDryRun.For(await StartRunAsync()).RunAsync([Node.Spec], Cancel));
    }

    [Theory]
    [InlineData(NodeMode.Maintenance, NodeStage.Maintenance, null)]
    [InlineData(NodeMode.Configured, NodeStage.Running, "next boot")]
    [InlineData(NodeMode.Configured, NodeStage.Resetting, null)]
    [InlineData(NodeMode.Configured, NodeStage.Rebooting, null)]
    [InlineData(NodeMode.Configured, NodeStage.ShuttingDown, null)]
    public async Task A_wipe_or_reboot_whose_response_was_lost_is_not_requested_twice(NodeMode mode, NodeStage stage, string? bootId)
    {
        var run = await StartRunAsync();
        Reports["cp3"] = seen => seen with { Mode = mode, Stage = stage, BootId = bootId };
        var requests = 0;

        await NodeShutdownRequest.For(run).SendAsync(Node.Spec, run.Facts.Nodes["cp3"], RequestAsync, Cancel);

        Assert.Equal(1, requests);

        Task RequestAsync()
        {
            requests++;
            return Task.FromException(LostConnection);
        }
    }

    private static async Task AssertFailsAsync(FailureReason reason, Task call)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => call);
        Assert.Equal((reason, "cp3"), (error.Reason, error.Node));
    }

    private void SwapMachine(string difference)
    {
        if (difference == "blank")
        {
            Node.Config = null;
        }
        else
        {
            Node.Uuid = "new";
        }
    }
}
