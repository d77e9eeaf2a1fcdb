using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;
using Slipway.Core.Probes.Reports;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Cluster.Tests;

/// <summary>The real slipway-probe in real pods, with traffic between the nodes' network namespaces.</summary>
[Collection(nameof(RealCluster))]
public sealed class ProbeTests(RealCluster cluster)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_network_is_measured_also_under_a_quota_and_no_pod_is_left()
    {
        await cluster.KubectlAsync("create quota -n jupiter all --hard=requests.cpu=8,requests.memory=8Gi,limits.cpu=8,limits.memory=8Gi");
        await cluster.WaitAsync("jupiter", "quota/all", "jsonpath={.status.hard}");

        var run = await cluster.SlipwayAsync("bench", "network", "--from", "w1", "--to", "w2", "-o", "json");
        await cluster.KubectlAsync("delete -n jupiter quota/all");

        Assert.True(run.ExitCode is 4 or 5, run.Error);
        var figures = JsonNode.Parse(run.Out).Items("figures").ToDictionary(figure => figure.Text("id")!);
        Assert.All(["gossip-rate", "service-p50", "throughput"], id =>
            Assert.True((double?)figures[id]["value"] > 0, figures[id].ToJsonString())
        );
        Assert.Contains("segments of 8,948 bytes", figures["throughput"].Text("detail"), StringComparison.Ordinal);
        Assert.StartsWith(
            "no validator responds on the node: Connection refused",
            figures["rpc-p99"].Text("unknown"),
            StringComparison.Ordinal
        );
        await AssertNoPodIsLeftAsync();
    }

    [Fact]
    public async Task A_probe_among_pods_of_users_needs_no_rights_and_is_neither_served_to_nor_adopted()
    {
        await using var ns = await cluster.ScratchAsync(DrainTests.GuardedWeb);
        await cluster.WaitAsync(ns.Name, "deployment/web", "condition=Available");
        await cluster.KubectlAsync($"label namespace {ns} pod-security.kubernetes.io/enforce=restricted");
        var labels = JsonNode.Parse(await cluster.KubectlAsync($"get -n {ns} pods -o jsonpath={{.items[0].metadata.labels}}"))!.AsObject();
        var client = new ProbePod("client", "w1")
        {
            Namespace = ns.Name,
            Labels = labels.ToDictionary(label => label.Key, label => label.Value.Text()!),
        };

        await using (var probes = await PlaceAsync(client, new ProbePod("ping", "w1"), new ProbePod("server", "w2") { Serve = 8001 }))
        {
            var server = probes.Address("server");
            Assert.Equal(ProbeOutcome.Answered, await AskAsync("client", ProbeCommand.Datagram(server, 1000, 8001)));
            Assert.Equal(ProbeOutcome.Answered, await AskAsync("ping", ProbeCommand.Datagram(server, 9000)));
            Assert.Equal(ProbeOutcome.TooBig, await AskAsync("ping", ProbeCommand.Datagram(server, 9001)));
            Assert.Equal(ProbeOutcome.Refused, await AskAsync("client", ProbeCommand.Connect(server, 8899, s_patience)));
            // A ReplicaSet that took the probe for its own would remove one of the two.
            var pods = await cluster.Api.FindPodsAsync(ns.Name, "app=web", Cancel);
            Assert.Equal([("w1", false), ("w2", true)], pods.Select(pod => (pod.Node, pod.Ready)).Order());

            // On a busy machine the server can miss the probe's own time limit.
            async Task<ProbeOutcome> AskAsync(string pod, ProbeCommand command)
            {
                var outcome = ProbeOutcome.TimedOut;
                await TestCluster.UntilAsync($"the probe in {pod} gets an answer", async () =>
                    (outcome = (await probes.RunAsync(pod, command, Cancel)).Answer!.Outcome) != ProbeOutcome.TimedOut
                );
                return outcome;
            }
        }

        await AssertNoPodIsLeftAsync();
    }

    [Fact]
    public async Task A_node_without_Cilium_is_named() =>
        Assert.Equal("w9", (await Assert.ThrowsAsync<SlipwayException>(() => PlaceAsync(new ProbePod("client", "w9")))).Node);

    /// <summary>Slipway does not wait long for a kubelet to finish a deletion.</summary>
    private async Task AssertNoPodIsLeftAsync()
    {
        Assert.All(await cluster.Api.OwnedAsync("v1", "Pod", Cancel), pod =>
            Assert.NotNull(pod.Live.Text("metadata", "deletionTimestamp"))
        );
        await TestCluster.UntilAsync("the deleted pods are gone", async () => await cluster.Api.OwnedAsync("v1", "Pod", Cancel) is []);
    }

    private async Task<ProbePods> PlaceAsync(params ProbePod[] pods) =>
        await ProbePods.PlaceAsync(cluster.Api, await ProbeProgram.ReadAsync(Cancel), pods, alone: false, TimeProvider.System, Cancel);
}
