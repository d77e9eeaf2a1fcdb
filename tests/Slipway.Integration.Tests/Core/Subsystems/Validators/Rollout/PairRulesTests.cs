using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.DeployedPair;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

/// <summary>The rules of the spec and the planner that protect a staked identity or a disk.</summary>
public sealed class PairRulesTests
{
    private static readonly DesiredState s_desired = Sample.Desired(1, 2) with { Spec = DeployedPair.Spec };

    [Theory]
    [InlineData("it is vacant", true)]
    [InlineData("its Secret is missing", false)]
    [InlineData("its key file is missing", false)]
    [InlineData("w1 is stopped", false)]
    [InlineData("w1 votes", false)]
    [InlineData("w1 starts as the holder", false)]
    [InlineData("w1 is unreachable", false)]
    [InlineData("w1 has no StatefulSet", false)]
    public void Up_assigns_the_identity_only_when_no_node_can_hold_it(string situation, bool isAssigned)
    {
        var w1 = Spare("w1");
        var w2 = Spare("w2");
        var pair = situation switch
        {
            "its Secret is missing" => Pair(w1, w2) with { HasSecret = false },
            "its key file is missing" => Pair(w1, w2) with { MissingIdentity = new("no file", "add it") },
            "w1 is stopped" => Pair(w1 with { IsStopped = true }, w2),
            "w1 votes" => Pair(Holder("w1"), w2),
            "w1 starts as the holder" => Pair(Holder("w1") with { Identity = null }, w2),
            "w1 is unreachable" => Pair(w1 with { Identity = null, Record = null, Problem = "timeout" }, w2),
            "w1 has no StatefulSet" => Pair(w2),
            _ => Pair(w1, w2),
        };

        Assert.Equal(isAssigned, ValidatorPlanner.GiveIdentity(s_desired, Observe(pair)).Count > 0);
    }

    [Theory]
    [InlineData("w1", true)]
    [InlineData("w2", false)]
    public void Up_deletes_an_unlisted_spare_but_no_unlisted_holder(string listed, bool deletes)
    {
        var desired = s_desired with { Spec = s_desired.Spec with { Validators = [Validator with { Nodes = [listed] }] } };

        var actions = ValidatorPlanner.Create(desired, Observe(Pair(Holder("w1"), Spare("w2"))));

        Assert.Equal(deletes, actions.Any(action => action.Kind == ActionKind.Delete));
    }

    [Fact]
    public void Up_restarts_a_spare_whose_pod_ignores_its_record()
    {
        var pair = Pair(Holder("w1"), Spare("w2", PairNode.IgnoresRecord));

        Assert.Equal("w2", Assert.Single(ValidatorPlanner.Restart(s_desired, Observe(pair))).Target);
    }

    [Fact]
    public void The_plan_says_that_a_node_of_a_pair_restarts_as_the_spare()
    {
        var pair = Pair(Holder("w1"), Spare("w2", PairNode.IgnoresRecord));

        var consequences = Assert.Single(ValidatorPlanner.Restart(s_desired, Observe(pair))).Consequences;

        Assert.Contains(consequences, text => text.Contains("while it is the spare", StringComparison.Ordinal));
        Assert.DoesNotContain(consequences, text => text.Contains("leader slots", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(PairNode.Healthy, true)]
    [InlineData(PairNode.IgnoresRecord, false)]
    public void Up_finishes_a_switch_first_only_if_both_StatefulSets_obey_their_records(PairNode w1, bool finishes)
    {
        var pair = Pair(Spare("w1", w1) with { Record = HolderRecord.Parse("released 5 x") }, Spare("w2"));

        var summaries = ValidatorPlanner.Update(s_desired, Observe(pair)).Select(action => action.Summary);

        Assert.Equal(finishes, summaries.Contains("finish the switch of the staked identity to w2"));
    }

    [Theory]
    [InlineData("holder 4 x", 5, "restart w2 as a spare")]
    [InlineData("spare 5 x", 4, "put the term back")]
    public void Up_repairs_records_that_allow_two_holders(string recordOfW2, long term, string repair)
    {
        var pair = Pair(Holder("w1"), Spare("w2") with { Record = HolderRecord.Parse(recordOfW2) }) with { Term = term };

        Assert.StartsWith(repair, ValidatorPlanner.Update(s_desired, Observe(pair))[0].Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Other", null)]
    [InlineData(null, "Other")]
    public void A_deleted_Secret_is_not_created_with_another_key(string? running, string? ofVoteAccount)
    {
        var desired = s_desired with { Keypairs = new Dictionary<string, Keypair> { ["main"] = StakedKey } };
        var pair = Pair() with { HasSecret = false, Identity = running, AccountIdentity = ofVoteAccount };

        var refusal = Assert.Single(IdentitySecrets.FindRefusals(desired, Observe(pair)));

        Assert.EndsWith("its staked identity is Other", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Rollback_restores_no_StatefulSet_with_another_vote_account()
    {
        var previous = ValidatorObjects.StatefulSet(s_desired.Spec, Validator with { VoteAccount = null }, W1, "1Gi");

        Assert.Null(RestoredValidators.Find([new(previous)], Validator, CreateSet("w1")));
    }

    [Fact]
    public void Rollback_mounts_the_term_of_the_current_validator_name()
    {
        var restored = RestoredValidators.Find([CreateSet("w1")], Validator with { Name = "renamed" }, CreateSet("w1"));

        Assert.Contains("renamed-holder", restored!.Content.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_successor_needs_admission_and_a_ready_node()
    {
        var next = new NextPodFacts(W1, CreateSet("w1"), StartMoment.Now) { Seen = new("w1", Ready: true, null, "", []) };

        Assert.Null(next.FindObstacle());
        Assert.Equal("Kubernetes would refuse its pod: denied", (next with { Rejection = "denied" }).FindObstacle()?.Cause);
        Assert.Equal("w1 is not in Kubernetes", (next with { Seen = null }).FindObstacle()?.Cause);
        Assert.Equal("w1 is not ready", (next with { Seen = next.Seen with { Ready = false } }).FindObstacle()?.Cause);
    }

    [Theory]
    [InlineData("patch: {spec: {containers: [{name: validator, args: [a]}]}}", "args cannot be patched")]
    [InlineData("patch: {spec: {containers: [{name: validator, image: a}]}}", "image cannot be patched")]
    [InlineData("patch: {spec: {nodeName: w2}}", "nodeName cannot be patched")]
    [InlineData("patch: {spec: {nodeSelector: {a: b}}}", "nodeSelector cannot be patched")]
    [InlineData("patch: {spec: {hostNetwork: false}}", "hostNetwork cannot be patched")]
    [InlineData("patch: {metadata: {name: a}}", "metadata.name cannot be patched")]
    [InlineData("patch: {spec: {volumes: null}}", "volumes is no list")]
    [InlineData("patch: {spec: {volumes: [{name: ledger, hostPath: {path: /tmp}}]}}", "takes the ledger off its data disk")]
    [InlineData("arguments: [--no-voting]", "--no-voting cannot be given here")]
    [InlineData("arguments: [--check-vote-account=a]", "--check-vote-account cannot be given here")]
    [InlineData("arguments: [--do-not-require-vote-history]", "peers ban it")]
    [InlineData("variablesFrom: [a], arguments: ['--ledger=/data/ledger/${A}']", "has a variable that Slipway cannot read")]
    [InlineData(
        "arguments: [--ledger=/a], patch: {spec: {volumes: [{name: a, emptyDir: {}}], "
            + "containers: [{name: validator, volumeMounts: [{name: a, mountPath: /a}]}]}}",
        "'/a' is on no data disk"
    )]
    public void Settings_that_bypass_the_record_or_the_ledger_disk_are_reported(string keys, string message)
    {
        var spec = SpecReader.Read("cluster.yaml", EditSpec("name: main", $"name: main, {keys}")).Spec!;

        var findings = SpecValidatorFindings.Check(spec, "cluster.yaml");

        Assert.Contains(findings, finding => finding.Message.Contains(message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("[w1, w2]}", "[w1]}\n  - {name: main, image: 'a.example/b:v4.5.0', nodes: [w2]}", "another validator has this name")]
    [InlineData(
        "[w1, w2]}",
        $"[w1]}}\n  - {{name: b, image: 'a.example/b:v4.5.0', voteAccount: {Account}, nodes: [w2]}}",
        "this vote account"
    )]
    [InlineData("serial: S3", "serial: S2", "disk 'S2' is also used by the same node")]
    [InlineData("serial: S5", "serial: S3", "disk 'S3' is also used by node w1")]
    [InlineData("serial: S2}, disks: {ledger: {serial: S3", "wwid: naa.1}, disks: {ledger: {wwid: naa.1", "disk 'naa.1' is also used")]
    [InlineData(
        "serial: S2}, disks: {ledger: {serial: S3",
        "disk: /dev/disk/by-id/a}, disks: {ledger: {disk: /dev/disk/by-id/a",
        "disk '/dev/disk/by-id/a' is also used"
    )]
    [InlineData("role: worker", "role: worker, identity: {serial: A1}", "identity 'A1' is also used")]
    [InlineData("role: worker", "role: worker, identity: {mac: '02:00:00:00:00:AA'}", "identity '02:00:00:00:00:aa' is also used")]
    [InlineData("role: worker", "role: worker, identity: {uuid: 4C4C4544-0042-3510-8052-B4C04F4E3732}", "identity '4c4c4544-")]
    [InlineData("role: worker", "role: worker, maintenanceFingerprint: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", "=' is also used")]
    [InlineData("serial: S2", "disk: /dev/sda, wipe: true", "would wipe /dev/sda")]
    [InlineData("{serial: S2}", "{disk: /dev/sda}, maintenanceAddress: 10.0.0.99", "DHCP may give 10.0.0.99 to another machine")]
    public void Spec_refuses_an_ambiguous_validator_machine_or_disk(string from, string to, string message)
    {
        var findings = SpecReader.Read("cluster.yaml", EditSpec(from, to)).Findings;

        Assert.Contains(findings, one => one.Severity == Severity.Error && one.Message.Contains(message, StringComparison.Ordinal));
    }

    private static string EditSpec(string from, string to) => DeployedPair.SpecText.Replace(from, to, StringComparison.Ordinal);

    [Fact]
    public void The_plan_of_a_repair_names_both_pods_while_the_other_record_is_unread()
    {
        var pair = Pair(Holder("w1"), Unread("w2"));

        var action = new SwitchDescription(pair, new(PairBench.Validator, "w1")).CreateAction(new());

        Assert.All(["w1", "w2"], node => Assert.Contains(action.Consequences, line => line.Contains(node) && line.Contains("is deleted")));
    }

    [Fact]
    public void A_switch_to_the_other_holder_is_not_suggested_while_the_target_may_be_the_newer_one()
    {
        var silentHolder = Holder("w2") with { Identity = null };
        var starting = Spare("w1") with { Identity = null };

        Assert.Equal("w2", TargetObstacles.FindHolderToRestart(Pair(starting, silentHolder), starting));
        Assert.Null(TargetObstacles.FindHolderToRestart(Pair(Unread("w1"), silentHolder), Unread("w1")));
    }

    private static PairMember Unread(string node) => Spare(node) with { Identity = null, Record = null, Problem = "its client has exited" };

    private static PairMember Spare(string node, PairNode state = PairNode.Healthy)
    {
        var set = CreateSet(node, state);
        return new(node, set.Manifest, set.Template.Json) { Identity = node, Record = HolderRecord.Parse("spare 5 x") };
    }

    private static PairMember Holder(string node) => Spare(node) with { Identity = "Staked", Record = HolderRecord.Parse("holder 5 x") };

    private static PairObservation Pair(params PairMember[] members) =>
        new("main", "validators", Account, members)
        {
            Term = 5,
            Identity = "Staked",
            HasSecret = true,
        };

    private static ObservedState Observe(PairObservation pair) =>
        ObservedState.Nothing with
        {
            Cluster = ObservedState.Nothing.Cluster with { Pairs = [pair] },
        };
}
