using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Validators.Maintenance;

/// <summary>These tests change the spec while a holder is stopped, and its record cannot be read.</summary>
public sealed class StoppedHolderTests
{
    private const string Plain = "name: main, nodes: [w1], cluster: testnet";

    private const string Waits = "arguments: [--wait-for-supermajority=9]";

    [Theory]
    [InlineData(Plain, "^$")]
    [InlineData($"{Plain}, arguments: [--ledger=/data/ledger/new]", "a different ledger directory")]
    [InlineData("name: other, nodes: [w2], cluster: testnet", "w1 has the vote account of other")]
    public void A_stop_lifts_no_refusal(string next, string expected)
    {
        var (desired, set) = (Sample.Desired() with { Spec = Read(next) }, CreateStopped(Plain));
        var (validator, observed) = (desired.Spec.Validators[0], Sample.Converged(Sample.Desired()));
        PairMember[] members = validator.Name == "main" ? [new("w1", set, null) { IsStopped = true }] : [];
        var pair = new PairObservation(validator.Name, validator.Namespace, validator.VoteAccount, members) { Term = 7 };
        observed = observed with { Cluster = observed.Cluster with { Pairs = [pair], StatefulSets = [set] } };

        Assert.Matches(expected, string.Concat(ValidatorRefusals.Find(desired, observed)));
    }

    [Theory]
    [InlineData($"{Plain}, {Waits}", true)]
    [InlineData(Plain, false)]
    [InlineData($"name: main, nodes: [w1], cluster: mainnet, {Waits}", false)]
    public void An_emptied_holder_stays_one_only_for_a_restart_of_its_own_cluster(string next, bool expected) =>
        Assert.Equal(expected, KeepsRole($"{Plain}, {Waits}", next));

    [Fact]
    public void It_is_not_emptied_while_only_the_spec_knows_of_the_restart() =>
        Assert.Equal("first run 'slipway up'", Assert.Throws<SlipwayException>(() => KeepsRole(Plain, $"{Plain}, {Waits}")).Hint);

    private static bool KeepsRole(string now, string next) =>
        DiskWork.KeepsRole(new(Read(now).Nodes[1], null, new(CreateStopped(now)), null, null), new(CreateStopped(next)));

    private static Manifest CreateStopped(string keys)
    {
        var spec = Read(keys);
        var set = StopMarks.Scale(new(ValidatorObjects.StatefulSet(spec, spec.Validators[0], spec.Nodes[1], "230Gi")), 0).Manifest;
        set.Content["metadata"]!["annotations"] = StopMarks.CreatePatch(StopMarks.Stopped)["metadata"]!["annotations"]!.DeepClone();
        return set;
    }

    private static ClusterSpec Read(string keys)
    {
        var text = $$"""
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
              - {image: 'registry.example/agave:v4.5.0', voteAccount: {{PairBench.Validator.VoteAccount}}, {{keys}} }
            """;
        return SpecReader.Read("cluster.yaml", text).Spec!;
    }
}
