using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Kubernetes;
using Slipway.Tests.Kubernetes;
using Slipway.Tests.Rehearsal.Kubernetes;

namespace Slipway.Tests.Cilium;

public sealed class ReleaseObjectsTests
{
    private const string Head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: one}\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("{mode: 0400, text: '0400'}", """{"mode":256,"text":"0400"}""")]
    [InlineData("{a: 1, b: 2, a: 3}", """{"b":2,"a":3}""")]
    [InlineData("{a: {c: [1], c: {}}, b: 2, a: [3], a: {d: 4}}", """{"b":2,"a":{"d":4}}""")]
    public void A_manifest_is_read_as_helm_reads_it(string yaml, string json) =>
        Assert.Equal(json, Assert.Single(ReleaseManifest.Read(Release($"{Head}data: {yaml}")).Objects).Content["data"]!.ToJsonString());

    [Theory]
    [InlineData("data: [hunter2")]
    [InlineData("{apiVersion: ../../hunter2, kind: A, metadata: {name: a}}")]
    [InlineData("{apiVersion: v1, kind: A, metadata: hunter2}")]
    public void A_damaged_manifest_is_a_problem_that_quotes_nothing(string yaml)
    {
        var (objects, problem) = ReleaseManifest.Read(Release($"{Head}---\n{yaml}"));

        Assert.Empty(objects);
        Assert.NotNull(problem);
        Assert.DoesNotContain("hunter2", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_Secret_shows_only_its_key()
    {
        var changes = ReleaseManifest.FindChanges(new("v1", "Secret", "a", "b"), Parse("""{"pin":"1234"}"""), Parse("""{"pin":"5678"}"""));

        Assert.True(changes is [{ Path: "pin", Before: null, After: null }]);
    }

    [Fact]
    public async Task A_run_that_dies_after_restoring_the_ConfigMap_leaves_the_restart_pending()
    {
        await using var rehearsed = await RehearsedCluster.StartAsync();
        var release = (await (await StandIn.InstallAsync(rehearsed)).FindReleaseAsync())!;
        using var clusters = new KubernetesConnector(TimeProvider.System);
        var cluster = clusters.Connect(rehearsed.Access);
        var objects = new ReleaseObjects(cluster, TimeProvider.System);
        var config = new ManifestId("v1", "ConfigMap", "kube-system", "cilium-config");
        await cluster.PatchAsync(config, Parse("""{"metadata":{"labels":{"team":"a"}},"data":{"ipam":null}}"""), dryRun: false, Token);
        var onlyConfig = Release(
            release.Manifest.Reveal().Split("---").Single(text => text.Contains("kind: ConfigMap", StringComparison.Ordinal))
        );

        var (edited, _) = await objects.FindEditedAsync(release, Token);
        Assert.Equal("data.ipam", Assert.Single(Assert.Single(edited).Changes).Path);
        Assert.Null((await cluster.GetAsync(config, Token))!["data"]!["ipam"]);
        await objects.RestoreAsync(onlyConfig, edited, Token);

        (edited, _) = await objects.FindEditedAsync(release, Token);
        Assert.Equal("DaemonSet/kube-system/cilium", $"{Assert.Single(edited).Id}");
        await objects.RestoreAsync(release, edited, Token);

        Assert.True(await objects.FindEditedAsync(release, Token) is ([], null));
        Assert.Equal("a", (string?)(await cluster.GetAsync(config, Token))!["metadata"]!["labels"]!["team"]);
    }

    private static ReleaseObservation Release(string manifest) =>
        new("cilium", "kube-system", 1, "deployed", "cilium-1.16.19", []) { Manifest = new(manifest) };

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();
}
