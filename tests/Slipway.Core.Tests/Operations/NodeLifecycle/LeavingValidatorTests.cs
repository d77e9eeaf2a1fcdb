using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

/// <summary>What becomes of a node's validator and other pods when the node leaves.</summary>
public sealed class LeavingValidatorTests : RunTestBase
{
    private static readonly string[] s_all = ["w1", "w1-keys", "w2", "w2-keys"];

    private NodeSpec Worker => Fake.Nodes["w1"].Spec;

    [Fact]
    public async Task A_node_that_is_removed_takes_its_validator_with_it_and_leaves_the_identity()
    {
        await UpWithValidatorsAsync();

        var (leaving, plan) = await PlanAsync(new Departure(Worker) { IsRemoved = true });
        await RunAsync(leaving);

        Assert.Equal(["drain", "reset", "delete-validator", "delete-node"], plan.Actions.Select(action => action.Phase));
        Assert.Equal(["w1-keys", "w2", "w2-keys"], await ObjectNamesAsync());
        Assert.Equal("delete its validator: StatefulSet/solana/w1", plan.Actions[2].Summary);
        Assert.Equal(["reset"], plan.Actions.Where(action => action.DestroysData).Select(action => action.Phase));
        Assert.Equal("the Secret with its identity is kept", Assert.Single(plan.Actions[2].Consequences));
    }

    [Fact]
    public async Task A_validator_that_was_moved_to_another_node_since_the_plan_is_kept()
    {
        await UpWithValidatorsAsync();
        var (leaving, _) = await PlanAsync(new Departure(Worker) { IsRemoved = true });
        var moved = Validator("w1");
        moved.Content["spec"]!["template"]!["spec"]!["nodeSelector"]!["kubernetes.io/hostname"] = "w2";
        await Fake.ApplyAsync(moved, Cancel);

        await RunAsync(leaving);

        Assert.Equal(s_all, await ObjectNamesAsync());
    }

    [Fact]
    public void Without_a_drain_the_run_also_waits_for_a_voting_validator_that_the_spec_does_not_know()
    {
        var departure = new Departure(Worker) { SkipsDrain = true, Validators = DeployedValidator.Find(Worker, PairBench.Sets) };

        var phases = new LeavingRun([departure], GoesOn: false).CreatePhases(Fake.Desired.Spec, Fake.Desired.Spec);

        Assert.Contains(phases.All, phase => phase.Id == "restart-window");
    }

    [Fact]
    public async Task A_plan_that_installs_a_machine_warns_of_a_validator_that_waits_for_its_name()
    {
        await UpWithValidatorsAsync();
        await RunAsync((await PlanAsync(new Departure(Worker))).Run);

        var status = await ClusterStatus.GatherAsync(Fake.Context(new ReadOnlyJournal(Fake.Folder.Path)), Cancel);

        Assert.EndsWith(
            "kubectl delete statefulset -n solana w1",
            Assert.Single(status.Pending.Warnings, warning => warning.Contains("validator of", StringComparison.Ordinal)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_validator_that_the_plan_did_not_show_is_not_deleted_and_ends_the_run()
    {
        await UpWithValidatorsAsync();

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            RunAsync(new LeavingRun([new Departure(Worker) { IsRemoved = true, Validators = null }], GoesOn: false))
        );

        Assert.Equal((FailureReason.NotApproved, DeparturePlanner.ValidatorId), (error.Reason, error.Phase));
        Assert.Equal(s_all, await ObjectNamesAsync());
    }

    [Fact]
    public async Task A_node_that_comes_back_keeps_its_validator_and_the_plan_says_so()
    {
        await UpWithValidatorsAsync();

        var (leaving, plan) = await PlanAsync(new Departure(Worker));
        await RunAsync(leaving);

        Assert.EndsWith("kubectl delete statefulset -n solana w1", Assert.Single(plan.Warnings), StringComparison.Ordinal);
        Assert.Equal(s_all, await ObjectNamesAsync());
    }

    [Fact]
    public async Task Without_a_drain_none_is_planned_and_a_validator_is_still_not_stopped_before_it_is_idle()
    {
        await UpAsync();
        var validators = new SimulatedValidators(Fake.Time, (fault, _) => fault == Misconfiguration.ValidatorLeads);
        Fake.OnExec = validators.Run;
        Fake.Work.Put("w1", "web");
        var started = Fake.Time.GetUtcNow();

        var (leaving, plan) = await PlanAsync(new Departure(Worker with { Profile = "agave" }) { SkipsDrain = true });
        await RunAsync(leaving);

        Assert.Equal(["reset", "delete-node"], plan.Actions.Select(action => action.Phase));
        Assert.DoesNotContain(Fake.Work.Log, line => line is "w1 cordoned" or "web evicted");
        Assert.Equal(1, Fake.Nodes["w1"].Resets);
        // It leads for the last time after 30 minutes. The rest is the polling and the reset.
        Assert.Equal((30 * 60) + 102, (int)(Fake.Time.GetUtcNow() - started).TotalSeconds);
    }

    private Manifest Validator(string node) =>
        ValidatorManifest.Create(Fake.Desired.Spec, Fake.Nodes[node].Spec, new() { Image = "agave", Namespace = "solana" })[^1];

    private async Task UpWithValidatorsAsync()
    {
        await UpAsync();
        foreach (var node in (string[])["w1", "w2"])
        {
            await Fake.ApplyAsync(Validator(node), Cancel);
            await Fake.ApplyAsync(PolicyJson.Object("v1", "Secret", "solana", $"{node}-keys", null, null), Cancel);
        }
    }

    private async Task<IEnumerable<string>> ObjectNamesAsync() =>
        (await Fake.ObjectsAsync("apps/v1", "StatefulSet", Cancel))
            .Concat(await Fake.ObjectsAsync("v1", "Secret", Cancel))
            .Select(found => found.Id.Name)
            .Order(StringComparer.Ordinal);

    private async Task<(LeavingRun Run, Plan Plan)> PlanAsync(Departure departure)
    {
        var spec = Fake.Desired.Spec;
        spec = spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == departure.Node.Name ? departure.Node : node)] };
        Fake.Desired = Fake.Desired with { Spec = spec };
        var look = Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));
        var leaving = await new LeavingRun([departure], GoesOn: false).FindValidatorsAsync(look, Cancel);
        return (leaving, (await leaving.PlanAsync(look, Fake.Desired, Cancel)).Plan);
    }

    private async Task RunAsync(LeavingRun leaving)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), leaving.CreatePhases(Fake.Desired.Spec, Fake.Desired.Spec)).RunAsync(Cancel);
    }
}
