using Slipway.Cli.Output.Views;
using Slipway.Core.Benchmarks;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Flows;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output;

/// <summary>Tables about the network fit a terminal of 80 columns, with names as long as real ones.</summary>
public sealed class NarrowTablesTests
{
    private const string Pod = "jupiter/jupiter-api-7d9f8c6b5f-x2x4q";

    [Fact]
    public void Who_reaches_what()
    {
        var spec = Clusters.Usual.WithPolicies(policies => policies with { Audit = false, DenyCidrs = ["203.0.113.0/24"] });
        var policies = new PolicySimulation(PolicySet.For(spec));

        var all = Written(console => TrafficView.Write(console, TrafficTable.Build(spec, policies, [], [], []), [], note: null));
        Assert.Contains("  strangers               gossip\n", all, StringComparison.Ordinal);
        Assert.Contains("  denied 203.0.113.0/24   -\n", all, StringComparison.Ordinal);
        Assert.Contains("  operators 192.0.2.0/24  gossip, Talos API, kubelet\n", all, StringComparison.Ordinal);

        var node = ClusterEnds.Node(spec.Nodes[^1]);
        var one = Written(console =>
            TrafficView.Write(console, TrafficTable.Build(spec, policies, [ClusterEnds.Stranger(spec)], [node], []), [], note: null)
        );
        Assert.Contains(
            "  strangers, RPC 8899-8900/tcp: dropped\n      ingress not allowed by slipway-validators",
            one,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Refused_packets()
    {
        var text = Written(console =>
            FlowsView.Write(
                console,
                new FlowSummary
                {
                    WouldDrop = [],
                    Dropped = [Row(Pod, Pod, "8003/UDP"), Row("w1", "w2", "8899/TCP")],
                    Noise = 0,
                    Probes = 0,
                },
                TimeSpan.FromHours(1),
                nodes: 2
            )
        );

        Assert.Contains(
            $"  1,234  {Pod}\n         -> {Pod} 8003/UDP\n         no policy allows it; last 03:04:05Z\n",
            text,
            StringComparison.Ordinal
        );
        Assert.Contains("  1,234  w1 -> w2 8899/TCP\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Figures_of_the_network()
    {
        var figures = NetworkFigures
            .Create(
                new NetworkMeasurements
                {
                    Gossip = GossipMeasurements.Missing(
                        Measurement.Missing("no port of policies.gossip is free on w1, so nothing was sent to it")
                    ),
                    Service = Measurement.Missing("no answer"),
                    Direct = Measurement.Missing("no answer"),
                    Rpc = Measurement.Missing("no answer"),
                    Throughput = Measurement.Missing("no answer"),
                }
            )
            .Select(figure => figure.Unit == "ms" ? figure with { Value = 1234.567, Previous = 1000, Unknown = null } : figure);
        var report = new NetworkBenchReport(default, "w2", "w1", [.. figures]);

        var text = Written(console => BenchView.Write(console, [.. Enumerable.Repeat(report, 20)]));

        Assert.Contains("target: at least 50,000 packets/s; no port of policies.gossip is free", text, StringComparison.Ordinal);
        Assert.Contains("New connection by a Service, P99     1,235 ms           missed", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Long_answers_are_broken_between_words_beneath_their_beginning()
    {
        var words = string.Join(' ', Enumerable.Repeat("word", 60));
        var proof = new Proof
        {
            Outcome = EvidenceOutcome.Failed,
            Command = "command",
            Value = words,
            Fix = words,
        };
        var evidence = new EvidenceReport
        {
            Cluster = "c",
            Time = default,
            Lines =
            [
                new EvidenceLine
                {
                    Id = "a.b",
                    Area = "Area",
                    Asked = words,
                    Outcome = EvidenceOutcome.Failed,
                    Proofs = [proof],
                },
            ],
        };
        var check = new CheckLine
        {
            Check = "link.mtu",
            Outcome = CheckOutcome.Fail,
            Expected = words,
            Got = words,
            Why = words,
            Fix = words,
        };
        var node = new NodeCheckup
        {
            Node = "w1",
            Address = "10.0.0.1",
            Checks = [check],
        };
        var action = new PlannedAction
        {
            Target = "w1",
            Kind = ActionKind.Update,
            Cost = ActionCost.Reboot,
            Summary = "change the machine config",
            Consequences = [words],
            Changes =
            [
                new ConfigChange
                {
                    Kind = ChangeKind.Changed,
                    Document = "v1alpha1",
                    Path = "machine.sysctls",
                    Before = words,
                    After = words,
                },
            ],
        };

        Assert.All(
            (string[])
                [
                    Written(console => EvidenceView.Write(console, evidence)),
                    Written(console => DoctorView.Write(console, new DoctorReport { Nodes = [node] }, brief: false)),
                    Written(console => PlanView.Write(console, new Plan([action], [words]), details: false)),
                ],
            text => Assert.DoesNotContain("\nword", text, StringComparison.Ordinal)
        );
    }

    private static FlowRow Row(string from, string to, string port) =>
        new()
        {
            Verdict = FlowVerdict.Dropped,
            From = from,
            To = to,
            Port = port,
            Reason = "no policy allows it",
            IsPolicy = true,
            Count = 1234,
            Nodes = ["w1"],
            Addresses = ["10.244.1.7"],
            First = default,
            Last = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
        };

    private static string Written(Action<IAnsiConsole> write)
    {
        var text = Screens.OnTerminal(write);
        Assert.All(text.Split('\n'), line => Assert.InRange(line.Length, 0, Screens.StandardWidth));
        return text;
    }
}
