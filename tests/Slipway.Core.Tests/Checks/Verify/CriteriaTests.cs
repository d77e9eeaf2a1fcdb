using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Flows;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;
using static Slipway.Testing.Clusters.ProvenCluster;

namespace Slipway.Core.Tests.Checks.Verify;

public sealed partial class CriteriaTests
{
    private static readonly DesiredState s_desired = ProvenCluster.Desired;

    /// <summary>One wrong answer for each judgement, after the id of its criterion.</summary>
    private static readonly Dictionary<string, Func<ClusterAnswers, ClusterAnswers>> s_failures = new()
    {
        ["cluster.converged: condition"] = all =>
            all with
            {
                Pending = Told(new Plan([], []) { Problems = [new(PhaseIds.Etcd, "3 members", "cp2", "2 members")] }),
            },
        ["cluster.converged: change"] = all => all with { Pending = Told(new Plan([Core.Policies.EnforcementPlanner.Restart], [])) },
        ["cluster.converged: leftover"] = all => all with { Pending = Told(new Plan([], []) { Leftovers = ["w9 is not in the spec"] }) },
        ["cilium.installed: release"] = all => all with { Release = Told(all.Release.Value! with { Status = "failed" }) },
        ["cilium.installed: pods"] = all =>
            all with
            {
                Workloads = Change(all.Workloads, pods => [pods[0] with { Ready = 4 }, .. pods.Skip(1)]),
            },
        ["cilium.installed: missing"] = all => all with { Workloads = Change(all.Workloads, pods => [.. pods.SkipLast(1)]) },
        ["cilium.healthy: part"] = OnStatus(status => status with { Components = [new("kubernetes", "Failure", "no route")] }),
        ["cilium.healthy: controller"] = OnStatus(status => status with { FailingControllers = ["sync"] }),
        ["cilium.healthy: old"] = OnStatus(status => status with { Stale = ["kubernetes"] }),
        ["cilium.routing: host"] = all =>
            WithValue("bpf/hostLegacyRouting", false)(
                WithValue("kubeProxyReplacement", true)(OnStatus(status => status with { HostRouting = "Legacy" })(all))
            ),
        ["cilium.settings"] = all => all with { Settings = Told(new WantedSettings(new() { ["mtu"] = "9000" }, [])) },
        ["cilium.connected"] = OnNode(node => node with { Health = Told<IReadOnlyList<HealthProbe>>([new("w1", "timeout")]) }),
        ["cilium.programs"] = OnNode(node => node with { AgentMetrics = Change(node.AgentMetrics, all => [all[0] with { Value = 0 }]) }),
        ["cilium.kube-proxy: pods"] = all =>
            all with
            {
                Workloads = Change(all.Workloads, pods => [.. pods, new("kube-proxy", 5, 5, true)]),
            },
        ["cilium.kube-proxy: mode"] = OnStatus(status => status with { KubeProxyReplacement = "False" }),
        ["cilium.kube-proxy: devices"] = OnStatus(status => status with { Devices = [] }),
        ["cilium.iptables: Services"] = OnRule(new("filter", "KUBE-SERVICES", "REJECT", null)),
        ["cilium.iptables: NAT"] = OnRule(new("nat", "POSTROUTING", "MASQUERADE", null)),
        ["cilium.masquerading"] = OnStatus(status => status with { Masquerading = null }),
        ["cilium.routing"] = OnStatus(status => status with { Routing = "Tunnel" }),
        ["connectivity.pods"] = OnProbes(probes => probes with { Pod = Probe(ProbeOutcome.TimedOut) }),
        ["connectivity.services"] = OnProbes(probes => probes with { Service = Probe(ProbeOutcome.Refused) }),
        ["connectivity.mtu"] = OnProbes(probes => probes with { LargePacket = Probe(ProbeOutcome.TooBig) }),
        ["connectivity.dns"] = OnProbes(probes => probes with { ClusterName = Probe(ProbeOutcome.NoSuchName) }),
        ["connectivity.dns: no address"] = OnProbes(probes => probes with { ClusterName = Probe(ProbeOutcome.Answered) }),
        ["connectivity.outside"] = OnProbes(probes => probes with { Outside = Probe(ProbeOutcome.TimedOut) }),
        ["connectivity.suite"] = all => all with { Suite = Told(new SuiteResult(false, "1 test failed")) },
        ["policies.in-force: none"] = OnNode(node => node with { Host = Told(Host("none")) }),
        ["policies.in-force: old rules"] = OnNode(node => node with { Host = Told(Host("ingress", revision: 1)) }),
        ["policies.in-force: no audit"] = InAudit,
        ["policies.in-force: other policies"] = OnNode(node =>
            node with
            {
                Host = Told<IReadOnlyList<EndpointPolicy>>([Host("ingress")[0] with { Policies = ["slipway-deny"] }]),
            }
        ),
        ["policies.blocking: audit"] = OnNode(node => node with { Host = Told(Host("audit-ingress")) }),
        ["policies.blocking: no host"] = OnNode(node => node with { Host = Told<IReadOnlyList<EndpointPolicy>>([]) }),
        ["policies.internal-ports"] = all =>
            all with
            {
                Desired = all.Desired.WithFirewall(RunningClusters.Block),
                Reach = new(all.Desired.Spec, RunningClusters.Observe(all.Desired)),
            },
        ["policies.boot"] = OnCheck("network.firewall", CheckOutcome.Fail),
        ["policies.rpc: Jupiter"] = OnProbes(probes => probes with { JupiterRpc = Probe(ProbeOutcome.TimedOut) }),
        ["policies.rpc: stranger"] = OnProbes(probes => probes with { StrangerRpc = Probe(ProbeOutcome.Refused) }),
        ["policies.rpc: let in"] = OnProbes(probes => probes with { StrangerFlow = probes.JupiterFlow }),
        ["policies.rpc: lost"] = OnProbes(probes =>
            probes with
            {
                StrangerFlow = Told(Refused with { Reason = "STALE_OR_UNROUTABLE_IP" }),
            }
        ),
        ["policies.violations: only other flows"] = OnTrace(trace => trace with { Shown = ConnectionVerdict.NotFound("hubble") }),
        ["hubble.export: only other flows"] = OnTrace(trace => trace with { Kept = ConnectionVerdict.NotFound("grep") }),
        ["xdp.protection: observes"] = OnFilter(filter => filter with { Mode = FilterMode.Observe }),
        ["xdp.limits: observes"] = OnFilter(filter => filter with { Mode = FilterMode.Observe }),
        ["policies.dns: no name at all"] = OnProbes(probes => probes with { JupiterClusterName = Probe(ProbeOutcome.Refused) }),
        ["policies.dns: audit"] = InAudit,
        ["policies.dns"] = OnProbes(probes => probes with { JupiterLookup = Probe(ProbeOutcome.Answered) }),
        ["xdp.attached: none"] = OnFilter(filter => filter with { Interfaces = [] }),
        ["xdp.attached: elsewhere"] = OnFilter(filter => filter with { Interfaces = [new("eth0", "own", "tc", "taken")] }),
        ["xdp.counters: blind"] = OnFilter(filter => filter with { Counters = [.. filter.Counters!, new(null, "Pass", "NotIp", 50_000)] }),
        ["xdp.counters: bypassed"] = OnFilter(_ =>
            ProvenCluster.Filter(10, 10) with
            {
                Interfaces = [new("eth0", "own", "driver", null) { RxPackets = 5000 }],
            }
        ),
        ["xdp.limits: staked over a limit"] = OnNode(node => node with { Trial = Told(SampleTrials.Trial(lost: 1)) }),
        ["xdp.priorities: equal loss"] = OnNode(node => node with { Trial = Told(SampleTrials.Trial(lost: 5000)) }),
        ["xdp.priorities: silent"] = OnFilter(filter => filter with { Stake = new FilterStake(null, false) }),
        ["xdp.priorities: stranger"] = OnFilter(filter => filter with { Stake = new FilterStake(1, false) }),
        ["performance.socket-lb"] = OnStatus(status => status with { SocketLoadBalancing = false }),
        ["performance.dsr"] = OnStatus(status => status with { NodePortMode = "SNAT" }),
        ["performance.bandwidth-manager: off"] = OnStatus(status => status with { BandwidthDevices = [] }),
        ["performance.bandwidth-manager: queue"] = OnNode(node =>
            node with
            {
                Queues = Told<IReadOnlyList<QueueDiscipline>>([new("fq_codel", "eth0")]),
            }
        ),
        ["performance.mtu"] = OnCheck("link.mtu", CheckOutcome.Fail),
        ["performance.queues"] = OnCheck("link.queues", CheckOutcome.Warn),
        ["performance.cpu-affinity"] = OnCheck("cpu.layout", CheckOutcome.Fail),
        ["performance.cpu-affinity: shared pool"] = OnCpus("4-11", null),
        ["performance.cpu-affinity: not pinned"] = OnCpus("4-15", "4-11"),
        ["performance.cpu-affinity: network"] = OnCpus("3-10", "3-10"),
        ["performance.cpu-affinity: housekeeping"] = OnCpus("1,5-11", "1,5-11"),
        ["performance.cpu-affinity: fewer than requested"] = OnCpus("4-9", "4-9"),
        ["performance.cpu-affinity: taskset"] = OnCpus("4", "4-11"),
        ["performance.measured"] = all => all with { Bench = ProvenCluster.Bench(40_000) },
        ["hubble.flows: away"] = all =>
            all with
            {
                HubbleNodes = Change(all.HubbleNodes, nodes => [.. nodes.SkipLast(1), new("w2", false, "NODE_UNAVAILABLE", null)]),
            },
        ["hubble.flows: missing"] = all => all with { HubbleNodes = Change(all.HubbleNodes, nodes => [.. nodes.SkipLast(1)]) },
        ["hubble.flows: blind"] = all =>
            all with
            {
                HubbleNodes = Change(all.HubbleNodes, nodes => [.. nodes.SkipLast(1), nodes[^1] with { SeenFlows = 0 }]),
            },
        ["hubble.flows: no count"] = all =>
            all with
            {
                HubbleNodes = Change(all.HubbleNodes, nodes => [.. nodes.SkipLast(1), nodes[^1] with { SeenFlows = null }]),
            },
        ["hubble.export"] = OnNode(node => node with { ExportSize = Told("0") }),
        ["hubble.ui"] = all => all with { HubbleUi = Told("bad gateway") },
        ["metrics.cilium"] = OnNode(node => node with { AgentMetrics = Told<IReadOnlyList<MetricSample>>([]) }),
        ["metrics.hubble"] = OnNode(node => node with { HubbleMetrics = Told<IReadOnlyList<MetricSample>>([]) }),
        ["node.kernel"] = OnCheck("bpf.btf", CheckOutcome.Fail),
        ["node.sriov"] = OnCheck("link.sriov", CheckOutcome.Warn),
    };

    /// <summary>These answers show neither that a criterion holds nor that it is false.</summary>
    private static readonly Dictionary<string, Func<ClusterAnswers, ClusterAnswers>> s_doubts = new()
    {
        ["cilium.connected: unknown nodes"] = OnNode(node => node with { Health = Change(node.Health, all => [all[0]]) }),
        ["xdp.attached: ended"] = OnNode(node => node with { Filter = Change(node.Filter, words => [words[0]]) }),
        ["xdp.priorities: ended"] = OnNode(node => node with { Filter = Change(node.Filter, words => [words[0]]) }),
        ["cilium.iptables: empty"] = OnNode(node => node with { Iptables = Told<IReadOnlyList<IptablesRule>>([]) }),
        ["policies.rpc: nothing listens"] = OnProbes(probes => probes with { JupiterFlow = Answer.NotAsked<Flow>() }),
        ["policies.rpc: silence"] = OnProbes(probes => probes with { StrangerFlow = Answer.NotAsked<Flow>() }),
        ["policies.rpc: no route"] = OnProbes(probes =>
            probes with
            {
                JupiterRpc = Probe(ProbeOutcome.Answered),
                StrangerRpc = Probe(ProbeOutcome.Unreachable),
                StrangerFlow = Answer.NotAsked<Flow>(),
            }
        ),
        ["policies.blocking: no drop"] = OnNode(node => node with { Refused = Told(new FlowLog([], 0, 0)) }),
        ["policies.blocking: a pod's drop"] = OnNode(node =>
            node with
            {
                Refused = Told(new FlowLog([Refused with { Destination = new FlowPeer { Pod = "web" } }], 0, 0)),
            }
        ),
        ["policies.violations: silent node"] = OnTrace(trace => trace with { Shown = Answer.NotAsked<Flow>() }),
        ["xdp.priorities: one staked packet"] = OnNode(node => node with { Trial = Told(SampleTrials.Trial(staked: 1)) }),
        ["node.kernel: a check is missing"] = OnNode(node =>
            node with
            {
                Checks = [.. node.Checks.Where(line => line.Check != "bpf.jit")],
            }
        ),
        ["policies.dns: silence"] = OnProbes(probes => probes with { JupiterLookup = Probe(ProbeOutcome.TimedOut) }),
        ["performance.cpu-affinity"] = OnNode(node => node with { ValidatorCpus = new("command", null, "no answer") }),
        ["policies.dns: nobody"] = OnProbes(probes => probes with { FreeLookup = Probe(ProbeOutcome.TimedOut) }),
        ["xdp.counters: still"] = OnFilter(filter => filter with { Counters = [] }),
        ["xdp.counters: once"] = OnNode(node => node with { Filter = Change(node.Filter, words => [words[0]]) }),
        ["hubble.export"] = OnTrace(trace => trace with { Kept = Answer.NotAsked<Flow>() }),
        ["cluster.converged"] = all => all with { Pending = Told(new Plan([], []) { Unknown = [new("w1", "no answer")] }) },
        ["node.sriov"] = OnCheck("link.sriov", CheckOutcome.Unknown),
    };

    public static TheoryData<string> Failures => [.. s_failures.Keys];

    public static TheoryData<string> Doubts => [.. s_doubts.Keys];

    [Fact]
    public void A_cluster_that_is_well_proves_every_criterion()
    {
        var lines = CriteriaList.Evaluate(ProvenCluster.Answers);

        Assert.All(lines, line => Assert.True(line.Outcome == EvidenceOutcome.Proven, $"{line.Id}: {line.Proofs[0].Value}"));
    }

    [Fact]
    public void Every_criterion_has_an_answer_that_fails_it() =>
        Assert.Empty(CriteriaList.Evaluate(ProvenCluster.Answers).Select(line => line.Id).Except(s_failures.Keys.Select(IdOf)));

    [Theory]
    [InlineData("enforce", EvidenceOutcome.Failed)]
    [InlineData("guard", EvidenceOutcome.Failed)]
    [InlineData("observe", EvidenceOutcome.NotApplicable)]
    public void A_filter_without_a_stake_source_fails_if_it_should_drop(string mode, EvidenceOutcome outcome)
    {
        var text = $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.33.5}
            xdp: {mode: {{mode}} }
            nodes: [{name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda} }]
            """;
        var desired = s_desired with { Spec = s_desired.Spec with { Xdp = SpecReader.Read("cluster.yaml", text).Spec!.Xdp } };
        var observing = OnFilter(filter => filter with { Mode = FilterMode.Observe });

        Assert.Equal(outcome, Evaluate("xdp.limits", all => observing(all with { Desired = desired, Nodes = [all.Nodes[^1]] })).Outcome);
    }

    [Fact]
    public void A_limit_that_nobody_exceeded_is_not_measured() =>
        Assert.True(
            Evaluate("xdp.limits", all =>
                all with
                {
                    Nodes = [OnFilter(filter => filter with { Counters = [new("Unknown", "Drop", "GossipTag", 5)] })(all).Nodes[^1]],
                }
            ).Skipped
        );

    [Fact]
    public void A_flow_log_that_was_not_tried_is_only_configured() =>
        Assert.True(Evaluate("hubble.export", all => all with { Probes = null }).Configured);

    [Theory]
    [InlineData(CheckOutcome.Warn, EvidenceOutcome.NotApplicable)]
    [InlineData(CheckOutcome.Fail, EvidenceOutcome.Failed)]
    public void A_control_plane_needs_several_queues_only_if_its_config_asks_for_them(CheckOutcome check, EvidenceOutcome outcome) =>
        Assert.Equal(
            outcome,
            Evaluate("performance.queues", all => OnCheck("link.queues", check)(all with { Nodes = [all.Nodes[0]] })).Outcome
        );

    [Theory]
    [InlineData("fq", "pfifo_fast", EvidenceOutcome.Proven)]
    [InlineData("noqueue", "fq", EvidenceOutcome.Proven)]
    [InlineData("noqueue", "pfifo_fast", EvidenceOutcome.Failed)]
    public void A_bond_is_paced_by_itself_or_by_all_its_members(string bond, string second, EvidenceOutcome outcome)
    {
        var nic = new Core.Observing.LinkObservation("eth0", "", 1500, true, null, 0, []) { Index = 1, MasterIndex = 3 };
        var bonded = OnNode(node =>
            node with
            {
                Status = Change(node.Status, status => status with { BandwidthDevices = ["bond0"] }),
                Links =
                [
                    nic,
                    nic with
                    {
                        Name = "eth1",
                        Index = 2,
                    },
                    nic with
                    {
                        Name = "bond0",
                        Kind = "bond",
                        Index = 3,
                        MasterIndex = 0,
                    },
                ],
                Queues = Told<IReadOnlyList<QueueDiscipline>>([new(bond, "bond0"), new("fq", "eth0"), new(second, "eth1")]),
            }
        );

        Assert.Equal(outcome, Evaluate("performance.bandwidth-manager", bonded).Outcome);
    }

    [Fact]
    public void Agave_may_keep_one_of_its_CPUs_for_XDP() =>
        Assert.Equal(EvidenceOutcome.Proven, Evaluate("performance.cpu-affinity", OnCpus("4-10", "4-11")).Outcome);

    [Fact]
    public void Audit_mode_is_called_by_its_name_and_no_pod_tries_what_it_lets_in()
    {
        var lines = CriteriaList
            .Evaluate(
                InAudit(ProvenCluster.Answers) with
                {
                    Nodes = [.. ProvenCluster.Answers.Nodes.Select(node => node with { Host = Told(Host("audit-ingress")) })],
                }
            )
            .ToDictionary(line => line.Id);

        Assert.Equal(EvidenceOutcome.Proven, lines["policies.in-force"].Outcome);
        Assert.DoesNotContain("enforced", lines["policies.in-force"].Asked, StringComparison.Ordinal);
        Assert.EndsWith("violations are counted, not dropped", lines["policies.in-force"].Proofs[0].Value, StringComparison.Ordinal);
        Assert.Equal(EvidenceOutcome.NotApplicable, lines["policies.rpc"].Outcome);
    }

    [Fact]
    public void Agents_that_still_audit_are_to_blame_for_a_stranger_at_the_RPC_and_no_policy_is()
    {
        var line = Evaluate(
            "policies.rpc",
            OnProbes(probes =>
                probes with
                {
                    StrangerRpc = Probe(ProbeOutcome.Refused),
                    StrangerFlow = Told(new Flow { Verdict = FlowVerdict.Audit }),
                }
            )
        );

        var failed = Assert.Single(line.Proofs, proof => proof.Outcome == EvidenceOutcome.Failed);
        Assert.Contains("still run in audit mode", failed.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Silence_proves_a_policy_without_Hubble_when_the_same_port_answered_Jupiter()
    {
        var line = Evaluate(
            "policies.rpc",
            OnProbes(probes =>
                probes with
                {
                    JupiterRpc = Probe(ProbeOutcome.Answered),
                    JupiterFlow = Answer.NotAsked<Flow>(),
                    StrangerFlow = Answer.NotAsked<Flow>(),
                }
            )
        );

        Assert.Equal(EvidenceOutcome.Proven, line.Outcome);
    }

    [Fact]
    public void A_filter_that_observes_gives_nobody_priority() =>
        Assert.Equal(
            EvidenceOutcome.NotApplicable,
            Evaluate("xdp.priorities", all =>
                all with
                {
                    Nodes =
                    [
                        .. all.Nodes.Select(node =>
                            node with
                            {
                                Filter = Change(node.Filter, words => [words[0], words[1] with { Mode = Core.Spec.FilterMode.Observe }]),
                            }
                        ),
                    ],
                }
            ).Outcome
        );

    [Theory]
    [InlineData("example.com", "*.solana.com")]
    [InlineData("example.org", "example.com")]
    [InlineData("example.org", "*.com")]
    [InlineData("www.iana.org", "example.*")]
    [InlineData(null, "*")]
    public void A_name_is_tried_that_policies_refuse(string? expected, string allowed)
    {
        var spec = s_desired.Spec with { Policies = s_desired.Spec.Policies with { AllowedDomains = [allowed] } };
        var desired = s_desired with { Spec = spec, Policies = PolicySet.For(spec) };

        Assert.Equal(expected, ForbiddenName.Find(desired));
        Assert.Equal(
            expected is null ? EvidenceOutcome.NotApplicable : EvidenceOutcome.Proven,
            Evaluate("policies.dns", all => all with { Desired = desired }).Outcome
        );
    }

    [Fact]
    public void Nothing_is_asked_of_Hubble_when_the_spec_switches_it_off()
    {
        var values = s_desired.CiliumValues.DeepClone().AsObject();
        // As spec and chart have it: neither relay nor page without Hubble.
        foreach (var part in (JsonNode[])[values["hubble"]!, values["hubble"]!["relay"]!, values["hubble"]!["ui"]!])
        {
            part["enabled"] = false;
        }

        var answers = ProvenCluster.Answers with
        {
            Desired = s_desired with { CiliumValues = values },
            Workloads = Change(ProvenCluster.Answers.Workloads, pods => [.. pods.Where(pod => !pod.Name.StartsWith("hubble"))]),
        };

        var lines = CriteriaList.Evaluate(answers);

        Assert.DoesNotContain(lines, line => line.Outcome == EvidenceOutcome.Failed);
        Assert.Equal(
            ["policies.violations", "hubble.flows", "hubble.ui", "hubble.export", "metrics.hubble"],
            lines.Where(line => line.Outcome == EvidenceOutcome.NotApplicable).Select(line => line.Id)
        );
    }

    [Theory]
    [MemberData(nameof(Failures))]
    public void A_wrong_answer_fails_its_criterion(string answer) =>
        Assert.Equal(EvidenceOutcome.Failed, Evaluate(answer, s_failures[answer]).Outcome);

    [Theory]
    [MemberData(nameof(Doubts))]
    public void An_answer_that_shows_nothing_proves_nothing(string answer) =>
        Assert.Equal(EvidenceOutcome.Unknown, Evaluate(answer, s_doubts[answer]).Outcome);

    [Fact]
    public void What_was_not_seen_is_never_proven()
    {
        var silent = new ClusterAnswers
        {
            Desired = s_desired,
            Nodes = [.. s_desired.Spec.Nodes.Select(node => new NodeAnswers { Node = node.Name })],
        };

        foreach (
            var answers in (ClusterAnswers[])
                [silent, silent with { Nodes = [] }, silent with { Probes = ProbeAnswers.Failed("no program") }]
        )
        {
            var lines = CriteriaList.Evaluate(answers);
            Assert.All(lines, line => Assert.True(line.Outcome is EvidenceOutcome.Unknown or EvidenceOutcome.NotApplicable, $"{line}"));
            Assert.True(lines.Count(line => line.Outcome == EvidenceOutcome.Unknown) > lines.Count / 2, $"{answers.Nodes.Count} nodes");
        }
    }

    [Fact]
    public void Without_probe_pods_every_proof_names_its_question()
    {
        var lines = CriteriaList.Evaluate(ProvenCluster.Answers with { Probes = ProbeAnswers.Failed("no program") });

        Assert.Equal(
            [
                "connectivity.pods",
                "connectivity.services",
                "connectivity.mtu",
                "connectivity.dns",
                "connectivity.outside",
                "policies.rpc",
                "policies.dns",
                "policies.violations",
                "hubble.export",
            ],
            lines.Where(line => line.Outcome == EvidenceOutcome.Unknown).Select(line => line.Id)
        );
        Assert.DoesNotContain(lines.SelectMany(line => line.Proofs), proof => proof.Command == "");
    }

    [Fact]
    public void One_node_that_does_not_answer_leaves_a_criterion_unknown()
    {
        var known = ProvenCluster.Answers.Nodes[0].Iptables;
        var nodes = s_desired.Spec.Nodes.Select(
            (node, index) =>
                index == 0
                    ? new NodeAnswers { Node = node.Name, Iptables = known with { Value = null, Problem = "exit code 1" } }
                    : new NodeAnswers { Node = node.Name, Iptables = known }
        );

        var line = CriteriaList
            .Evaluate(new ClusterAnswers { Desired = s_desired, Nodes = [.. nodes] })
            .Single(line => line.Id == "cilium.iptables");

        Assert.Equal(EvidenceOutcome.Unknown, line.Outcome);
        Assert.Equal(["cp1"], line.Proofs.Single(proof => proof.Outcome == EvidenceOutcome.Unknown).Nodes);
        Assert.Equal(s_desired.Spec.Nodes.Count - 1, line.Proofs.Single(proof => proof.Outcome == EvidenceOutcome.Proven).Nodes.Count);
    }

    [Fact]
    public void Ids_are_unique_and_stable_in_form() =>
        Assert.All(CriteriaList.Evaluate(new ClusterAnswers { Desired = s_desired, Nodes = [] }).GroupBy(line => line.Id), lines =>
        {
            Assert.Matches("^[a-z]+\\.[a-z-]+$", lines.Key);
            Assert.Single(lines);
        });

    [Theory]
    [InlineData(1, EvidenceOutcome.Failed, "revision 1 of 2")]
    [InlineData(2, EvidenceOutcome.Proven, "revision 2 of 2")]
    [InlineData(3, EvidenceOutcome.Proven, "revision 3 of 3")]
    public void Policies_are_in_force_from_the_wanted_revision_on(int realized, EvidenceOutcome outcome, string value)
    {
        var line = Evaluate("policies.in-force", OnNode(node => node with { Host = Told(Host("ingress", realized)) }));

        Assert.Equal(outcome, line.Outcome);
        Assert.Contains(value, line.Proofs[^1].Value, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("BPF")]
    [InlineData("Legacy")]
    public void The_host_routing_in_force_is_named(string mode)
    {
        var line = Evaluate("cilium.routing", OnStatus(status => status with { HostRouting = mode }));

        Assert.Equal((EvidenceOutcome.Proven, $"host routing: {mode}"), (line.Outcome, line.Proofs[^1].Value));
    }

    [Theory]
    [InlineData("hubble.flows", true, EvidenceOutcome.Failed)]
    [InlineData("hubble.flows", false, EvidenceOutcome.Proven)]
    [InlineData("metrics.hubble", true, EvidenceOutcome.Failed)]
    [InlineData("metrics.hubble", false, EvidenceOutcome.Proven)]
    public void A_node_without_flows_is_a_fault_only_with_traces(string id, bool traces, EvidenceOutcome outcome)
    {
        var quiet = OnNode(node =>
            node with
            {
                HubbleMetrics = Told<IReadOnlyList<MetricSample>>([]),
                Status = Change(node.Status, status => status with { Buffer = new HubbleBuffer(TimeSpan.FromHours(1), false, 0) }),
            }
        );

        var line = Evaluate(id, all =>
            WithValue("bpf/events/trace/enabled", traces)(quiet(all)) with
            {
                HubbleNodes = Change(all.HubbleNodes, nodes => [.. nodes.SkipLast(1), nodes[^1] with { SeenFlows = 0 }]),
            }
        );

        Assert.Equal(outcome, line.Outcome);
    }

    private static Func<ClusterAnswers, ClusterAnswers> WithValue(string path, bool value) =>
        all =>
        {
            var values = all.Desired.CiliumValues.DeepClone().AsObject();
            values.SetPath(path, value);
            return all with { Desired = all.Desired with { CiliumValues = values } };
        };

    private static string IdOf(string answer) => answer.Split(':')[0];

    private static EvidenceLine Evaluate(string answer, Func<ClusterAnswers, ClusterAnswers> change) =>
        CriteriaList.Evaluate(change(ProvenCluster.Answers)).Single(line => line.Id == IdOf(answer));

    private static Answer<T> Change<T>(Answer<T> answer, Func<T, T> change)
        where T : class => answer with { Value = change(answer.Value!) };

    /// <summary>The spec wants violations to be counted, and the nodes drop them.</summary>
    private static ClusterAnswers InAudit(ClusterAnswers all)
    {
        var values = all.Desired.CiliumValues.DeepClone().AsObject();
        values["policyAuditMode"] = true;
        return all with { Desired = all.Desired with { CiliumValues = values } };
    }

    /// <summary>Changes the last node alone, a validator's.</summary>
    private static Func<ClusterAnswers, ClusterAnswers> OnNode(Func<NodeAnswers, NodeAnswers> change) =>
        all => all with { Nodes = [.. all.Nodes.SkipLast(1), change(all.Nodes[^1])] };

    private static Func<ClusterAnswers, ClusterAnswers> OnStatus(Func<CiliumAgentStatus, CiliumAgentStatus> change) =>
        OnNode(node => node with { Status = Change(node.Status, change) });

    /// <summary>Places a validator that requests 8 CPUs.</summary>
    private static Func<ClusterAnswers, ClusterAnswers> OnCpus(string allowed, string? exclusive)
    {
        var placement = new CpuPlacement(CpuSet.Parse(allowed), 8, exclusive is null ? CpuSet.Empty : CpuSet.Parse(exclusive));
        return OnNode(node => node with { ValidatorCpus = Told(placement) });
    }

    private static Func<ClusterAnswers, ClusterAnswers> OnRule(IptablesRule rule) =>
        OnNode(node => node with { Iptables = Told<IReadOnlyList<IptablesRule>>([rule]) });

    private static Func<ClusterAnswers, ClusterAnswers> OnFilter(Func<FilterStatus, FilterStatus> change) =>
        OnNode(node => node with { Filter = Change(node.Filter, words => [.. words.SkipLast(1), change(words[^1])]) });

    private static Func<ClusterAnswers, ClusterAnswers> OnCheck(string id, CheckOutcome outcome) =>
        OnNode(node => node with { Checks = [.. node.Checks.Where(line => line.Check != id), ProvenCluster.Check(id, outcome)] });

    private static Func<ClusterAnswers, ClusterAnswers> OnTrace(Func<DeniedFlowTrace, DeniedFlowTrace> change) =>
        OnProbes(probes => probes with { Traces = [change(probes.Traces[0])] });

    private static Func<ClusterAnswers, ClusterAnswers> OnProbes(Func<ProbeAnswers, ProbeAnswers> change) =>
        all => all with { Probes = change(all.Probes!) };
}
