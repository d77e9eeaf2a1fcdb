using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Slipway.Cli;
using Slipway.Core.Cilium;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Checks.Verify;

/// <summary>'verify --provoke-guard' claims only what the filter's counters show, and sends nothing where they can show nothing.</summary>
public sealed class GuardTrialTests
{
    private static readonly ClusterSpec s_spec = Clusters.Usual with
    {
        Nodes = [Clusters.Node("worker-1", "10.0.0.21", NodeRole.Worker), Clusters.Node("worker-2", "10.0.0.22", NodeRole.Worker)],
    };

    [Theory]
    [InlineData(1, 16200, 1800, 9000, 0, EvidenceOutcome.Proven, "1,800 of 18,000 from unknown senders were dropped")]
    [InlineData(1, 16200, 1800, 9000, 0, EvidenceOutcome.Proven, "staked senders lost 0 of 9,000 packets")]
    [InlineData(1, 16200, 1800, 9000, 5, EvidenceOutcome.Failed, "staked senders lost 5 of 9,005 packets")]
    [InlineData(1, 16200, 1800, 0, 0, EvidenceOutcome.Unknown, "not measured: no staked sender")]
    [InlineData(1, 9, 0, 9000, 0, EvidenceOutcome.Unknown, "the filter counted 9 from unknown senders")]
    [InlineData(1, 18000, 0, 9000, 0, EvidenceOutcome.Failed, "none was dropped")]
    [InlineData(0, 6000, 0, 9000, 0, EvidenceOutcome.Failed, "the guard did not arm")]
    [InlineData(-1, 6000, 0, 9000, 0, EvidenceOutcome.Unknown, "restarted")]
    public void The_growth_of_the_counters_decides(
        int arms,
        int passed,
        int dropped,
        int staked,
        int lost,
        EvidenceOutcome outcome,
        string told
    )
    {
        var trial = new GuardTrial(Status(0, 0, 0, 0, 0), Status(arms, passed, dropped, staked, lost), Sent: 18_000);
        var all = ProvenCluster.Answers;

        var line = CriteriaList
            .Evaluate(all with { Nodes = [.. all.Nodes.SkipLast(1), all.Nodes[^1] with { Trial = ProvenCluster.Told(trial) }] })
            .Single(line => line.Id == "xdp.limits");

        Assert.Equal(outcome, line.Outcome);
        Assert.Contains(line.Proofs, proof => proof.Value.Contains(told, StringComparison.Ordinal));
    }

    [Fact]
    public void Connections_within_a_raised_limit_need_not_arm_the_guard()
    {
        var trial = new GuardTrial(Status(0, 0, 0, 0, 0), Status(arms: 0, passed: 18_000, 0, 0, 0), Sent: 18_000);

        Assert.StartsWith("not measured", trial.JudgeStranger(hasOwnLimits: true).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4096, "send 10.0.0.22:8001 --rate 19010 --seconds 5")]
    [InlineData(154_064, "knock 10.0.0.22:8899 --rate 6000 --seconds 3")]
    public async Task The_node_loses_datagrams_while_a_pod_elsewhere_loads_its_gossip_port_or_else_its_RPC(int limit, string load)
    {
        var (answer, commands) = await ProvokeAsync(
            s_spec,
            """ "guard": {"armed": false}, "stake": {"ageSeconds": 1, "hasNode": true} """,
            limit: limit
        );

        Assert.Equal(2000, answer.Value?.Datagrams ?? answer.Value?.Sent);
        Assert.Equal(
            ["worker-2 host: overflow --first-port 8000 --last-port 8002", $"worker-1 pod: {load}"],
            commands.OrderDescending(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task A_filter_that_enforces_needs_no_loss_to_arm_it()
    {
        var (answer, commands) = await ProvokeAsync(s_spec, """ "stake": {"ageSeconds": 1, "hasNode": true} """, mode: "enforce");

        Assert.Equal(2000, answer.Value?.Datagrams);
        Assert.Null(answer.Value!.FindFault());
        Assert.DoesNotContain(commands, command => command.Contains("overflow", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("tunnel", """ "guard": {"armed": false}, "stake": {"ageSeconds": 1, "hasNode": true} """, "with a tunnel")]
    [InlineData("alone", """ "guard": {"armed": false}, "stake": {"ageSeconds": 1, "hasNode": true} """, "no other node")]
    [InlineData("operators", """ "guard": {"armed": false}, "stake": {"ageSeconds": 1, "hasNode": true} """, "is not an unknown sender")]
    [InlineData("", """ "guard": {"armed": true}, "stake": {"ageSeconds": 1, "hasNode": true} """, "armed already")]
    [InlineData("", """ "stake": {"ageSeconds": 1, "hasNode": true, "stale": "its RPC is silent"} """, "its RPC is silent")]
    public async Task Nothing_is_sent_where_nothing_can_be_measured(string cluster, string status, string reason)
    {
        var spec = cluster switch
        {
            "tunnel" => s_spec with { Network = s_spec.Network with { Tunnel = TunnelProtocol.Vxlan } },
            "alone" => s_spec with { Nodes = [s_spec.Nodes[^1]] },
            "operators" => s_spec with { Network = s_spec.Network with { OperatorCidrs = ["10.0.0.0/8"] } },
            _ => s_spec,
        };

        var (answer, commands) = await ProvokeAsync(spec, status);

        Assert.StartsWith("not measured: ", answer.Problem, StringComparison.Ordinal);
        Assert.Contains(reason, answer.Problem, StringComparison.Ordinal);
        Assert.Empty(commands);
    }

    [Theory]
    [InlineData("observe", "val-1", "val-1 has no XDP filter in mode guard")]
    [InlineData("guard", "cp1", "cp1 has no XDP filter in mode guard")]
    [InlineData("guard", "192.0.2.1", "the spec has no node")]
    [InlineData("guard", "val-1 --passive", "needs probe pods")]
    public async Task Only_a_guarded_node_of_the_spec_is_provoked(string mode, string words, string error)
    {
        using var folder = new CommandFolder(
            CommandFolder.Spec.Replace("agave,", "agave, talos: {installer: 'registry.example/i:v1.12.11'},", StringComparison.Ordinal)
                + $"\nxdp: {{mode: {mode}, stake: {{rpc: 'http://127.0.0.1:8899'}}}}\n"
        );

        var run = await folder.Run(["verify", "--provoke-guard", .. words.Split(' ')]);

        Assert.Contains(error, run.Error, StringComparison.Ordinal);
        Assert.NotEqual(ExitCodes.Ok, run.ExitCode);
    }

    /// <summary>Each number is added to what the node had counted before.</summary>
    private static FilterStatus Status(int arms, int passed, int dropped, int staked, int lost) =>
        new()
        {
            Guard = new FilterGuard(false, 4 + arms),
            Counters =
            [
                new("Unknown", "Pass", "Accepted", (ulong)(70 + passed)) { Role = "Rpc" },
                new("Unknown", "Drop", "SourceLimit", (ulong)(70 + dropped)) { Role = "Rpc" },
                new("Unknown", "Drop", "SourceLimit", (ulong)(70 + staked)) { Role = "Gossip" },
                new("Staked", "Pass", "Accepted", (ulong)(70 + staked)) { Role = "Gossip" },
                new("Staked", "WouldDrop", "ClassLimit", (ulong)(70 + lost)) { Role = "Gossip" },
            ],
        };

    private static async Task<(Answer<GuardTrial> Answer, IReadOnlyList<string> Commands)> ProvokeAsync(
        ClusterSpec spec,
        string status,
        string mode = "guard",
        int limit = 4096
    )
    {
        using var time = VirtualClock.Leaping();
        var probes = new RecordedProbes();
        await using var rehearsed = await RehearsedCluster.StartAsync(time, containers: probes);
        using var connector = PatientConnector.Create();
        using var cluster = ClockPausingProxy.Create(connector.Connect(rehearsed.Access), time);
        await rehearsed.RunAgentAsync("worker-1");
        await rehearsed.RunAgentAsync("worker-2");
        var node = Stub.Create<ITalosNode>(() =>
            Task.FromResult<IReadOnlyDictionary<string, FileContent>>(
                new Dictionary<string, FileContent>
                {
                    [PortLimits.File] = FileContent.FromText(SampleTrials.Tables("Gossip", limit)),
                    [FilterExtension.StatusFile] = FileContent.FromText(
                        $$"""
                        {
                          "schema": 1, "config": {}, "mode": "{{mode}}", "writtenAt": "{{time.GetUtcNow():O}}",
                          "interfaces": [{"name": "eth0", "slot": "own", "attach": "driver"}], {{status}}
                        }
                        """
                    ),
                }
            )
        );
        var desired = ProvenCluster.Desired with { Spec = spec, CiliumValues = CiliumValues.For(spec) };
        var facts = Stub.Create<IFacts>(() => new ClusterObservation());
        var answer = await new GuardProvoker(cluster, Stub.Create<ITalosFleet>(() => node), desired, facts, time).RunAsync(
            spec.Nodes[^1],
            _ => Task.FromResult<byte[]>([1]),
            TestContext.Current.CancellationToken
        );
        return (answer, [.. probes.Commands]);
    }

    private sealed class RecordedProbes : IContainers
    {
        public ConcurrentQueue<string> Commands { get; } = new();

        public Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken)
        {
            if (command.Arguments is [_, "overflow" or "send" or "knock", ..])
            {
                var network = (bool?)pod["spec"]!["hostNetwork"] == true ? "host" : "pod";
                Commands.Enqueue($"{pod["spec"]!["nodeName"]} {network}: {string.Join(' ', command.Arguments.Skip(1).SkipLast(2))}");
            }

            return Task.FromResult<CommandAnswer?>(new CommandAnswer(0, """{"command": "any", "packets": 2000}"""));
        }

        public PortAnswer? Read(JsonObject pod, int port, string path) => null;

        public string Log(JsonObject pod, string container) => "";
    }
}
