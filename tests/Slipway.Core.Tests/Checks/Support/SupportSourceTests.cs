using System.Text.Json.Nodes;
using Slipway.Core.Evidence;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Support;
using Slipway.Core.Support.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Checks.Support;

public sealed class SupportSourceTests
{
    private const int Workers = 97;

    /// <summary>A tenth of what the logs of all nodes have.</summary>
    private const int MostText = 3_000_000;

    private const string End = "the end";

    private static readonly string s_log = string.Concat(Enumerable.Repeat($"{new string('.', 99)}\n", 1_000)) + End;

    [Fact]
    public async Task Long_logs_of_many_nodes_leave_room_for_every_nodes_status_and_for_the_end_of_every_log()
    {
        using var world = CreateCluster();

        var items = await GatherAsync(world, [.. world.Nodes.Keys]);

        Assert.All(world.Nodes.Keys, node =>
        {
            Assert.Equal("cilium-dbg status --verbose", Text($"pods/cilium-{node}/status.txt"));
            Assert.EndsWith(End, Text($"nodes/{node}{Log(node, 1)}"), StringComparison.Ordinal);
            Assert.EndsWith(End, Text($"nodes/{node}{Log(node, 0)}"), StringComparison.Ordinal);
            Assert.EndsWith(End, Text($"pods/cilium-envoy-{node}/cilium-envoy.log"), StringComparison.Ordinal);
            Assert.DoesNotContain(items, item => item.Path == $"pods/cilium-{node}/cilium-agent.log");
        });
        Assert.InRange(items.Sum(item => item.Text?.Length ?? 0), MostText / 2, MostText);

        string Text(string path) => Assert.Single(items, item => item.Path == path).Text ?? "";
    }

    [Fact]
    public async Task One_nodes_logs_are_whole_and_agents_of_other_nodes_are_not_asked()
    {
        using var world = CreateCluster();

        var items = await GatherAsync(world, ["w1"]);

        Assert.Equal(s_log, Assert.Single(items, item => item.Path == $"nodes/w1{Log("w1", 1)}").Text);
        Assert.DoesNotContain(items, item => item.Path.Contains("w2", StringComparison.Ordinal));
    }

    /// <summary>Kubernetes tells what a node does not.</summary>
    [Fact]
    public async Task The_log_of_an_agent_comes_from_Kubernetes_when_its_node_has_none()
    {
        using var world = CreateCluster();
        world.Nodes["w1"].Folders.Clear();

        var items = await GatherAsync(world, ["w1"]);

        Assert.Equal(s_log, Assert.Single(items, item => item.Path == "pods/cilium-w1/cilium-agent.log").Text);
    }

    private static FakeCluster CreateCluster()
    {
        var world = new FakeCluster(3, Workers);
        foreach (var (name, node) in world.Nodes)
        {
            var folder = Path.GetDirectoryName(Log(name, 0))!;
            node.Folders["/var/log/pods"] = [Path.GetFileName(Path.GetDirectoryName(folder)!)];
            node.Folders[folder] = ["0.log", "1.log"];
            node.Files[Log(name, 0)] = s_log;
            node.Files[Log(name, 1)] = s_log;
        }

        return world;
    }

    private static string Log(string node, int start) =>
        $"/var/log/pods/kube-system_cilium-{node.PadLeft(5, '0')}_uid/cilium-agent/{start}.log";

    private static Task<IReadOnlyList<SupportItem>> GatherAsync(FakeCluster world, IReadOnlyList<string> nodes)
    {
        var cluster = AgentsOn([.. world.Nodes.Keys]);
        return new SupportSource(world, cluster) { MostText = MostText }.GatherAsync(
            [.. nodes.Select(name => world.Nodes[name].Spec)],
            TestContext.Current.CancellationToken
        );
    }

    /// <summary>A cluster with an agent and an Envoy on each node, which answer with the question.</summary>
    private static ICluster AgentsOn(IReadOnlyList<string> nodes) =>
        Stub.Create<ICluster>(
            (method, args) =>
                method.Name switch
                {
                    nameof(ICluster.FindPodsAsync) => Task.FromResult<IReadOnlyList<ClusterPod>>([
                        .. nodes.Select(node => Pod(node, $"cilium-{node}", AgentQuestions.Container)),
                        .. nodes.Select(node => Pod(node, $"cilium-envoy-{node}", "cilium-envoy")),
                    ]),
                    nameof(ICluster.ExecAsync) => Task.FromResult(
                        new CommandResult(0, string.Join(' ', (IReadOnlyList<string>)args[2]!), "")
                    ),
                    nameof(ICluster.LogAsync) => Task.FromResult(s_log),
                    nameof(ICluster.GetFromPodAsync) => Task.FromResult("cilium_version 1\n"),
                    nameof(ICluster.ObjectsAsync) => Task.FromResult<IReadOnlyList<Manifest>>([]),
                    nameof(ICluster.GetAsync) => Task.FromResult<JsonObject?>(null),
                    _ => throw new NotSupportedException(method.Name),
                }
        );

    private static ClusterPod Pod(string node, string name, string container) =>
        new("kube-system", name, node, "", true) { Images = new Dictionary<string, string> { [container] = "image" } };
}
