using System.Text.Json.Nodes;
using Slipway.Core.Benchmarks;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Flows;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Spec;

namespace Slipway.Testing.Clusters;

/// <summary>A cluster of which everything is asked, and its answers when all is well.</summary>
internal static class ProvenCluster
{
    /// <summary>Guarded, enforced and filtered.</summary>
    public static DesiredState Desired { get; } = CreateDesired();

    public static Flow Refused { get; } =
        new()
        {
            Verdict = FlowVerdict.Dropped,
            Reason = "POLICY_DENIED",
            Destination = new FlowPeer { Entity = "host" },
        };

    public static ClusterAnswers Answers { get; } =
        new()
        {
            Desired = Desired,
            Nodes = [.. Desired.Spec.Nodes.Select(node => Node(node.Name))],
            Reach = new(Desired.Spec, RunningClusters.Observe(Desired.WithFirewall(RunningClusters.Block))),
            Release = Told(new ReleaseObservation("cilium", "kube-system", 1, "deployed", "cilium-1.19.1", [])),
            Workloads = Told<IReadOnlyList<Component>>([
                new("cilium", 5, 5, true),
                new("cilium-operator", 2, 2, true),
                new("hubble-relay", 1, 1, true),
                new("hubble-ui", 1, 1, true),
            ]),
            HubbleNodes = Told<IReadOnlyList<HubbleNode>>([
                .. Desired.Spec.Nodes.Select(node => new HubbleNode(node.Name, true, "NODE_CONNECTED", 7)),
            ]),
            Pending = Told(new Plan([], [])),
            HubbleUi = Told("<html></html>"),
            Suite = Told(new SuiteResult(true, "all tests passed")),
            Bench = Bench(60_000),
            BenchNetwork = "measured",
            Settings = Told(new WantedSettings([], [])),
            Probes = new ProbeAnswers
            {
                Pod = Probe(ProbeOutcome.Answered),
                Service = Probe(ProbeOutcome.Answered),
                LargePacket = Probe(ProbeOutcome.Answered),
                ClusterName = Told(new AnswerReport(ProbeOutcome.Answered, 1) { Addresses = ["10.96.0.1"] }),
                Outside = Probe(ProbeOutcome.Answered),
                FreeLookup = Probe(ProbeOutcome.Answered),
                JupiterLookup = Probe(ProbeOutcome.Refused),
                JupiterRpc = Probe(ProbeOutcome.Refused),
                Refusal = RpcRefusal.NoValidator,
                JupiterFlow = Told(new Flow { Verdict = FlowVerdict.Forwarded }),
                StrangerRpc = Probe(ProbeOutcome.TimedOut),
                StrangerFlow = Told(Refused),
                Traces = [new("w1", Told(Refused), Told(Refused))],
            },
        };

    public static Answer<T> Told<T>(T value)
        where T : class => new("command", value);

    public static Answer<AnswerReport> Probe(ProbeOutcome outcome) => Told(new AnswerReport(outcome, 1));

    public static NetworkBenchReport Bench(double packets) =>
        new(default, "w1", "w2", [new BenchFigure("packets", "UDP packets", "packets/s") { Value = packets, AtLeast = 50_000 }])
        {
            Network = "measured",
        };

    public static IReadOnlyList<EndpointPolicy> Host(string enabled, int revision = 2) =>
        EndpointPolicy.Read(EndpointText.Host(enabled, revision, 2))!;

    /// <param name="packets">That passed, and as many that were dropped.</param>
    public static FilterStatus Filter(int second, ulong packets) =>
        new()
        {
            WrittenAt = DateTimeOffset.UnixEpoch.AddSeconds(second),
            Mode = FilterMode.Enforce,
            Interfaces = [new FilterInterface("eth0", "own", "driver", null)],
            Stake = new FilterStake(1, HasNode: true),
            Counters = [new FilterCounter("Staked", "Pass", null, packets), new FilterCounter("Unknown", "Drop", "SourceLimit", packets)],
        };

    public static CheckLine Check(string id, CheckOutcome outcome = CheckOutcome.Pass) =>
        new()
        {
            Check = id,
            Outcome = outcome,
            Expected = "this",
            Got = "this",
            Why = "it matters",
        };

    private static NodeAnswers Node(string name) =>
        new()
        {
            Node = name,
            Status = Told(
                new CiliumAgentStatus
                {
                    Components =
                    [
                        new("cilium", "Ok", null),
                        new(CiliumAgentStatus.Hubble, "Ok", null),
                        new(CiliumAgentStatus.HealthChecks, "Ok", null),
                    ],
                    KubeProxyReplacement = "True",
                    Devices = ["eth0"],
                    SocketLoadBalancing = true,
                    NodePortMode = "DSR",
                    Masquerading = "BPF",
                    Routing = "Native",
                    BandwidthDevices = ["eth0"],
                }
            ),
            Settings = Told(new AgentSettings(new Dictionary<string, string>())),
            Host = Told(Host("ingress")),
            Health = Told<IReadOnlyList<HealthProbe>>([.. Desired.Spec.Nodes.Select(other => new HealthProbe(other.Name, null))]),
            Iptables = Told<IReadOnlyList<IptablesRule>>([new("filter", "CILIUM_INPUT", "ACCEPT", "cilium")]),
            Queues = Told<IReadOnlyList<QueueDiscipline>>([new("mq", "eth0"), new("fq", "eth0")]),
            Refused = Told(new FlowLog([Refused], 0, 0)),
            AgentMetrics = Told<IReadOnlyList<MetricSample>>([Count(AgentQuestions.Forwarded)]),
            HubbleMetrics = Told<IReadOnlyList<MetricSample>>([Count(AgentQuestions.Flows)]),
            ValidatorCpus = Told(new CpuPlacement(CpuSet.Parse("4-11"), 8, CpuSet.Parse("4-11"))),
            ExportSize = Told("4096"),
            Filter = Told<IReadOnlyList<FilterStatus>>([Filter(0, 10), Filter(10, 20)]),
            Trial = name == "w1" ? Told(SampleTrials.Trial()) : null,
            Checks =
            [
                .. (
                    (string[])
                        [
                            "link.mtu",
                            "link.queues",
                            "link.sriov",
                            "cpu.layout",
                            "kernel.version",
                            "bpf.btf",
                            "bpf.jit",
                            "bpf.mount",
                            "network.firewall",
                        ]
                ).Select(id => Check(id)),
            ],
        };

    private static MetricSample Count(string name) => new(name, new Dictionary<string, string>(), 5);

    private static DesiredState CreateDesired()
    {
        var desired = Sample.Desired();
        var cpus = new CpuLayoutSpec
        {
            Housekeeping = CpuSet.Parse("0-1"),
            Network = CpuSet.Parse("2-3"),
            Workload = CpuSet.Parse("4-15"),
        };
        var spec = desired.Spec with
        {
            Nodes =
            [
                .. desired.Spec.Nodes.Select(node =>
                    node.Role == NodeRole.Worker
                        ? node with
                        {
                            Labels = new Dictionary<string, string> { [ValidatorNodes.LabelKey] = ValidatorNodes.LabelValue },
                            Layout = new() { Name = "pinned", Cpus = cpus },
                        }
                        : node
                ),
            ],
            Xdp = new XdpSpec
            {
                Mode = FilterMode.Enforce,
                Stake = new StakeSpec { File = "stakes" },
            },
        };
        var values = JsonNode
            .Parse(
                """
                {
                  "policyAuditMode": false,
                  "bpf": {"masquerade": true},
                  "bandwidthManager": {"enabled": true},
                  "hubble": {
                    "enabled": true, "relay": {"enabled": true}, "ui": {"enabled": true}, "export": {"static": {"enabled": true}}
                  }
                }
                """
            )!
            .AsObject();
        return desired with { Spec = spec, CiliumValues = values, Policies = PolicySet.For(spec) };
    }
}
