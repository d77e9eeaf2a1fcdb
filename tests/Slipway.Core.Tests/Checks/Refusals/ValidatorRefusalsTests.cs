using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

/// <summary>The validator main is deployed on w1, and each test edits its entry in the spec.</summary>
public sealed class ValidatorRefusalsTests
{
    private const string Account = "Vote111111111111111111111111111111111111111";

    private const string SpecText = $$"""
        name: prod
        endpoint: https://10.0.0.11:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1} }
          - {name: w1, address: 10.0.0.21, role: worker, profile: agave, install: {serial: S2}, disks: {ledger: {serial: S3} } }
          - {name: w2, address: 10.0.0.22, role: worker, profile: agave, install: {serial: S4}, disks: {ledger: {serial: S5} } }
        validators:
          - {image: 'registry.example/agave:v4.5.0', cluster: testnet, name: main, nodes: [w1], voteAccount: {{Account}} }
        """;

    private static readonly ClusterSpec s_deployed = SpecReader.Read("cluster.yaml", SpecText).Spec!;

    private readonly Manifest _set = ValidatorObjects.StatefulSet(s_deployed, s_deployed.Validators[0], s_deployed.Nodes[1], "230Gi");

    private PairMember Member => new("w1", _set, null);

    [Theory]
    [InlineData("name: main", "name: main, namespace: other", "which cannot become StatefulSet/other/w1")]
    [InlineData("testnet", "mainnet", "its ledger is of another Solana cluster")]
    [InlineData(Account, "Stake11111111111111111111111111111111111111", $"its validator votes with {Account}")]
    [InlineData($", voteAccount: {Account}", "", $"its validator votes with {Account}")]
    [InlineData("[w1]", "[w2]", "it may be the holder of main")]
    public void An_edit_that_would_stop_the_votes_is_refused(string before, string after, string refusal) =>
        Assert.Contains(refusal, Refuse(Edit(before, after), [Member]));

    [Fact]
    public void The_ledger_folder_of_a_recorded_holder_cannot_change()
    {
        var spec = Edit("name: main", "name: main, arguments: [--ledger=/data/ledger/new]");

        Assert.Contains("a different ledger directory", Refuse(spec, [Member with { Record = HolderRecord.Parse("holder 7 x") }]));
        Assert.DoesNotContain("a different ledger directory", Refuse(spec, [Member]));
    }

    [Fact]
    public void A_second_validator_cannot_use_the_vote_account() =>
        Assert.Contains("has the vote account of other", Refuse(Edit("main, nodes: [w1]", "other, nodes: [w2]"), []));

    [Fact]
    public void A_validator_without_a_vote_account_cannot_use_the_staked_key()
    {
        var spec = Edit($"main, nodes: [w1], voteAccount: {Account}", $"rpc, nodes: [w2], secret: {s_deployed.Validators[0].Secret}");

        Assert.Contains("would start with the staked key", Refuse(spec, []));
    }

    [Fact]
    public void A_running_validator_is_not_taken_over_with_a_Secret_that_does_not_exist()
    {
        var options = new ValidatorRequest { Image = s_deployed.Validators[0].Image };
        var manual = ValidatorManifest.Create(s_deployed, s_deployed.Nodes[1], options)[^1];
        var pod = new StatefulSetView(manual).Template.Json.DeepClone();
        pod["status"] = new JsonObject { ["phase"] = "Running" };

        Assert.Contains("there is no Secret new", Refuse(Edit("testnet", "mainnet, secret: new"), [new("w1", manual, pod)]));
    }

    [Fact]
    public void An_obstacle_to_the_next_start_is_refused()
    {
        var desired = Sample.Desired();
        var observed = Sample.Converged(desired);
        var cluster = observed.Cluster with { StartObstacles = [("w1", new("no image", "push it"))] };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, observed with { Cluster = cluster }));

        Assert.Equal("its validator could not start again: no image", refusal.Message);
    }

    private static ClusterSpec Edit(string before, string after)
    {
        var read = SpecReader.Read("cluster.yaml", SpecText.Replace(before, after, StringComparison.Ordinal));
        Assert.False(read.HasErrors, string.Join('\n', read.Findings));
        return read.Spec!;
    }

    private string Refuse(ClusterSpec spec, PairMember[] members)
    {
        var validator = spec.Validators[0];
        var pair = new PairObservation(validator.Name, validator.Namespace, validator.VoteAccount, members) { Term = 7, HasSecret = false };
        var desired = Sample.Desired() with { Spec = spec };
        var observed = Sample.Converged(desired);
        var cluster = observed.Cluster with { Pairs = [pair], StatefulSets = [_set] };
        return string.Join('\n', ValidatorRefusals.Find(desired, observed with { Cluster = cluster }));
    }
}
