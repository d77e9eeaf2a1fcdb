using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Cilium;

public sealed class ReleaseComparisonTests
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
        var changes = ReleaseManifest.FindEdits(new("v1", "Secret", "a", "b"), Parse("""{"pin":"1234"}"""), Parse("""{"pin":"5678"}"""));

        Assert.True(changes is [{ Path: "pin", Before: null, After: null }]);
    }

    [Theory]
    [InlineData("initContainers", 1)]
    [InlineData("volumes", 0)]
    public void Only_the_order_of_init_containers_counts(string list, int edits)
    {
        Assert.Equal(edits, ReleaseManifest.FindEdits(new("apps/v1", "DaemonSet", "a", "b"), Pod("a", "b"), Pod("b", "a")).Count);

        JsonObject Pod(string first, string second) =>
            Parse($$"""{"spec": {"template": {"spec": {"{{list}}": [{"name": "{{first}}"}, {"name": "{{second}}"}] } } } }""");
    }

    [Theory]
    [InlineData("data: {a: x}", """{"data":{"a":null,"b":"y"}}""", "Removed data.a, Added data.b")]
    [InlineData("data: {a: x}", """{"metadata":{"labels":{"team":"a"}}}""", "")]
    [InlineData("data: {a: x}", """{"metadata":{"annotations":{"slipway.dev/ignore-edits":"true"}},"data":{"a":"y"}}""", "")]
    [InlineData("", """{"data":{"bundle.crt":"x"}}""", "")]
    public async Task Edits_are_found_without_a_write(string data, string edit, string expected)
    {
        await using var rehearsed = await RehearsedCluster.StartAsync();
        using var clusters = PatientConnector.Create();
        var (cluster, release) = (clusters.Connect(rehearsed.Access), Release(Head + data));
        var id = new ManifestId("v1", "ConfigMap", "kube-system", "one");
        Assert.Single((await ReleaseComparison.FindDriftAsync(cluster, release, Token)).Deleted);
        await cluster.ApplyAsync(ReleaseManifest.Read(release).Objects[0] with { Id = id }, Token);
        var edited = await cluster.PatchAsync(id, Parse(edit), dryRun: false, Token);

        var drift = await ReleaseComparison.FindDriftAsync(cluster, release, Token);

        Assert.True(drift is { Deleted: [], Gap: null }, drift.Gap);
        Assert.Equal(expected, string.Join(", ", drift.Edits.Select(change => $"{change.Kind} {change.Path}")));
        Assert.True(JsonNode.DeepEquals(edited, await cluster.GetAsync(id, Token)));
    }

    private static ReleaseObservation Release(string manifest) =>
        new("cilium", "kube-system", 1, "deployed", "cilium-1.16.19", []) { Manifest = new(manifest) };

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();
}
