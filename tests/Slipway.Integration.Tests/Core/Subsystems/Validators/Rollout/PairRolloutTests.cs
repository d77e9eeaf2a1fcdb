using System.Text.Json.Nodes;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.DeployedPair;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.PairNode;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

/// <summary>The checks that protect the staked identity when a pair is restarted, rebooted or changed.</summary>
public sealed class PairRolloutTests
{
    [Fact]
    public async Task Next_pod_must_not_be_a_second_holder()
    {
        using var pair = new DeployedPair(Healthy, IgnoresRecord);

        await AssertStaysUpAsync(pair, W2, "it could become a second holder");
    }

    [Fact]
    public async Task A_holder_that_the_spec_does_not_name_stays_up()
    {
        using var pair = new DeployedPair();
        pair.ChangeSpec();

        await AssertStaysUpAsync(pair, W1, "it is the holder of main, and the spec gives it no spare");
    }

    [Theory]
    [InlineData("identity.json", true, "and the staked identity is")]
    [InlineData("identity.json", false, "is not a keypair")]
    [InlineData("other.json", true, "has no key identity.json, only other.json")]
    public async Task Next_pod_must_find_the_staked_key_in_its_Secret(string file, bool isKeypair, string refusal)
    {
        using var pair = new DeployedPair();
        pair.StoreKey(isKeypair ? Keypairs.Generate().Json.Reveal() : "[]", file);

        await AssertStaysUpAsync(pair, W1, refusal);
    }

    [Theory]
    [InlineData("w1", true)]
    [InlineData("w2", false)]
    public async Task Only_the_spare_may_get_the_next_identity_early(string node, bool isRefused)
    {
        using var pair = new DeployedPair();
        var next = Keypairs.Generate();
        pair.StoreKey(next.Json.Reveal());
        pair.AccountIdentity = next.PublicKey;

        var proposal = await pair.PlanAsync(Restart(FindNode(node)));

        Assert.Equal(isRefused, proposal.Refusal is not null);
    }

    [Fact]
    public async Task A_crashing_pod_with_the_last_copy_of_the_key_is_kept()
    {
        using var pair = new DeployedPair(Healthy, Crashing);
        await pair.World.DeleteAsync(ValidatorObjects.SecretOf(Validator), Cancel);

        await AssertStaysUpAsync(pair, W2, "main-keys is missing");
    }

    [Fact]
    public async Task Restart_is_refused_while_a_record_may_be_revoked()
    {
        using var pair = new DeployedPair(Healthy, DiskUnreadable);
        pair.SetTerm(0);

        await pair.AssertRefusedAsync("it could be a second holder", () => pair.RunAsync(Restart(W2)));
    }

    [Theory]
    [InlineData("w1", Healthy, Stopped, "the validator of w2 will not recover by itself: it was stopped on purpose")]
    [InlineData("w1", Healthy, Crashing, "the validator of w2 will not recover by itself")]
    [InlineData("w2", Crashing, Healthy, "the validator of w1 will not recover by itself")]
    [InlineData("w2", Behind, Healthy, "another validator is down or behind")]
    public async Task Restart_is_refused_while_the_partner_is_down(string node, PairNode w1, PairNode w2, string refusal)
    {
        using var pair = new DeployedPair(w1, w2);
        pair.World.Options = pair.World.Options with { AtOnce = 2 };

        await pair.AssertRefusedAsync(refusal, () => pair.RunAsync(Restart(FindNode(node))));
    }

    [Fact]
    public async Task Restart_begins_with_the_spare_and_never_deletes_the_pod_of_the_holder()
    {
        using var pair = new DeployedPair();
        List<string> deletions = [];
        pair.World.OnDeleted = pod =>
        {
            deletions.Add($"{pod.Name} while {pair.Holder} holds");
            pair.Deploy(pod.Name[..2], Healthy);
        };

        await pair.RunAsync(Restart(W1, W2));

        Assert.Equal(["w2-0 while w1 holds", "w1-0 while w2 holds"], deletions);
    }

    [Fact]
    public async Task Restart_deletes_the_pod_under_the_identity_lock()
    {
        using var pair = new DeployedPair();
        string? lockOwner = null;
        pair.World.OnDeleted = _ =>
        {
            lockOwner = pair.IdentityLockOwner;
            pair.Deploy("w2", Healthy);
        };

        await pair.RunAsync(Restart(W2));

        Assert.NotNull(lockOwner);
    }

    [Fact]
    public async Task Gate_keeps_the_old_spare_until_the_holder_has_proven_the_new_settings()
    {
        using var pair = new DeployedPair(Healthy, OldSettings);

        await ValidatorGate.For(await pair.ObserveAsync()).AwaitTurnAsync(W2, Cancel);

        Assert.Contains(pair.World.Reporter.Events.OfType<Notice>(), notice =>
            notice.Message.StartsWith("w1 has proven the new settings", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Trial_fails_when_the_holder_loses_the_identity_meanwhile()
    {
        using var pair = new DeployedPair(Healthy, OldSettings);
        var trial = HolderTrial.For(await pair.ObserveAsync()).RunIfDueAsync(Validator, W2, Cancel);

        await Task.Delay(TimeSpan.FromSeconds(5.5), pair.World.Time, Cancel);
        pair.SwitchToW2();

        await pair.AssertRefusedAsync("it has lost the identity to w2", () => trial);
    }

    [Theory]
    [InlineData(Healthy, "w2 votes again with the old ones", "w2")]
    [InlineData(Behind, "w2 keeps the old ones", "w1")]
    public async Task Trial_fails_when_the_container_restarts_and_only_a_ready_spare_takes_over(PairNode w2, string outcome, string holder)
    {
        using var pair = new DeployedPair(Healthy, w2 | OldSettings);
        await SetRestartsAsync(0);
        var trial = HolderTrial.For(await pair.ObserveAsync()).RunIfDueAsync(Validator, W2, Cancel);

        await Task.Delay(TimeSpan.FromSeconds(5.5), pair.World.Time, Cancel);
        await SetRestartsAsync(1);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => trial);
        Assert.EndsWith(outcome, error.Message, StringComparison.Ordinal);
        Assert.Equal(holder, pair.Holder);

        Task SetRestartsAsync(int count)
        {
            var patch = JsonNode.Parse($$"""{"status": {"containerStatuses": [{"name": "validator", "restartCount": {{count}} }]} }""");
            return pair.World.PatchAsync(CreateSet("w1").PodId, patch!.AsObject(), dryRun: false, Cancel);
        }
    }

    [Fact]
    public async Task Trial_fails_when_the_holder_stops_responding_twice()
    {
        using var pair = new DeployedPair(Healthy, OldSettings | Behind);
        var trial = HolderTrial.For(await pair.ObserveAsync()).RunIfDueAsync(Validator, W2, Cancel);

        PairNode[] states = [ExecFails, Healthy, ExecFails, Healthy];
        foreach (var state in states)
        {
            await Task.Delay(TimeSpan.FromSeconds(2.1), pair.World.Time, Cancel);
            pair.Deploy("w1", state);
        }

        var error = await Assert.ThrowsAsync<SlipwayException>(() => trial);
        Assert.Equal("its client has stopped responding twice", error.Found);
    }

    [Fact]
    public async Task Restart_checks_the_next_pod_again_after_waiting_at_the_gate()
    {
        using var pair = new DeployedPair(Healthy, OldSettings);
        var restart = pair.RunAsync(Restart(W2));

        await Task.Delay(TimeSpan.FromSeconds(10.5), pair.World.Time, Cancel);
        await pair.World.DeleteAsync(ValidatorObjects.SecretOf(Validator), Cancel);

        await pair.AssertRefusedAsync("main-keys is missing", () => restart);
    }

    [Theory]
    [InlineData(Healthy, Crashing, "is back, but its validator will not recover by itself")]
    [InlineData(Healthy, Behind, "is back, but its validator did not catch up")]
    [InlineData(Behind, Behind, "is back, but its validator did not catch up")]
    public async Task Restart_fails_when_the_validator_does_not_recover(PairNode before, PairNode after, string failure)
    {
        using var pair = new DeployedPair(Healthy, before);
        pair.World.OnDeleted = _ => pair.Deploy("w2", after);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => pair.RunAsync(Restart(W2)));

        Assert.Contains(failure, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Up_fails_when_the_holder_does_not_vote()
    {
        using var pair = new DeployedPair(Crashing);
        var phase = new PhaseDefinition(PhaseIds.Identities, "Votes", (_, _) => [], VoteConditions.For);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => pair.RunAsync(new RunPhases(phase)));

        Assert.Equal(FailureReason.Unfit, error.Reason);
    }

    [Fact]
    public async Task Gate_moves_no_identity_to_a_spare_that_it_has_let_through()
    {
        using var pair = new DeployedPair();
        var gate = ValidatorGate.For(await pair.ObserveAsync());
        await gate.AwaitTurnAsync(W2, Cancel);

        await pair.AssertRefusedAsync("w1 was not taken down: w2 is not back", () => gate.AwaitTurnAsync(W1, Cancel));
    }

    [Fact]
    public async Task Gate_counts_a_validator_that_it_has_let_through_as_down()
    {
        using var pair = new DeployedPair();
        pair.ChangeSpec();
        var gate = ValidatorGate.For(await pair.ObserveAsync());
        await gate.AwaitTurnAsync(W2, Cancel);

        await pair.AssertRefusedAsync("the validator of w2 is being restarted", () => gate.AwaitTurnAsync(W1, Cancel));
    }

    [Theory]
    [InlineData(true, "w2")]
    [InlineData(false, "w1")]
    public async Task During_a_halt_the_identity_moves_only_before_a_wipe(bool wipes, string holder)
    {
        using var pair = new DeployedPair();

        await PairGate.For(await pair.ObserveAsync(), wipes).HandOverAsync(W1, isHalted: true, Cancel);

        Assert.Equal(holder, pair.Holder);
    }

    [Theory]
    [InlineData(Healthy)]
    [InlineData(ExecFails)]
    public async Task Barrier_stops_a_run_whose_node_has_become_the_holder(PairNode atFirst)
    {
        using var pair = new DeployedPair(Healthy, atFirst);
        var barrier = SwitchBarrier.For(await pair.ObserveAsync());
        await barrier.CheckRoleAsync(W2, Cancel);

        pair.Deploy("w2", Healthy);
        pair.SwitchToW2();

        await pair.AssertRefusedAsync("it became the holder of main", () => barrier.BlockAsync(W2, Cancel));
        Assert.Null(pair.IdentityLockOwner);
    }

    [Fact]
    public async Task Barrier_remembers_a_spare_that_was_unreachable_in_between()
    {
        using var pair = new DeployedPair();
        var barrier = SwitchBarrier.For(await pair.ObserveAsync());
        await barrier.CheckRoleAsync(W2, Cancel);
        pair.Deploy("w2", ExecFails);
        Assert.Equal(PairRole.Unknown, await barrier.CheckRoleAsync(W2, Cancel));

        pair.Deploy("w2", Healthy);
        pair.SwitchToW2();

        await pair.AssertRefusedAsync("it became the holder of main", () => barrier.CheckRoleAsync(W2, Cancel));
    }

    [Fact]
    public async Task Barrier_stops_a_run_whose_node_got_the_identity_back()
    {
        using var pair = new DeployedPair();
        pair.SwitchToW2();
        var gate = ValidatorGate.For(await pair.ObserveAsync());
        await gate.AwaitTurnAsync(W2, Cancel);

        pair.SwitchToW2();

        await pair.AssertRefusedAsync("it became the holder of main", () => gate.BlockSwitchesAsync(W2, Cancel));
    }

    [Theory]
    [InlineData(Cordoned, "w2 is cordoned")]
    [InlineData(Healthy, "w2 cannot pull")]
    public async Task Up_changes_no_StatefulSet_whose_next_pod_cannot_start(PairNode w2, string refusal)
    {
        using var pair = new DeployedPair(Healthy, w2);
        pair.ChangeSpec(Validator with { Image = "registry.example/agave:v4.5.1" });
        pair.World.Nodes["w2"].LacksImages = true;

        var phase = new PhaseDefinition(PhaseIds.ValidatorSettings, "Settings", ValidatorPlanner.Update, run =>
            ValidatorsPhase.For(run, ValidatorStage.Objects)
        );

        await pair.AssertRefusedAsync(refusal, () => pair.RunAsync(new RunPhases(phase)));
    }

    [Theory]
    [InlineData(NoStatefulSet)]
    [InlineData(NoPod | ScaledToZero)]
    public async Task Up_starts_no_holder_whose_record_may_be_revoked(PairNode w1)
    {
        using var pair = new DeployedPair(w1, Stopped | DiskUnreadable);
        pair.SetTerm(0);

        await pair.AssertRefusedAsync("it could be a second holder", () => WriteStatefulSetsAsync(pair));
    }

    [Fact]
    public async Task Up_leaves_a_stopped_validator_stopped()
    {
        using var pair = new DeployedPair(Healthy, Stopped | HalfEmptied);

        await WriteStatefulSetsAsync(pair);

        Assert.True((await pair.ReadSetAsync("w2")).IsStoppedOnPurpose);
    }

    [Fact]
    public async Task Up_checks_a_given_key_again_before_it_creates_the_Secret()
    {
        using var pair = new DeployedPair();
        pair.World.Desired = pair.World.Desired with { Keypairs = new Dictionary<string, Keypair> { ["main"] = StakedKey } };
        var run = await pair.ObserveAsync();
        var phase = IdentitySecretsPhase.For(run, () => throw new SlipwayException(FailureReason.Unsafe, "wrong key"));

        await pair.AssertRefusedAsync("wrong key", () => phase.ObserveAsync(Cancel));
        Assert.Equal(StakedKey.PublicKey, run.Facts.Cluster.StoredIdentities["main"]);
    }

    [Fact]
    public async Task A_restart_promises_no_switch_to_a_spare_without_a_StatefulSet()
    {
        using var pair = new DeployedPair();
        await pair.World.DeleteAsync((await pair.ReadSetAsync("w2")).Id, Cancel);

        var restart = Assert.Single((await pair.PlanAsync(Restart(W1))).Plan.Actions);

        Assert.Contains(restart.Consequences, line => line.StartsWith("w2 has no StatefulSet of main", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restart_promises_no_switch_to_a_spare_that_is_stopped_on_purpose()
    {
        using var pair = new DeployedPair();
        var spare = (await pair.ReadSetAsync("w2")).Manifest;
        spare.Content["spec"]!["replicas"] = 0;
        spare.Content["metadata"]!["annotations"] = new JsonObject { [StopMarks.Annotation] = StopMarks.Stopped };
        await pair.World.ApplyAsync(spare, Cancel);

        var restart = Assert.Single((await pair.PlanAsync(Restart(W1))).Plan.Actions);

        Assert.Contains(restart.Consequences, line => line.StartsWith("w2 is stopped on purpose", StringComparison.Ordinal));
    }

    private static Operation Restart(params NodeSpec[] nodes) => ValidatorRestart.Create(nodes, mustHave: true);

    private static Task WriteStatefulSetsAsync(DeployedPair pair)
    {
        var phase = new PhaseDefinition(PhaseIds.Validators, "Validators", ValidatorPlanner.Create, run =>
            ValidatorsPhase.For(run, ValidatorStage.Objects)
        );
        return pair.RunAsync(new RunPhases(phase));
    }

    /// <summary>Asserts that a restart and a reboot are refused, both in the plan and during the run.</summary>
    private static async Task AssertStaysUpAsync(DeployedPair pair, NodeSpec node, string refusal)
    {
        var restart = await pair.PlanAsync(Restart(node));
        Assert.NotNull(restart.Refusal);
        await pair.AssertRefusedAsync(refusal, () => pair.RunAsync(restart.Phases));

        var reboot = await pair.ObserveAsync();
        Assert.NotNull(await NextPodCheck.For(reboot).FindRebootRefusalAsync([node], Cancel));
        await pair.AssertRefusedAsync(refusal, () => ValidatorGate.For(reboot).CheckReturnAsync(node, Cancel));
    }
}
