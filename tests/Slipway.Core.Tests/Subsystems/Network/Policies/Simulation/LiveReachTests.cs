using System.Net;
using Slipway.Core.Evidence;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using static Slipway.Testing.Clusters.RunningClusters;

namespace Slipway.Core.Tests.Subsystems.Network.Policies.Simulation;

/// <summary>Who reaches what now: as 'status' summarizes it, and as 'verify' checks it.</summary>
public sealed class LiveReachTests
{
    private const string Nodes = "10.0.0.0/24";

    private static readonly string s_closed =
        Rule("kubelet", "10250", "tcp", Nodes) + Rule("rest", "4240, 4244, 8899-8900, 9962-9967", "tcp", Nodes);

    private static readonly string s_etcd = Rule("etcd", "2379-2383", "tcp", Nodes);

    private static readonly DesiredState s_bare = CreateDesired(workers: 2);

    private static readonly DesiredState s_desired = Close(s_bare);

    [Fact]
    public void In_audit_mode_only_the_firewall_closes_ports() =>
        Assert.Equal("cp1, w1, w2: all but the internal ports", Summarize(Observe(s_desired, audit: true)));

    [Fact]
    public void Enforced_policies_close_the_other_ports_of_validator_nodes() =>
        Assert.Equal("cp1: all but the internal ports; w1, w2: 8000-8030", Summarize(Observe(s_desired)));

    [Fact]
    public void The_rules_and_policies_of_the_spec_close_nothing_until_they_are_applied() =>
        Assert.Equal("cp1, w1, w2: all ports", Summarize(Observe(s_bare with { Policies = [] })));

    [Fact]
    public void A_switched_agent_audits_although_the_release_enforces()
    {
        var live = Observe(s_bare);

        Assert.Equal(
            "cp1, w2: all ports; w1: 8000-8030",
            Summarize(live with { Cluster = live.Cluster with { SwitchedToAudit = ["w2"] } })
        );
    }

    [Fact]
    public void Host_policies_need_the_host_firewall_and_the_label_on_the_Node()
    {
        var live = Observe(s_bare);
        var withoutFirewall = live.Cluster with { Release = live.Cluster.Release! with { Values = [] } };
        var withoutLabels = live.Cluster with { Nodes = Sample.Converged(s_bare).Cluster.Nodes };

        Assert.Equal("cp1, w1, w2: all ports", Summarize(live with { Cluster = withoutFirewall }));
        Assert.Equal("cp1, w1, w2: all ports", Summarize(live with { Cluster = withoutLabels }));
    }

    [Fact]
    public void The_active_config_counts_and_not_a_staged_one()
    {
        var live = Change(Observe(s_desired, audit: true), "w1", node => node with { ActiveConfig = s_bare.Configs["w1"] });

        Assert.Equal("cp1, w2: all but the internal ports; w1: all ports", Summarize(live));
    }

    [Fact]
    public void The_summary_names_open_internal_ports_and_other_closed_ones()
    {
        var rules = s_closed + Rule("tunnels", "6081, 8472", "udp", Nodes) + Rule("geyser", "10000", "tcp", Nodes);

        Assert.Equal(
            "cp1: most ports, including the internal 2379-2383/tcp; w1, w2: all but the internal ports and 10000/tcp",
            Summarize(Observe(s_bare.WithFirewall(rules), audit: true))
        );
    }

    [Fact]
    public void The_summary_names_an_internal_port_that_is_open_to_a_network_outside_the_spec()
    {
        var widened = s_bare.WithFirewall(s_closed + Rule("etcd", "2379-2383", "tcp", Nodes, "64.0.0.0/3")).Configs["cp1"];
        var reach = new LiveReach(s_desired.Spec, Change(Observe(s_desired, audit: true), "cp1", node => node with { Config = widened }));

        var groups = ReachGroup.List(reach, s_desired.Spec.Nodes, node => s_desired.Configs[node.Name]);

        Assert.Equal("all but the internal ports, and 64.0.0.0 reaches etcd", groups[0].Summary);
        Assert.Equal(["2379/tcp"], groups[0].Unexpected);
        Assert.Empty(groups[0].Internal!);
    }

    [Theory]
    [InlineData("prometheus: {port: 9090}", 9090)]
    [InlineData("operator: {prometheus: {port: 6942}}", 6942)]
    [InlineData("envoy: {prometheus: {port: '9095'}}", 9095)]
    [InlineData("hubble: {metrics: {port: 9091}}", 9091)]
    [InlineData("hubble: {listenAddress: ':4344'}", 4344)]
    [InlineData("clusterHealthPort: 4340", 4340)]
    public void A_port_that_the_Helm_values_move_stays_internal(string values, int port)
    {
        var spec = s_bare.Spec with { Cilium = s_bare.Spec.Cilium with { ValuesOverride = values } };
        var node = spec.Nodes[0];
        var moved = new PortRange(port, port);

        Assert.Contains(InternalPorts.For(spec, node), service => service.Ports == moved);
        Assert.Contains(moved, new IngressRules(spec, node).ListClosing().Single(rule => rule.Name == IngressRules.ForNodes).Ports);
    }

    [Fact]
    public void Verify_does_not_claim_closed_ports_if_the_spec_opens_them_on_one_node()
    {
        var desired = s_bare.WithFirewall(s_closed);

        var line = Verify(Observe(desired, audit: true), desired);

        Assert.Equal(EvidenceOutcome.NotApplicable, line.Outcome);
        Assert.Equal("the spec opens 2379-2383/tcp to everybody", Assert.Single(line.Proofs).Value);
    }

    [Fact]
    public void A_default_block_leaves_only_the_ports_that_rules_open_to_everybody()
    {
        var rules = Block + s_closed + Rule("gossip", "8000-8030", "udp", "0.0.0.0/0") + Rule("web", "443", "tcp", "::/0");

        Assert.Equal("cp1, w1, w2: 443/tcp, 8000-8030/udp", Summarize(Observe(s_bare.WithFirewall(rules), audit: true)));
    }

    [Fact]
    public void A_node_that_was_not_read_is_unknown()
    {
        var live = Change(Observe(s_desired), "w2", node => node with { Mode = NodeMode.Unreachable });

        Assert.EndsWith("w1: 8000-8030; w2: unknown", Summarize(live), StringComparison.Ordinal);
        Assert.Equal(EvidenceOutcome.Unknown, Verify(live).Outcome);
    }

    [Fact]
    public void Policies_that_were_not_read_close_nothing_for_certain()
    {
        Assert.Equal("cp1, w1, w2: at most all but the internal ports", Summarize(WithoutApi(s_desired)));
        Assert.Equal(EvidenceOutcome.Proven, Verify(WithoutApi(s_desired)).Outcome);
        Assert.Equal(EvidenceOutcome.Unknown, Verify(WithoutApi(s_bare)).Outcome);

        static ObservedState WithoutApi(DesiredState running) => Observe(running) with { Cluster = ClusterObservation.Nothing };
    }

    [Fact]
    public void Verify_says_that_no_rule_covers_a_port()
    {
        var failed = Assert.Single(Verify(Observe(s_bare)).Proofs, proof => proof.Outcome == EvidenceOutcome.Failed);

        Assert.Equal(["cp1"], failed.Nodes);
        Assert.StartsWith(
            "an unknown IPv4 address reaches etcd (2379/tcp), the kubelet (10250/tcp)",
            failed.Value,
            StringComparison.Ordinal
        );
        Assert.Contains("no rule of Talos' firewall covers the port", failed.Value, StringComparison.Ordinal);
        Assert.Contains("'slipway up'", failed.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("::/0", "an unknown IPv6 address")]
    [InlineData("100.64.0.0/24", "100.64.0.0")]
    [InlineData("10.0.0.0/23", "10.0.1.0")]
    public void Verify_names_the_rule_that_admits_an_outsider(string subnet, string source)
    {
        var rules = s_closed.Replace(
            Rule("kubelet", "10250", "tcp", Nodes),
            Rule("mine", "10250", "tcp", Nodes, subnet),
            StringComparison.Ordinal
        );

        var failed = Verify(Observe(s_bare.WithFirewall(rules + s_etcd), audit: true)).Proofs[0];

        Assert.Equal(EvidenceOutcome.Failed, failed.Outcome);
        Assert.StartsWith($"{source} reaches the kubelet (10250/tcp): the rule mine of", failed.Value, StringComparison.Ordinal);
    }

    [Fact]
    public void Verify_names_the_policy_that_admits_an_outsider()
    {
        var policy = Policy(
            "partner",
            """
            {"nodeSelector": {"matchLabels": {"slipway/role": "validator"}},
             "ingress": [{"fromCIDR": ["100.64.0.0/24"], "toPorts": [{"ports": [{"port": "8900"}]}]}]}
            """
        );

        var failed = Verify(Observe(s_bare, audit: false, policy)).Proofs.Single(proof => proof.Nodes.Contains("w1"));

        Assert.Contains("100.64.0.0 reaches the RPC (8900/tcp)", failed.Value, StringComparison.Ordinal);
        Assert.Contains("the network policy partner allows it", failed.Value, StringComparison.Ordinal);
    }

    [Fact]
    public void Verify_accepts_what_the_spec_asks_for()
    {
        var off = s_desired with { Spec = s_desired.Spec.WithPolicies(policies => policies with { HostFirewall = false }) };

        Assert.Equal(EvidenceOutcome.Proven, Verify(Observe(s_desired, audit: true)).Outcome);
        Assert.Equal(EvidenceOutcome.NotApplicable, Verify(Observe(s_bare, audit: true), off).Outcome);
        Assert.Equal(EvidenceOutcome.NotApplicable, Verify(Observe(s_bare, audit: true), s_bare).Outcome);
    }

    [Fact]
    public void An_open_port_refutes_the_policies_but_not_a_run_that_left_the_node_out()
    {
        var live = Change(Observe(s_desired), "cp1", node => node with { Config = s_bare.Configs["cp1"] });
        var answers = Ask(live, s_desired);
        var ofRun = answers with { Nodes = [.. answers.Nodes.Where(node => node.Node != "cp1")] };

        var success = SuccessCriteria.All.Single(criterion => criterion.Id == "policies").Evaluate(CriteriaList.Evaluate(answers));

        Assert.Equal(SuccessOutcome.Failed, success.Outcome);
        Assert.Equal(["policies.internal-ports"], success.DecidedBy);
        Assert.Equal(EvidenceOutcome.Proven, Find(ofRun, "policies.internal-ports").Outcome);
    }

    [Fact]
    public void Verify_names_the_policy_that_lets_another_pod_reach_the_RPC()
    {
        var policy = Policy("trust-the-cluster", """{"nodeSelector": {}, "ingress": [{"fromEntities": ["cluster"]}]}""");
        var answers = ProvenCluster.Answers with
        {
            Reach = new(ProvenCluster.Desired.Spec, Observe(ProvenCluster.Desired, audit: false, policy)),
            Probes = ProvenCluster.Answers.Probes! with { StrangerRpc = ProvenCluster.Probe(ProbeOutcome.Answered) },
        };

        var failed = Assert.Single(Find(answers, "policies.rpc").Proofs, proof => proof.Outcome == EvidenceOutcome.Failed);

        Assert.Contains("the network policy trust-the-cluster", failed.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_connection_is_not_credited_to_a_firewall_that_is_off()
    {
        var simulation = new LiveReach(s_desired.Spec, Observe(s_bare, audit: true)).Simulation;

        var verdict = simulation.Judge(NetworkEnd.Outside(IPAddress.Parse("203.0.113.9")), ClusterEnds.Node(s_bare.Spec.Nodes[1]), 10250);

        Assert.Equal(PolicyOutcome.Audited, verdict.Outcome);
    }

    [Fact]
    public void Nodes_with_the_same_rules_are_evaluated_once()
    {
        var large = CreateDesired(workers: 500);
        string[] hosts = [.. large.Spec.Nodes.Select(node => $"{node.Address}/32")];
        var live = Observe(large.WithFirewall(Rule("internal", "2379-2383, 4240, 4244, 8899-8900, 9962-9967, 10250", "tcp", hosts)));

        var reach = new LiveReach(large.Spec, live);

        Assert.Single(large.Spec.Workers.Select(reach.FindOpenPorts).Distinct());
        Assert.Equal([1, 500], ReachGroup.List(reach, large.Spec.Nodes, _ => null).Select(group => group.Nodes.Count));
    }

    private static DesiredState CreateDesired(int workers)
    {
        var desired = Sample.Desired(controlPlanes: 1, workers);
        var spec = desired.Spec with
        {
            Network = desired.Spec.Network with { OperatorCidrs = ["10.0.0.192/26"] },
            Policies = new PolicySpec { Gossip = new(8000, 8030) },
            Nodes =
            [
                .. desired.Spec.Nodes.Select(
                    (node, index) =>
                        node.Role == NodeRole.Worker
                            ? node with
                            {
                                Address = $"10.0.{index / 200}.{2 + (index % 200)}",
                                Profile = "agave",
                                Interface = new() { Name = "eth0", Addresses = [$"10.0.{index / 200}.{2 + (index % 200)}/16"] },
                            }
                            : node
                ),
            ],
        };
        return desired with { Spec = spec, Policies = PolicySet.For(spec) };
    }

    private static DesiredState Close(DesiredState desired)
    {
        var configs = desired.WithFirewall(s_closed).Configs.ToDictionary();
        configs["cp1"] = new Sensitive(configs["cp1"].Reveal() + s_etcd);
        return desired with { Configs = configs };
    }

    private static ObservedState Change(ObservedState live, string name, Func<NodeObservation, NodeObservation> change) =>
        live with
        {
            Nodes = live.Nodes.ToDictionary(node => node.Key, node => node.Key == name ? change(node.Value) : node.Value),
        };

    private static string Summarize(ObservedState live) =>
        ReachGroup.Describe(ReachGroup.List(new LiveReach(s_desired.Spec, live), s_desired.Spec.Nodes, _ => null));

    private static ClusterAnswers Ask(ObservedState live, DesiredState desired) =>
        new()
        {
            Desired = desired,
            Nodes = [.. desired.Spec.Nodes.Select(node => new NodeAnswers { Node = node.Name })],
            Reach = new(desired.Spec, live),
        };

    private static EvidenceLine Verify(ObservedState live, DesiredState? desired = null) =>
        Find(Ask(live, desired ?? s_desired), "policies.internal-ports");

    private static EvidenceLine Find(ClusterAnswers answers, string id) => CriteriaList.Evaluate(answers).Single(line => line.Id == id);
}
