using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Rollouts;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Engine.Guard;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Rollout;

/// <summary>A rollout reboots cp1, and the cluster changes during one of its steps.</summary>
public sealed class RolloutGateTests : RunningClusterTests
{
    private const string QuorumRefusal = "was not rebooted, because etcd could lose quorum";

    private readonly RecordedSteps _steps;

    public RolloutGateTests() => _steps = new(Fake);

    private FakeNode Node => Fake.Nodes["cp1"];

    private List<string> Log => Fake.Work.Log;

    [Fact]
    public async Task The_validator_gate_is_asked_again_after_each_slow_step_and_switches_are_blocked_for_the_eviction()
    {
        var validator = Fake.Work.Put("cp1", "validator") with { Labels = Fake.Desired.Spec.Policies.ValidatorPods };
        Fake.Work.Pods["cp1"] = [validator, Fake.Work.Put("cp1", "web")];

        await RollOutAsync();

        Assert.Equal(
            "check return, begin, prepare, await turn, check return, cp1 cordoned, web evicted, await turn, block switches, "
                + "validator evicted, allow switches, stage, act, cp1 reboots, check boot, await serving, cp1 uncordoned, "
                + "await caught up, await late",
            string.Join(", ", Log)
        );
    }

    [Fact]
    public async Task A_node_that_leaves_the_cluster_asks_the_validator_gate_first_with_or_without_a_drain()
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var drain = NodeDrain.For(await StartRunAsync(journal), _steps);

        await drain.AwaitValidatorAsync(Node.Spec, Cancel);
        await drain.DrainAsync(Node.Spec, Cancel);

        Assert.Equal(["await turn", "await turn", "cp1 cordoned"], Log.Take(3));
    }

    [Fact]
    public async Task The_holder_of_a_staked_identity_reboots_after_the_other_validator()
    {
        SetSpec(Fake.Nodes["w1"].Spec with { Profile = "agave" });
        SetSpec(Fake.Nodes["w2"].Spec with { Profile = "agave" });
        _steps.Holder = "w1";

        await RollOutAsync(nodes: "w1 w2");

        Assert.Equal(["w2 reboots", "w1 reboots"], Log.Where(step => step.EndsWith("reboots", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Switches_are_blocked_while_a_node_that_still_has_its_pods_is_told_to_go_down(bool drainsItself)
    {
        if (drainsItself)
        {
            Node.Talos = new(1, 12, 0);
            _steps.Takedown = Takedown.DrainsItself;
        }
        else
        {
            Fake.Options = Fake.Options with { Drain = new() { Skip = true } };
        }

        await RollOutAsync(ActionCost.Upgrade);

        Assert.Contains("block switches, act, cp1 reboots, allow switches", string.Join(", ", Log), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("begin", "prepare", QuorumRefusal)]
    [InlineData("await turn", "cp1 cordoned", QuorumRefusal)]
    [InlineData("block switches", "stage", QuorumRefusal)]
    [InlineData("stage", "act", QuorumRefusal)]
    [InlineData("act", "await caught up", "is back, but etcd is not whole")]
    public async Task An_etcd_member_that_falls_behind_stops_the_next_step(string during, string next, string refusal)
    {
        _steps.During[during] = () => Fake.Nodes["cp2"].RaftIndex = 1;

        await AssertStopsBeforeAsync(next, refusal, RollOutAsync());
    }

    [Fact]
    public async Task Without_a_quorum_a_control_plane_whose_etcd_is_down_can_be_rebooted_but_not_upgraded()
    {
        Node.EtcdMember = false;
        Fake.Nodes["cp2"].RaftIndex = 1;

        await AssertStopsBeforeAsync("prepare", QuorumRefusal, RollOutAsync(ActionCost.Upgrade));
        await RollOutAsync();
    }

    [Fact]
    public async Task A_control_plane_is_not_back_until_its_etcd_runs()
    {
        _steps.During["act"] = () => Node.HidesMemberId = true;

        await AssertStopsBeforeAsync("cp1 uncordoned", "waiting for: ready after the reboot", RollOutAsync());
    }

    [Theory]
    [InlineData("check return", "begin")]
    [InlineData("act", "check boot")]
    public async Task A_machine_with_another_UUID_stops_the_next_step(string during, string next)
    {
        _steps.During[during] = () => Node.Uuid = "new";

        await AssertStopsBeforeAsync(next, "UUID of the machine differs from the spec", RollOutAsync());
    }

    [Fact]
    public async Task A_machine_with_the_hostname_of_another_node_is_not_changed()
    {
        _steps.During["check return"] = () => Node.Hostname = "cp2";

        await AssertStopsBeforeAsync("begin", "the machine there is cp2", RollOutAsync());
    }

    [Fact]
    public async Task A_pod_without_a_controller_that_arrives_after_the_first_check_is_not_evicted()
    {
        _steps.During["prepare"] = () => Fake.Work.Put("cp1", "bare", owner: null);

        await AssertStopsBeforeAsync("bare evicted", "no controller recreates it", RollOutAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_daemon_that_must_stop_while_a_node_waits_at_its_gate_starts_no_drain(bool hasNoticed)
    {
        using var stopping = new CancellationTokenSource();
        var supervisor = new FakeSupervisor { Stopping = stopping.Token };
        Fake.Options = Fake.Options with { Supervisor = supervisor };
        _steps.During["await turn"] = hasNoticed ? stopping.Cancel : () => supervisor.Reason = "paused";

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RollOutAsync(nodes: "w1"));

        Assert.DoesNotContain("w1 cordoned", Log);
    }

    [Theory]
    [InlineData(ActionCost.Live)]
    [InlineData(ActionCost.Reboot)]
    public async Task An_action_that_was_not_approved_is_not_started(ActionCost cost)
    {
        Fake.Approved = new([], []);

        await AssertStopsBeforeAsync("prepare", "not in the approved plan", RollOutAsync(cost));
    }

    [Fact]
    public async Task Even_a_live_change_of_a_control_plane_needs_an_etcd_snapshot()
    {
        foreach (var node in Fake.Nodes.Values)
        {
            node.Snapshot = [];
        }

        await AssertStopsBeforeAsync("begin", "etcd could not be saved first", RollOutAsync(ActionCost.Live));
    }

    [Theory]
    [InlineData(false, QuorumRefusal)]
    [InlineData(true, "UUID of the machine differs from the spec")]
    public async Task The_reboot_after_an_interrupted_installer_checks_the_quorum_and_the_machine(bool isSwapped, string refusal)
    {
        await UpAsync();
        SetSpec(Node.Spec with { Talos = new(1, 14, 0) });
        Node.Boot = new() { Cmdline = "pti=on slab_nomerge", Uki = true };
        Node.UpgradeRepliesToLose = 1;
        Node.OnWritten = isSwapped ? () => Node.Uuid = "new" : () => Fake.Nodes["cp2"].RaftIndex = 1;

        await AssertStopsBeforeAsync("cp1 reboots", refusal, UpAsync());
    }

    private async Task AssertStopsBeforeAsync(string step, string refusal, Task rollout)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => rollout);
        Assert.Contains(refusal, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(step, Log);
    }

    private async Task RollOutAsync(ActionCost cost = ActionCost.Reboot, string nodes = "cp1")
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = await StartRunAsync(journal);
        var actions = nodes.Split(' ').Select(node => PlannedAction.Update(node, "change", cost));
        await Rollouts.Rollout.For(run, _steps).RunAsync([.. actions], _steps, Cancel);
    }

    private sealed class FakeSupervisor : IRunSupervisor
    {
        public CancellationToken Stopping { get; init; }

        public string? Reason { get; set; }

        public Task ThrowIfStoppedAsync() => Reason is null ? Task.CompletedTask : throw new OperationCanceledException(Reason);
    }

    /// <summary>A change and a validator gate that add each call to the cluster's log.</summary>
    private sealed class RecordedSteps(FakeCluster cluster) : INodeChanger, IValidatorGate
    {
        public Dictionary<string, Action> During { get; } = [];

        public string? Holder { get; set; }

        public Takedown Takedown { get; set; } = Takedown.Drain;

        public async Task<NodeChange?> BeginAsync(
            NodeSpec node,
            PlannedAction action,
            NodeObservation before,
            CancellationToken cancellationToken
        )
        {
            await RecordAsync("begin");
            return new()
            {
                Expected = "rebooted",
                Prepare = async _ =>
                {
                    await RecordAsync("prepare");
                    return Takedown;
                },
                Stage = _ => RecordAsync("stage"),
                Act = async token =>
                {
                    await RecordAsync("act");
                    await cluster.Node(node).RebootAsync(token);
                },
                Check = (_, _) => RecordAsync("check boot"),
                AwaitServing = _ => RecordAsync("await serving"),
            };
        }

        public Task<ValidatorRank> RankAsync(NodeSpec node, CancellationToken cancellationToken) =>
            Task.FromResult(node.Name == Holder ? ValidatorRank.Holder : ValidatorRank.Ordinary);

        public Task CheckReturnAsync(NodeSpec node, CancellationToken cancellationToken) => RecordAsync("check return");

        public Task AwaitTurnAsync(NodeSpec node, CancellationToken cancellationToken) => RecordAsync("await turn");

        public Task AwaitCaughtUpAsync(NodeSpec node, CancellationToken cancellationToken) => RecordAsync("await caught up");

        public Task AwaitLateAsync(CancellationToken cancellationToken) => RecordAsync("await late");

        public async Task<IAsyncDisposable?> BlockSwitchesAsync(NodeSpec node, CancellationToken cancellationToken)
        {
            await RecordAsync("block switches");
            var releaseOnce = new Lazy<Task>(() => RecordAsync("allow switches"));
            return Stub.Create<IAsyncDisposable>(() => new ValueTask(releaseOnce.Value));
        }

        private Task RecordAsync(string step)
        {
            cluster.Work.Log.Add(step);
            During.GetValueOrDefault(step)?.Invoke();
            return Task.CompletedTask;
        }
    }
}
