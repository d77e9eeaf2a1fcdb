using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.DeployedPair;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.PairNode;

namespace Slipway.Integration.Tests.Core.Operations.Validators.Maintenance;

/// <summary>The safety checks of 'validator start', 'stop', 'run' and 'empty'.</summary>
public sealed class ValidatorWorkTests
{
    [Theory]
    [InlineData(Healthy, Stopped | IgnoresRecord, "w2 would start with the staked key, also while w1 is the holder")]
    [InlineData(IgnoresRecord, Stopped, "w1 would start with the staked key, also while w2 is the holder")]
    [InlineData(Stopped, Stopped | IgnoresRecord, "w2 would start with the staked key")]
    [InlineData(Healthy, Stopped | HasWorkPod, "a program still works on its disks")]
    [InlineData(Healthy, Stopped | HalfEmptied, "its disks may be only half emptied")]
    [InlineData(Healthy, Stopped | Cordoned, "w2 is cordoned")]
    public async Task Start_refuses_a_second_holder_and_unusable_disks(PairNode w1, PairNode w2, string refusal)
    {
        using var pair = new DeployedPair(w1, w2);

        await pair.AssertRefusedAsync(refusal, () => pair.PlanAsync(WorkOperations.Start([W1, W2])));
    }

    [Theory]
    [InlineData(Stopped | DiskUnreadable)]
    [InlineData(NoStatefulSet | DiskUnreadable)]
    public async Task Start_refuses_a_holder_whose_record_may_be_revoked(PairNode w2)
    {
        using var pair = new DeployedPair(Stopped, w2);
        pair.SetTerm(0);

        await pair.AssertRefusedAsync("it could be a second holder", () => pair.RunAsync(WorkOperations.Start([W1])));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_restores_the_newest_term_from_the_other_disk(bool isInSpec)
    {
        using var pair = new DeployedPair(Stopped);
        pair.SwitchToW2();
        pair.World.Nodes["w1"].Files.Clear();
        pair.SetTerm(5);
        pair.ChangeSpec(isInSpec ? [Validator] : []);
        var run = await pair.ObserveAsync();
        var steps = await ValidatorStart.For(run).PlanAsync(await WorkOperations.FindTargetsAsync(run, [W1], Cancel), Cancel);

        await steps[0].Act(Cancel);

        Assert.Equal(6, (await pair.World.ReadTermAsync(Validator, Cancel)).Term);
    }

    [Theory]
    [InlineData(Healthy, Stopped, "it is the holder of main, and its spare is stopped")]
    [InlineData(ExecFails, Healthy, "it may be the holder of main")]
    public async Task Stop_refuses_a_holder_that_cannot_hand_over(PairNode w1, PairNode w2, string refusal)
    {
        using var pair = new DeployedPair(w1, w2);

        await pair.AssertRefusedAsync(refusal, () => pair.PlanAsync(WorkOperations.Stop([W1])));
    }

    [Fact]
    public async Task Stop_moves_the_identity_away_from_a_holder()
    {
        using var pair = new DeployedPair();
        var step = await PlanStopAsync(pair, W1);

        await step.Act(Cancel);

        Assert.Equal("w2", pair.Holder);
        Assert.True((await pair.ReadSetAsync("w1")).IsStoppedOnPurpose);
    }

    [Fact]
    public async Task Stop_checks_the_role_of_a_spare_again_at_the_last_moment()
    {
        using var pair = new DeployedPair();
        var step = await PlanStopAsync(pair, W2);

        pair.SwitchToW2();

        await pair.AssertRefusedAsync("it is the holder of main", () => step.Act(Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stop_waits_for_the_identity_lock(bool stopsBoth)
    {
        using var pair = new DeployedPair();
        var step = await PlanStopAsync(pair, stopsBoth ? [W1, W2] : [W2]);
        pair.IdentityLease.GiveTo("another run");

        await step.Act(Cancel);

        Assert.True(pair.World.Time.Elapsed >= IdentityLock.Duration);
    }

    [Fact]
    public async Task Stop_does_not_switch_when_only_the_stop_of_a_spare_was_approved()
    {
        using var pair = new DeployedPair();
        var approved = await pair.PlanAsync(WorkOperations.Stop([W2]));

        pair.SwitchToW2();

        await pair.AssertRefusedAsync("the validators have changed since the plan", () => pair.RunAsync(approved.Phases));
    }

    [Fact]
    public async Task Stop_fails_when_the_pod_does_not_end()
    {
        using var pair = new DeployedPair(Healthy, ScaledToZero | MarkedStopped);

        await pair.AssertRefusedAsync("was not seen to end", () => pair.RunAsync(WorkOperations.Stop([W2])));
    }

    [Theory]
    [InlineData(Healthy, "it is not stopped")]
    [InlineData(NoPod, "it is not stopped")]
    [InlineData(NoPod | ScaledToZero, "it is not stopped")]
    [InlineData(NoPod | MarkedStopped, "it is not stopped")]
    [InlineData(ScaledToZero | MarkedStopped, "it is not stopped")]
    [InlineData(Stopped | NotReady, "its node is not ready")]
    [InlineData(Stopped | HasWorkPod, "a program still works on its disks")]
    public async Task Disks_that_may_be_in_use_are_left_alone(PairNode w1, string refusal)
    {
        using var pair = new DeployedPair(w1);

        await pair.AssertRefusedAsync(refusal, () => pair.PlanAsync(WorkOperations.Empty([W1])));
        await pair.AssertRefusedAsync(refusal, () => pair.PlanAsync(WorkOperations.Run(W1, ["ls"], _ => { })));
    }

    [Fact]
    public async Task Empty_refuses_a_validator_that_always_starts_staked()
    {
        using var pair = new DeployedPair(Stopped | IgnoresRecord);

        await pair.AssertRefusedAsync("it always starts with the staked identity", () => pair.PlanAsync(WorkOperations.Empty([W1])));
    }

    [Fact]
    public async Task Empty_refuses_a_validator_that_was_started_after_the_plan()
    {
        using var pair = new DeployedPair(Stopped);
        var approved = await pair.PlanAsync(WorkOperations.Empty([W1]));

        pair.Deploy("w1", Healthy);

        await pair.AssertRefusedAsync("it is not stopped", () => pair.RunAsync(approved.Phases));
    }

    [Theory]
    [InlineData("Succeeded", StopMarks.Emptied)]
    [InlineData("Failed", StopMarks.Emptying)]
    public async Task Empty_releases_the_record_and_marks_how_far_it_got(string phase, string mark)
    {
        using var pair = new DeployedPair(Stopped);
        var approved = await pair.PlanAsync(WorkOperations.Empty([W1]));

        var emptying = pair.RunAsync(approved.Phases);
        await Task.Delay(TimeSpan.FromSeconds(5), pair.World.Time, Cancel);
        var pod = await pair.World.GetAsync(WorkPod.IdOf(CreateSet("w1")), Cancel);
        pod!["status"] = new JsonObject { ["phase"] = phase };
        var error = await Record.ExceptionAsync(() => emptying);

        Assert.NotNull(Assert.Single(approved.Plan.Actions).Loss);
        Assert.Contains(HolderScripts.KeyOf("w1", Account), pod.FieldText("spec", "containers"), StringComparison.Ordinal);
        Assert.Equal(phase == "Failed", error is SlipwayException);
        Assert.Equal(mark, (await pair.ReadSetAsync("w1")).StopMark);
    }

    [Fact]
    public async Task Empty_refuses_a_node_with_two_StatefulSets()
    {
        using var pair = new DeployedPair(Stopped);
        var running = CreateSet("w1");
        await pair.World.ApplyAsync(new(running.Id with { Name = "copy" }, running.Manifest.Content), Cancel);

        await pair.AssertRefusedAsync("cannot find the validator of w1", () => pair.PlanAsync(WorkOperations.Empty([W1])));
    }

    [Fact]
    public async Task Run_masks_URLs_in_its_plan()
    {
        using var pair = new DeployedPair(Stopped);

        var proposal = await pair.PlanAsync(WorkOperations.Run(W1, ["curl", "https://a.example/hunter2"], _ => { }));

        Assert.Equal("run on its disks: curl ***", Assert.Single(proposal.Plan.Actions).Summary);
    }

    [Fact]
    public void A_work_pod_gets_no_secret_variable_no_foreign_init_container_and_no_token()
    {
        const string Variables = """[{"name": "A", "valueFrom": {"secretKeyRef": {"name": "hidden", "key": "a"}}}]""";
        var set = CreateSet("w1");
        var spec = set.Template.Spec!;
        PodJson.FindContainer(spec)!["env"] = JsonNode.Parse(Variables);
        spec["initContainers"] = JsonNode.Parse("""[{"name": "hidden"}]""");
        spec["automountServiceAccountToken"] = true;

        var pod = WorkPod.Create(set, "w1", ["ls"]).Content;

        Assert.DoesNotContain("hidden", pod.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("false", pod.FieldText("spec", "automountServiceAccountToken"));
    }

    private static async Task<WorkStep> PlanStopAsync(DeployedPair pair, params NodeSpec[] nodes)
    {
        var run = await pair.ObserveAsync();
        var targets = await WorkOperations.FindTargetsAsync(run, nodes, Cancel);
        return (await ValidatorStop.For(run).PlanAsync(targets, Cancel))[0];
    }
}
