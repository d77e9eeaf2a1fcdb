using System.Text.Json.Nodes;
using Slipway.Core.Flows.Effects;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Checks.Flows;

/// <summary>Over a real exec connection: each node is asked, and each flow is told once.</summary>
public sealed class FlowSourceTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_flow_is_told_once_and_silent_nodes_are_named()
    {
        var hubble = new Hubbles();
        await using var rehearsed = await RehearsedCluster.StartAsync(containers: hubble);
        foreach (var node in (string[])["worker-1", "worker-2"])
        {
            await rehearsed.PostAsync("/api/v1/namespaces/kube-system/pods", Agent(node));
        }

        using var connector = PatientConnector.Create();
        using var cluster = connector.Connect(rehearsed.Access);
        while ((await cluster.FindPodsAsync("kube-system", "k8s-app=cilium", Token)).Count(pod => pod.Ready) < 2)
        {
            await Task.Delay(20, Token);
        }

        var source = new FlowSource(cluster, ["worker-1", "worker-2", "worker-3"], TimeSpan.FromMinutes(5));
        var first = await source.ReadAsync(Token);
        hubble.AddFlow("2026-12-17T16:00:02.000000001Z");
        var second = await source.ReadAsync(Token);
        var third = await source.ReadAsync(Token);

        Assert.Equal([1, 1, 0], [first.Flows.Count, second.Flows.Count, third.Flows.Count]);
        Assert.Equal(2, first.Silent);
        Assert.Contains(first.Notes, note => note.StartsWith("worker-2: exit code 1: no hubble", StringComparison.Ordinal));
        Assert.Contains(first.Notes, note => note.StartsWith("worker-3: no Cilium agent", StringComparison.Ordinal));
        Assert.Equal(["300s", "2026-12-17T16:00:01.0000000Z", "2026-12-17T16:00:02.0000000Z"], hubble.Since);
    }

    private static string Agent(string node) =>
        $$$"""
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "cilium-{{{node}}}", "labels": {"k8s-app": "cilium"}},
             "spec": {"hostNetwork": true, "nodeName": "{{{node}}}", "containers": [{"name": "cilium-agent", "image": "cilium:1"}]}}
            """;

    private sealed class Hubbles : IContainers
    {
        private readonly List<string> _times = ["2026-12-17T16:00:01Z"];

        public List<string> Since { get; } = [];

        public void AddFlow(string time) => _times.Add(time);

        public Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken)
        {
            Assert.Null(CheckedCommands.FindRefusal(command.Arguments));
            if ((string?)pod["spec"]!["nodeName"] == "worker-2")
            {
                return Task.FromResult<CommandAnswer?>(new CommandAnswer(1, "", "warning\nno hubble\n"));
            }

            if (!command.Arguments.Contains("--since"))
            {
                return Task.FromResult<CommandAnswer?>(null);
            }

            Since.Add(command.Arguments[command.Arguments.ToList().IndexOf("--since") + 1]);
            return Task.FromResult<CommandAnswer?>(
                new CommandAnswer(0, string.Concat(_times.Select(time => $"{{\"flow\":{{\"time\":\"{time}\",\"verdict\":\"AUDIT\"}}}}\n")))
            );
        }

        public PortAnswer? Read(JsonObject pod, int port, string path) => null;

        public string Log(JsonObject pod, string container) => "";
    }
}
