using Slipway.Core.Benchmarks;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Flows;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using static Slipway.Testing.Clusters.ProvenCluster;
using Fault = System.Func<Slipway.Core.Evidence.ClusterAnswers, Slipway.Core.Evidence.ClusterAnswers>;

namespace Slipway.Core.Tests.Checks.Verify;

/// <summary>Each case violates one condition and asserts the reported reason, so that no other condition can mask a missing one.</summary>
public sealed partial class CriteriaTests
{
    /// <summary>The keys are the ID of a criterion and a part of the expected reason.</summary>
    private static readonly Dictionary<string, Fault> s_failureReasons = new()
    {
        ["cilium.installed: cilium 5/5"] = WithWorkload(new("cilium", Desired: 5, Ready: 5, IsCurrent: false)),
        ["cilium.installed: cilium-operator 0/0"] = WithWorkload(new("cilium-operator", Desired: 0, Ready: 0, IsCurrent: true)),
        ["cilium.installed: cilium-envoy 4/5"] = WithWorkload(new("cilium-envoy", Desired: 5, Ready: 4, IsCurrent: true)),
        ["cilium.installed: cilium missing"] = WithoutWorkload("cilium"),
        ["cilium.installed: cilium-operator missing"] = WithoutWorkload("cilium-operator"),
        ["cilium.installed: hubble-relay missing"] = WithoutWorkload("hubble-relay"),
        ["cilium.healthy: hubble: Disabled"] = WithComponent(CiliumAgentStatus.Hubble, "Disabled"),
        ["cilium.healthy: health checks: not reported"] = WithComponent(CiliumAgentStatus.HealthChecks, state: null),
        ["cilium.healthy: hubble: Failure"] = Both(WithValue("hubble/enabled", false), WithComponent(CiliumAgentStatus.Hubble, "Failure")),
        ["cilium.programs: no packet was forwarded"] = OnNode(node => node with { AgentMetrics = node.HubbleMetrics }),
        ["cilium.kube-proxy: kube-flannel still there"] = WithWorkload(new("kube-flannel", Desired: 5, Ready: 5, IsCurrent: true)),
        ["cilium.masquerading: wanted: BPF"] = OnStatus(status => status with { Masquerading = "iptables" }),
        ["cilium.masquerading: wanted: IPTables"] = WithValue("bpf/masquerade", false),
        ["cilium.masquerading: wanted: off"] = Both(WithValue("enableIPv4Masquerade", false), WithValue("enableIPv6Masquerade", false)),
        ["cilium.iptables: for NAT"] = Both(
            WithValue("enableIPv4Masquerade", false),
            Both(WithValue("bpf/masquerade", false), OnRule(new("nat", "POSTROUTING", "MASQUERADE", null)))
        ),
        ["policies.in-force: regenerating"] = OnHost(host => host with { State = "regenerating" }),
        ["policies.in-force: policy-enabled: egress"] = OnHost(host => host with { Enabled = "egress" }),
        ["policies.in-force: counted, not dropped"] = OnHost(host => host with { Enabled = "audit-both" }),
        ["policies.in-force: no endpoint of the node itself"] = OnHost(host => host with { Identity = 4711 }),
        ["policies.rpc: Jupiter's labels: refused"] = OnProbes(probes => probes with { JupiterFlow = Told(Refused) }),
        ["policies.violations: no policy saw the packet"] = OnTrace(trace => trace with { Shown = Told(Unroutable) }),
        ["policies.violations: no flow shows"] = OnTrace(trace => trace with { Shown = NoVerdict }),
        ["xdp.attached: not attached to eth1"] = WithBond(new("eth0", null, null), new("eth1", null, null)),
        ["xdp.attached: every member of bond0"] = WithBond(new(null, "52:54:00:00:00:01", null), new(null, "52:54:00:00:00:02", null)),
        ["xdp.attached: eth0: tcx"] = OnFilter(filter => filter with { Interfaces = [new("eth0", "own", "tcx", "taken")] }),
        ["xdp.attached: eth1: tcx"] = OnFilter(filter =>
            filter with
            {
                Interfaces = [.. filter.Interfaces!, new("eth1", "follow", "tcx", "taken") { Owner = "other" }],
            }
        ),
        ["xdp.attached: attached to no interface"] = OnFilter(filter =>
            filter with
            {
                Interfaces = [new("lo", "own", "generic", null), new("eth0", "off", "none", null)],
            }
        ),
        ["xdp.priorities: has not responded yet"] = OnFilter(filter => filter with { Stake = new(AgeSeconds: null, HasNode: true) }),
        ["xdp.priorities: the stake table is stale"] = OnFilter(filter =>
            filter with
            {
                Mode = FilterMode.Guard,
                Stake = filter.Stake! with { Stale = "too old" },
            }
        ),
        ["xdp.priorities: not in the stake table"] = Both(
            WithTrial(SampleTrials.Trial()),
            OnFilter(filter => filter with { Stake = new(AgeSeconds: 1, HasNode: false) })
        ),
        ["xdp.priorities: a pod sent twice its rate limit"] = WithTrial(SampleTrials.Trial(lost: 10, strangers: 40_000_000)),
        ["xdp.limits: none was dropped over a rate limit"] = OnTrialEnd(status =>
            status with
            {
                Counters = [.. status.Counters!.Select(counter => counter with { Reason = "GossipTag" })],
            }
        ),
        ["xdp.limits: no rate limit is in force"] = OnFilter(filter => filter with { Mode = FilterMode.Observe }),
        ["xdp.protection: xdp.stake is not set"] = Both(
            OnSpec(spec => spec with { Xdp = spec.Xdp with { Stake = null } }),
            OnFilter(filter => filter with { Mode = FilterMode.Observe, Stake = null })
        ),
        ["xdp.attached: an image without the extension"] = OnNode(node =>
            node with
            {
                Checks =
                [
                    new()
                    {
                        Check = "xdp.extension",
                        Outcome = CheckOutcome.Fail,
                        Why = "",
                        Fix = "run 'slipway up'",
                    },
                ],
            }
        ),
        ["performance.bandwidth-manager: eth1: no queue"] = OnStatus(status => status with { BandwidthDevices = ["eth0", "eth1"] }),
        ["performance.bandwidth-manager: fq, fq_codel"] = OnNode(node =>
            node with
            {
                Queues = Change(node.Queues, queues => [.. queues, new("fq_codel", "eth0")]),
            }
        ),
        ["performance.cpu-affinity: in the shared pool"] = OnCpus("4-11", exclusive: null),
        ["performance.measured: Latency: 2 ms"] = WithFigure(new("latency", "Latency", "ms") { Value = 2, AtMost = 1 }),
        ["hubble.flows: w9: NODE_UNAVAILABLE"] = OnPeers(peers => [.. peers, new("w9", IsConnected: false, "NODE_UNAVAILABLE", 7)]),
        ["hubble.flows: 5 of 5 nodes connected"] = Both(
            WithValue("bpf/events/trace/enabled", false),
            OnPeers(peers => [.. peers.Select(peer => peer with { SeenFlows = 0 })])
        ),
        ["metrics.cilium: is missing"] = OnNode(node => node with { AgentMetrics = node.HubbleMetrics }),
        ["node.kernel: kernel.version"] = OnCheck("kernel.version", CheckOutcome.Fail),
        ["node.kernel: bpf.mount"] = OnCheck("bpf.mount", CheckOutcome.Fail),
        ["node.kernel: bpf.jit"] = Both(OnCheck("bpf.jit", CheckOutcome.Fail), OnCheck("bpf.btf", CheckOutcome.Unknown)),
        ["cluster.converged: edited outside helm"] = WithEdit(
            new()
            {
                Kind = default,
                Document = "ConfigMap/cilium-config",
                Path = "data",
            }
        ),
    };

    /// <inheritdoc cref="s_failureReasons"/>
    private static readonly Dictionary<string, Fault> s_unknownReasons = new()
    {
        ["cilium.healthy: no node responded"] = all => all with { Nodes = [] },
        ["cilium.settings: forbidden"] = all => all with { Settings = new("kubectl", null, "forbidden") },
        ["cilium.connected: no node was probed yet"] = OnNode(node => node with { Health = Change(node.Health, _ => []) }),
        ["policies.blocking: no dropped packet"] = OnNode(node =>
            node with
            {
                Refused = Told(new FlowLog([Unroutable, Refused with { Verdict = FlowVerdict.Audit }], 0, 0)),
            }
        ),
        ["policies.dns: no such pod"] = OnProbes(probes => probes with { JupiterClusterName = new("resolve", null, "no such pod") }),
        ["policies.violations: no policy is in force"] = Both(
            OnHost(host => host with { Enabled = "none" }),
            OnTrace(trace => trace with { Node = "w2", Shown = NoVerdict })
        ),
        ["xdp.attached: wrote no new status"] = OnFilter(filter => filter with { WrittenAt = DateTimeOffset.UnixEpoch }),
        ["xdp.counters: no packet came"] = OnFilter(_ => ProvenCluster.Filter(second: 10, packets: 10)),
        ["xdp.priorities: does not report it"] = OnFilter(filter => filter with { Stake = null }),
        ["xdp.priorities: the node's own losses"] = OnTrialEnd(status => status with { Observation = new(Seconds: 80) }),
        ["xdp.priorities: agent restarted"] = OnTrialEnd(status => status with { Observation = status.Observation! with { Seconds = 1 } }),
        ["xdp.limits: the packet loss of staked senders"] = OnTrialEnd(status => status with { Observation = new(Seconds: 1) }),
        ["xdp.limits: agent restarted"] = WithTrial(SampleTrials.Trial() with { Before = ProvenCluster.Filter(0, packets: 1_000_000) }),
        ["performance.bandwidth-manager: timed out"] = OnNode(node => node with { Status = new("status", null, "timed out") }),
        ["performance.cpu-affinity: cpu.layout"] = OnCheck("cpu.layout", CheckOutcome.Unknown),
        ["performance.measured: Latency: not measured"] = WithFigure(new("latency", "Latency", "ms") { AtMost = 1 }),
        ["hubble.export: size cannot be read"] = OnNode(node => node with { ExportSize = Told("no such file") }),
        ["node.kernel: bpf.btf"] = OnCheck("bpf.btf", CheckOutcome.Unknown),
    };

    public static TheoryData<string> FailureReasons => [.. s_failureReasons.Keys];

    public static TheoryData<string> UnknownReasons => [.. s_unknownReasons.Keys];

    private static Flow Unroutable => Refused with { Reason = "STALE_OR_UNROUTABLE_IP" };

    private static Answer<Flow> NoVerdict => ConnectionVerdict.NotFound("hubble");

    [Theory]
    [MemberData(nameof(FailureReasons))]
    public void A_condition_that_is_violated_fails_its_criterion(string key) =>
        AssertReason(key, s_failureReasons[key], EvidenceOutcome.Failed);

    [Theory]
    [MemberData(nameof(UnknownReasons))]
    public void A_condition_that_was_not_observed_leaves_its_criterion_unknown(string key) =>
        AssertReason(key, s_unknownReasons[key], EvidenceOutcome.Unknown);

    [Theory]
    [InlineData("KUBE-SERVICES")]
    [InlineData("SNAT")]
    [InlineData("DNAT")]
    [InlineData("NETMAP")]
    [InlineData("REDIRECT")]
    public void An_iptables_rule_that_jumps_to_kube_proxy_or_NAT_fails(string target) =>
        AssertReason("cilium.iptables: 1 of 1 rules", OnRule(new("nat", "PREROUTING", target, null)), EvidenceOutcome.Failed);

    [Fact]
    public void Nftables_that_cannot_be_read_is_reported_without_changing_the_outcome()
    {
        var line = Evaluate("cilium.iptables", OnNode(node => node with { NatTables = new("probe", null, "no image") }));

        Assert.Equal(EvidenceOutcome.Proven, line.Outcome);
        Assert.Contains(line.Proofs, proof => proof is { IsSkipped: true, Value: "nftables could not be read: no image" });
    }

    [Fact]
    public void Masquerading_in_iptables_is_accepted_but_not_proven() =>
        AssertReason("cilium.iptables: selects iptables masquerading", WithValue("bpf/masquerade", false), EvidenceOutcome.NotApplicable);

    [Fact]
    public void An_allowed_test_connection_does_not_prove_the_flow_log() =>
        Assert.True(
            Evaluate(
                "policies.violations",
                OnTrace(trace => trace with { Shown = Told(new Flow { Verdict = FlowVerdict.Forwarded }) })
            ).Skipped
        );

    [Fact]
    public void A_valid_CPU_layout_does_not_prove_affinity_without_a_running_validator() =>
        Assert.True(
            Evaluate("performance.cpu-affinity", all => all with { Nodes = [all.Nodes[^1] with { ValidatorCpus = null }] }).Skipped
        );

    [Fact]
    public void A_guard_that_has_dropped_nothing_does_not_prove_the_rate_limits()
    {
        var idle = OnFilter(filter => filter with { Mode = FilterMode.Guard, Counters = [new("Unknown", "WouldDrop", "SourceLimit", 5)] });

        var line = Evaluate("xdp.limits", all => idle(all with { Nodes = [all.Nodes[^1]] }));

        Assert.Equal(EvidenceOutcome.NotApplicable, line.Outcome);
        var proof = Assert.Single(line.Proofs);
        Assert.Contains("only during a flood", proof.Value, StringComparison.Ordinal);
        Assert.Contains("'slipway verify --provoke-guard NODE'", proof.Value, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(0, true)]
    public void Without_traces_only_an_idle_node_without_any_Hubble_metric_may_lack_the_flow_metric(int seenFlows, bool hasOtherMetrics)
    {
        var fault = Both(
            OnStatus(status => status with { Buffer = new(TimeSpan.FromHours(1), IsFull: false, seenFlows) }),
            OnNode(node => node with { HubbleMetrics = Change(node.AgentMetrics, metrics => hasOtherMetrics ? metrics : []) })
        );

        AssertReason("metrics.hubble: is missing", Both(WithValue("bpf/events/trace/enabled", false), fault), EvidenceOutcome.Failed);
    }

    [Fact]
    public void Only_criteria_that_a_converged_cluster_may_violate_do_not_fail_a_run()
    {
        var broken = Both(OnPeers(_ => []), OnStatus(status => status with { BandwidthDevices = [] }))(ProvenCluster.Answers);

        var binding = CriteriaList
            .Weigh(broken)
            .Where(criterion => criterion.Weight == FailureImpact.Binds)
            .Select(criterion => criterion.Line.Id);

        Assert.Equal(
            [
                "cilium.settings",
                "cilium.connected",
                "cilium.programs",
                "cilium.iptables",
                "policies.in-force",
                "policies.blocking",
                "hubble.export",
                "metrics.cilium",
                "metrics.hubble",
                "node.sriov",
            ],
            CriteriaList.Evaluate(broken).Select(line => line.Id).Except(binding)
        );
    }

    [Fact]
    public void Success_is_not_measured_without_any_evidence() =>
        Assert.All(SuccessCriteria.All, criterion => Assert.Equal(SuccessOutcome.NotMeasured, criterion.Evaluate([]).Outcome));

    private static void AssertReason(string key, Fault fault, EvidenceOutcome outcome)
    {
        var reason = key.Split(": ", count: 2)[1];

        var line = Evaluate(key, fault);

        Assert.Equal(outcome, line.Outcome);
        Assert.Contains(line.Proofs, proof => proof.Outcome == outcome && proof.Value.Contains(reason, StringComparison.Ordinal));
    }

    private static Fault Both(Fault first, Fault second) => all => second(first(all));

    private static Fault WithoutWorkload(string name) =>
        all => all with { Workloads = Change(all.Workloads, workloads => [.. workloads.Where(workload => workload.Name != name)]) };

    private static Fault WithWorkload(Component workload) =>
        Both(WithoutWorkload(workload.Name), all => all with { Workloads = Change(all.Workloads, others => [.. others, workload]) });

    private static Fault WithComponent(string name, string? state) =>
        OnStatus(status => status with { Components = [new(name, state, null)] });

    private static Fault WithEdit(ConfigChange edit) => all => all with { Pending = Told(new Plan([], []) { Edits = [edit] }) };

    private static Fault WithFigure(BenchFigure figure) =>
        all => all with { Bench = all.Bench! with { Figures = [.. all.Bench.Figures, figure] } };

    private static Fault WithTrial(GuardTrial trial) => OnNode(node => node with { Trial = Told(trial) });

    /// <summary>Gives the last node a bond in the spec. Its filter is still attached to eth0 only.</summary>
    private static Fault WithBond(params BondMember[] members)
    {
        var bond = new InterfaceSpec
        {
            Name = "bond0",
            Bond = new() { Members = members },
        };
        return OnSpec(spec => spec with { Nodes = [.. spec.Nodes.SkipLast(1), spec.Nodes[^1] with { Interface = bond }] });
    }

    private static Fault OnSpec(Func<ClusterSpec, ClusterSpec> change) =>
        all => all with { Desired = all.Desired with { Spec = change(all.Desired.Spec) } };

    private static Fault OnHost(Func<EndpointPolicy, EndpointPolicy> change) =>
        OnNode(node => node with { Host = Change(node.Host, endpoints => [change(endpoints[0])]) });

    private static Fault OnPeers(Func<IReadOnlyList<HubbleNode>, IReadOnlyList<HubbleNode>> change) =>
        all => all with { HubbleNodes = Change(all.HubbleNodes, change) };

    private static Fault OnTrialEnd(Func<FilterStatus, FilterStatus> change)
    {
        var trial = SampleTrials.Trial();
        return WithTrial(trial with { After = change(trial.After) });
    }
}
