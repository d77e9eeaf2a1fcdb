using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Kubernetes;

public sealed class KubernetesClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_server_that_went_away_is_unreachable_and_the_reason_is_told()
    {
        await using var rehearsed = await RehearsedCluster.StartAsync();
        using var cluster = Connect(rehearsed);
        rehearsed.Api.Available = false;

        Assert.Contains("does not respond", await cluster.NotReadyReasonAsync(Token), StringComparison.Ordinal);
        var error = await Assert.ThrowsAsync<SlipwayException>(() => cluster.NodesAsync(Token));
        Assert.Equal(FailureReason.Unreachable, error.Reason);
        Assert.Contains(rehearsed.Api.EndPoint.ToString(), error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("talos.dev/cordoned", CordonOutcome.Ours)]
    [InlineData("example.org/reason", CordonOutcome.Foreign)]
    public async Task The_cordon_of_Talos_is_not_an_operators(string annotation, CordonOutcome outcome)
    {
        await using var rehearsed = await RehearsedCluster.StartAsync();
        using var cluster = Connect(rehearsed);
        var (id, isForeign) = (new ManifestId("v1", "Node", "", "w9"), outcome == CordonOutcome.Foreign);
        var node = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Node",
            ["metadata"] = new JsonObject
            {
                ["name"] = "w9",
                ["annotations"] = new JsonObject { [annotation] = "true" },
            },
            ["spec"] = new JsonObject { ["unschedulable"] = true },
        };
        await cluster.ApplyAsync(new Manifest(id, node), Token);

        Assert.Equal(isForeign, (await ReadAsync()).HasForeignCordon);
        Assert.Equal(outcome, await cluster.CordonAsync("w9", Token));
        Assert.True(await ReadAsync() is { IsCordoned: true, IsCordonedByTalos: false });
        await cluster.UncordonAsync("w9", Token);
        Assert.Equal(isForeign, (await ReadAsync()).IsCordoned);

        async Task<KubernetesNode> ReadAsync() => (await cluster.NodesAsync(Token)).Single(seen => seen.Name == "w9");
    }

    [Fact]
    public async Task A_server_of_another_CA_is_not_trusted()
    {
        await using var rehearsed = await RehearsedCluster.StartAsync();
        using var stranger = new KubernetesTestPki();
        using var cluster = PatientConnector.Create().Connect(stranger.Access(rehearsed.Api.EndPoint));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => cluster.NodesAsync(Token));

        Assert.Equal(FailureReason.UntrustedPeer, error.Reason);
    }

    [Fact]
    [Trait("Needs", "helm")]
    public async Task Our_policies_pass_strict_validation_once_Cilium_runs()
    {
        await using var rehearsed = await RehearsedCluster.StartAsync();
        using var cluster = Connect(rehearsed);
        await using var stand = await StandIn.InstallAsync(rehearsed);
        var spec = Clusters.Usual.WithPolicies(policies => policies with { DenyCidrs = ["198.51.100.0/24"] });
        await StandIn.UntilAsync(async () =>
            await cluster.GetAsync(
                new ManifestId("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", "ciliumclusterwidenetworkpolicies.cilium.io"),
                Token
            )
                is not null
        );

        foreach (var manifest in PolicySet.For(spec))
        {
            Assert.Empty(ManifestComparison.FindDifferences(manifest.Content, await cluster.ApplyAsync(manifest, Token)));
        }

        var workloads = await cluster.WorkloadsAsync("kube-system", Token);
        Assert.Contains(workloads, workload => workload is { Kind: "DaemonSet", Name: "cilium", Desired: 3 });
        Assert.Contains(workloads, workload => workload is { Kind: "Deployment", Name: "cilium-operator", Current: true });
    }

    private static ICluster Connect(RehearsedCluster rehearsed) => PatientConnector.Create().Connect(rehearsed.Access);
}
