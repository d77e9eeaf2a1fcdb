using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Criteria;

namespace Slipway.Core.Tests.Subsystems.Network.Agents;

/// <summary>Answers of real agents are read, and judged as what they were when they were recorded.</summary>
public sealed class RecordedAnswersTests
{
    [Theory]
    [InlineData("1-no-policies", false, EvidenceOutcome.Failed)]
    [InlineData("1-no-policies", true, EvidenceOutcome.Failed)]
    [InlineData("2-audit", false, EvidenceOutcome.Failed)]
    [InlineData("2-audit", true, EvidenceOutcome.Proven)]
    [InlineData("3-enforced", false, EvidenceOutcome.Proven)]
    [InlineData("3-enforced", true, EvidenceOutcome.Failed)]
    public void Policies_are_in_force_as_the_spec_wants_them(string moment, bool audit, object outcome) =>
        Assert.Equal(
            outcome,
            Finding
                .From(HostPolicyJudge.Judge(EndpointPolicy.Read(RecordedFiles.Read("cilium", $"{moment}/endpoint-list.json"))!, audit, []))
                .Outcome
        );

    [Fact]
    public void The_status_tells_host_routing_and_since_when_Hubble_runs()
    {
        var status = CiliumAgentStatus.Read(RecordedFiles.Read("cilium", "2-audit/status.json"))!;
        Assert.Equal(("Legacy", new HubbleBuffer(TimeSpan.FromSeconds(9), false, 124)), (status.HostRouting, status.Buffer));
    }

    [Fact]
    public void A_single_endpoint_reads_as_in_the_list_of_all()
    {
        var single = Assert.Single(EndpointPolicy.Read(RecordedFiles.Read("cilium", "2-audit/endpoint-get-host.json"))!);
        var listed = EndpointPolicy.Read(RecordedFiles.Read("cilium", "2-audit/endpoint-list.json"))!.Single(endpoint => endpoint.IsHost);
        Assert.Equal((listed.Enabled, listed.Revision, listed.State), (single.Enabled, single.Revision, single.State));
        Assert.Contains("slipway-validators", single.Policies);
        Assert.Equal(listed.Policies.Order(), single.Policies.Order());
    }

    [Theory]
    [InlineData("1-no-policies")]
    [InlineData("2-audit")]
    [InlineData("3-enforced")]
    public void A_status_tells_how_services_and_routes_work(string moment)
    {
        var status = CiliumAgentStatus.Read(RecordedFiles.Read("cilium", $"{moment}/status.json"))!;
        Assert.All(status.Components, component => Assert.Equal("Ok", component.State));
        Assert.Equal(
            ("True", "DSR", "Native", true),
            (status.KubeProxyReplacement, status.NodePortMode, status.Routing, status.SocketLoadBalancing)
        );
        Assert.Equal(["eth0"], status.Devices);
        Assert.Null(status.Masquerading);
        // It had switched itself off.
        Assert.Empty(status.BandwidthDevices);
        Assert.Empty(status.FailingControllers);
    }

    [Theory]
    [InlineData("1-no-policies")]
    [InlineData("2-audit")]
    [InlineData("3-enforced")]
    public void Rules_that_remain_are_all_Ciliums_own(string moment)
    {
        var rules = IptablesRule.Read(RecordedFiles.Read("cilium", $"{moment}/iptables-save.txt"))!;
        Assert.NotEmpty(rules);
        Assert.All(rules, rule => Assert.StartsWith("cilium", rule.Comment, StringComparison.Ordinal));
        Assert.Equal(EvidenceOutcome.Proven, Finding.From(IptablesJudge.Judge(rules)).Outcome);
    }

    [Fact]
    public void The_relay_knows_all_three_nodes()
    {
        var nodes = HubbleNode.Read(RecordedFiles.Read("cilium", "relay/nodes.json"))!;
        Assert.Equal(["cp1", "w1", "w2"], nodes.Select(node => node.Name));
        Assert.All(nodes, node => Assert.True(node is { IsConnected: true, SeenFlows: > 0 }));
    }

    [Fact]
    public void A_node_that_restarted_did_not_answer() =>
        Assert.Equal(
            ["w2"],
            HealthProbe
                .Read(RecordedFiles.Read("cilium", "cilium-health-status.json"))!
                .Where(probe => probe.Problem is not null)
                .Select(probe => probe.Node)
        );

    [Fact]
    public void Metrics_are_read_with_their_labels()
    {
        var samples = MetricSample.Read(RecordedFiles.Read("cilium", "3-enforced/hubble-metrics.txt"), "hubble_drop_total")!;
        Assert.Equal(140, samples.Single(sample => sample.Label("protocol") == "TCP" && sample.Label("reason") == "POLICY_DENIED").Value);
        var agent = RecordedFiles.Read("cilium", "3-enforced/agent-metrics.txt");
        Assert.Equal(0, Assert.Single(MetricSample.Read(agent, "cilium_unreachable_nodes")!).Value);
        Assert.True(MetricSample.Read(agent, AgentQuestions.Forwarded)!.Sum(sample => sample.Value) > 20_000);
    }
}
