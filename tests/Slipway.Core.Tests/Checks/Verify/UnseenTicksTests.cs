using System.Text.Json.Nodes;
using Slipway.Core.Benchmarks;
using Slipway.Core.Evidence;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Verify;

/// <summary>The RPC and the performance targets get their ticks only for what was seen on the present cluster.</summary>
public sealed class UnseenTicksTests
{
    private static readonly ClusterAnswers s_well = ProvenCluster.Answers;

    private static readonly ProbeAnswers s_probes = s_well.Probes! with { JupiterRpc = ProvenCluster.Probe(ProbeOutcome.Answered) };

    [Theory]
    [InlineData(ProbeOutcome.Answered, "Unexplained", ProbeOutcome.TimedOut, EvidenceOutcome.Proven)]
    [InlineData(ProbeOutcome.Answered, "Unexplained", ProbeOutcome.Answered, EvidenceOutcome.Failed)]
    [InlineData(ProbeOutcome.Refused, "NoValidator", ProbeOutcome.TimedOut, EvidenceOutcome.Proven)]
    [InlineData(ProbeOutcome.Refused, "Unexplained", ProbeOutcome.TimedOut, EvidenceOutcome.Unknown)]
    [InlineData(ProbeOutcome.Refused, "OnlyLoopback", ProbeOutcome.TimedOut, EvidenceOutcome.NotApplicable)]
    [InlineData(ProbeOutcome.Refused, "OnlyLoopback", ProbeOutcome.Refused, EvidenceOutcome.Failed)]
    public void The_RPC_of_every_node_counts(ProbeOutcome jupiter, string refusal, ProbeOutcome stranger, EvidenceOutcome outcome)
    {
        var second = new RpcTrial(
            "w2",
            ProvenCluster.Probe(jupiter),
            s_probes.JupiterFlow,
            ProvenCluster.Probe(stranger),
            s_probes.StrangerFlow,
            Enum.Parse<RpcRefusal>(refusal)
        );

        Assert.Equal(outcome, Evaluate("policies.rpc", s_well with { Probes = s_probes with { OtherNodes = [second] } }).Outcome);
    }

    [Theory]
    [InlineData(ProbeOutcome.Answered, true, EvidenceOutcome.Proven)]
    [InlineData(ProbeOutcome.Refused, true, EvidenceOutcome.Failed)]
    [InlineData(ProbeOutcome.Refused, false, EvidenceOutcome.Unknown)]
    public void The_RPCs_Service_must_answer(ProbeOutcome answer, bool hasReadyPod, EvidenceOutcome outcome)
    {
        var probes = s_probes with { RpcServices = [new("main-rpc", ProvenCluster.Probe(answer), hasReadyPod)] };

        Assert.Equal(outcome, Evaluate("policies.rpc", s_well with { Probes = probes }).Outcome);
    }

    [Fact]
    public void The_RPCs_Service_is_not_required_before_a_validator_runs()
    {
        var probes = s_well.Probes! with { RpcServices = [new("main-rpc", ProvenCluster.Probe(ProbeOutcome.Refused), false)] };

        Assert.Equal(EvidenceOutcome.Proven, Evaluate("policies.rpc", s_well with { Probes = probes }).Outcome);
    }

    [Theory]
    [InlineData(ProbeOutcome.Answered, EvidenceOutcome.Proven)]
    [InlineData(ProbeOutcome.TimedOut, EvidenceOutcome.Failed)]
    public void The_NodePort_probe_decides_whether_DSR_works(ProbeOutcome answer, EvidenceOutcome outcome)
    {
        var probes = s_probes with { NodePort = new("cp1", "w2", "w1", ProvenCluster.Probe(answer)) };

        var line = Evaluate("performance.dsr", s_well with { Probes = probes });

        Assert.Equal(outcome, line.Outcome);
        Assert.False(line.Configured);
    }

    [Theory]
    [InlineData("http://127.0.0.1:8899", null, true, EvidenceOutcome.NotApplicable)]
    [InlineData("http://127.0.0.1:8899", null, false, EvidenceOutcome.Failed)]
    [InlineData("https://rpc.example", 1.0, true, EvidenceOutcome.NotApplicable)]
    [InlineData("https://rpc.example", null, true, EvidenceOutcome.Failed)]
    public void Missing_stake_fails_unless_an_absent_validator_explains_it(string rpc, double? age, bool isAbsent, EvidenceOutcome outcome)
    {
        var spec = s_well.Desired.Spec;
        spec = spec with { Xdp = spec.Xdp with { Stake = new StakeSpec { Rpc = new Uri(rpc) } } };
        var node = s_well.Nodes[^1];
        var filter = node.Filter with { Value = [.. node.Filter.Value!.Select(status => status with { Stake = new(age, false) })] };
        node = node with { Filter = filter, IsValidatorAbsent = isAbsent };

        var line = Evaluate("xdp.priorities", s_well with { Desired = s_well.Desired with { Spec = spec }, Nodes = [node] });

        Assert.Equal(outcome, line.Outcome);
    }

    [Fact]
    public void A_relay_that_wants_a_client_certificate_is_not_ticked()
    {
        var values = s_well.Desired.CiliumValues.DeepClone().AsObject();
        values["hubble"]!["relay"]!["tls"] = JsonNode.Parse("""{"server": {"enabled": true, "mtls": true}}""");

        var line = Evaluate("hubble.flows", s_well with { Desired = s_well.Desired with { CiliumValues = values } });

        Assert.Equal(EvidenceOutcome.NotApplicable, line.Outcome);
    }

    [Theory]
    [InlineData("w1", "w1", "a", "a", 0, "passed no NIC")]
    [InlineData("cp1", "cp2", "a", "a", 0, "neither of its nodes")]
    [InlineData("gone", "w1", "a", "a", 0, "not in the spec")]
    [InlineData("cp1", "w1", "a", "a", 31, "days old")]
    [InlineData("cp1", "w1", "a", "b", 0, "has changed since")]
    [InlineData("cp1", "w1", null, null, 0, "does not record")]
    [InlineData("cp1", "w1", "a", null, 0, "could not be read")]
    public void A_measurement_of_another_network_is_none(string from, string to, string? then, string? now, int days, string why)
    {
        var bench = s_well.Bench! with { From = from, To = to, Network = then };

        var line = Evaluate("performance.measured", s_well with { Bench = bench, BenchNetwork = now, Time = bench.Time.AddDays(days) });

        Assert.True(line.Skipped);
        Assert.Contains(why, line.Proofs[0].Value, StringComparison.Ordinal);
        Assert.Contains($"--from {from} --to {to}", line.Proofs[0].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void A_later_run_between_other_nodes_does_not_hide_a_validators()
    {
        NetworkBenchReport[] runs = [s_well.Bench!, ProvenCluster.Bench(1), s_well.Bench! with { From = "cp1", To = "cp2" }];

        Assert.Same(runs[1], BenchRelevance.Choose(s_well.Desired.Spec, runs));
    }

    private static EvidenceLine Evaluate(string id, ClusterAnswers answers) => CriteriaList.Evaluate(answers).Single(line => line.Id == id);
}
