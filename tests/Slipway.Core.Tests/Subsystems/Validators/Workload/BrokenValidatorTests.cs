using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Policies;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

/// <summary>The gate waits for a validator of the spec only where that is needed, and only while the wait can end well.</summary>
public sealed class BrokenValidatorTests : IDisposable
{
    private const string Account = "Vote111111111111111111111111111111111111111";

    private const string CrashLoop = """ "restartCount": 3, "state": {"waiting": {"reason": "CrashLoopBackOff"} } """;

    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 2);

    private readonly HashSet<string> _down = [];

    private bool _isHalted;

    private string _holder = "w1";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static ValidatorSpec Main => Rpc("main", "w1") with { VoteAccount = Account };

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(0, true, false)]
    [InlineData(1, false, false)]
    public async Task One_that_is_down_holds_back_only_those_it_stands_in_for(int cluster, bool votes, bool holds)
    {
        var run = await DeployAsync(votes ? Main : Rpc("a", "w1"), Rpc("b", "w2") with { Cluster = PublicCluster.All[cluster] });
        _down.Add("w2");

        var error = await Record.ExceptionAsync(() => ValidatorGate.For(run).AwaitTurnAsync(Node("w1"), Cancel));

        Assert.Equal(holds, error is not null);
    }

    [Fact]
    public async Task One_that_a_run_broke_holds_back_the_next_run_too()
    {
        var run = await DeployAsync(Main, Rpc("b", "w2"));
        await ValidatorGate.For(run).AwaitTurnAsync(Node("w2"), Cancel);
        _down.Add("w2");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => ValidatorGate.For(run).AwaitTurnAsync(Node("w1"), Cancel));

        Assert.Contains("--at-once", error.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($$""" "phase": "Running", "containerStatuses": [{"name": "validator", {{CrashLoop}} }]""", "its container fails")]
    [InlineData($$""" "phase": "Pending", "initContainerStatuses": [{"name": "disks", {{CrashLoop}} }]""", "init container disks fails")]
    [InlineData(""" "containerStatuses": [{"name": "validator", "state": {"waiting": {"reason": "ErrImagePull"}}}]""", "cannot be pulled")]
    [InlineData(""" "conditions": [{"reason": "Unschedulable", "message": "1 Insufficient cpu"}]""", "Insufficient cpu")]
    [InlineData(""" "phase": "Pending" """, "b-keys does not exist")]
    public async Task One_that_cannot_start_ends_the_run_with_the_cause_after_the_others_had_their_turn(string status, string cause)
    {
        var gate = ValidatorGate.For(await DeployAsync(Main, Rpc("b", "w2")));
        _down.Add("w2");
        await SetStatusAsync("w2", status);
        await gate.AwaitTurnAsync(Node("w2"), Cancel);
        await gate.AwaitCaughtUpAsync(Node("w2"), Cancel);
        await gate.AwaitTurnAsync(Node("w1"), Cancel);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => gate.AwaitLateAsync(Cancel));

        Assert.Contains(cause, error.Found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task On_a_halted_chain_a_single_validator_waits_neither_for_a_gap_nor_to_catch_up()
    {
        var gate = ValidatorGate.For(await DeployAsync(skipsWindow: false, Main));
        _isHalted = true;

        await gate.AwaitTurnAsync(Node("w1"), Cancel);
        await gate.AwaitCaughtUpAsync(Node("w1"), Cancel);

        Assert.Null(await Record.ExceptionAsync(() => gate.AwaitLateAsync(Cancel)));
    }

    [Fact]
    public async Task A_halt_that_begins_with_a_restart_ends_the_run()
    {
        var gate = ValidatorGate.For(await DeployAsync(Main));
        await gate.AwaitTurnAsync(Node("w1"), Cancel);
        _isHalted = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => gate.AwaitCaughtUpAsync(Node("w1"), Cancel));

        Assert.Contains("sees no new slots since its restart", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_spare_that_became_the_holder_is_not_stopped()
    {
        var gate = ValidatorGate.For(await DeployAsync(Main with { Nodes = ["w1", "w2"] }));
        await gate.AwaitTurnAsync(Node("w2"), Cancel);
        await (await gate.BlockSwitchesAsync(Node("w2"), Cancel))!.DisposeAsync();

        _holder = "w2";

        var error = await Assert.ThrowsAsync<SlipwayException>(() => gate.BlockSwitchesAsync(Node("w2"), Cancel));
        Assert.Contains("became the holder", error.Message, StringComparison.Ordinal);
        Assert.Null((await _world.SelectLease("slipway-identity-main").LeaseAsync(Cancel)).Holder);
    }

    [Fact]
    public void A_rollback_after_a_rename_restores_the_image_and_keeps_the_ConfigMap_that_switches_write()
    {
        var renamed = Main with { Name = "prod", Image = "agave:v4.5.1" };

        var restored = new StatefulSetView(RestoredValidators.Find([new(Set(Main, "w1"))], renamed, new(Set(renamed, "w1")))!)
            .Template
            .Json;

        Assert.Equal(Main.Image, ValidatorSettings.FindImage(restored));
        Assert.Equal("prod-holder", $"{restored["spec"]!["volumes"]!.AsArray()[^1]!["configMap"]!["name"]}");
    }

    private static ValidatorSpec Rpc(string name, string node) =>
        new()
        {
            Name = name,
            Image = "agave:v4.5.0",
            Nodes = [node],
            Cluster = PublicCluster.All[0],
        };

    private NodeSpec Node(string name) => _world.Nodes[name].Spec with { Profile = "agave" };

    private Manifest Set(ValidatorSpec validator, string node) =>
        ValidatorObjects.StatefulSet(_world.Desired.Spec, validator, Node(node), "8Gi");

    private async Task SetStatusAsync(string node, string status) =>
        (await _world.GetAsync(new("v1", "Pod", "validators", $"{node}-0"), Cancel))!["status"] = JsonNode.Parse($"{{{status}}}");

    private Task<RunContext> DeployAsync(params ValidatorSpec[] validators) => DeployAsync(skipsWindow: true, validators);

    private async Task<RunContext> DeployAsync(bool skipsWindow, params ValidatorSpec[] validators)
    {
        await _world.UpAsync(Cancel);
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { Validators = validators } };
        _world.Options = _world.Options with
        {
            Drain = new()
            {
                RestartWindow = new() { Skip = skipsWindow, Timeout = TimeSpan.FromMinutes(5) },
            },
        };
        foreach (var set in validators.SelectMany(validator => validator.Nodes.Select(node => Set(validator, node))))
        {
            await _world.ApplyAsync(set, Cancel);
            await _world.ApplyAsync(
                new(new StatefulSetView(set).PodId, new StatefulSetView(set).Template.Json.DeepClone().AsObject()),
                Cancel
            );
            await SetStatusAsync(set.Id.Name, """ "phase": "Running" """);
        }

        var clients = new SimulatedValidators(_world.Time, (fault, node) =>
            (fault == Misconfiguration.ValidatorLeads && !_down.Contains(node)) || (fault == Misconfiguration.ChainHalts && _isHalted)
        );
        _world.OnExec = (node, words) =>
            words.Contains(HolderScripts.Name) ? new(0, $"{(node == _holder ? "holder" : "spare")} 5 x\n\n\n\n") : clients.Run(node, words);
        var run = _world.Context(new ReadOnlyJournal(_world.Folder.Path));
        await UpPhases.Gatherer(run).ObserveAllAsync(Cancel);
        return run;
    }
}
