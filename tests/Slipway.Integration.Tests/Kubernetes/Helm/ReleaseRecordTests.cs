using System.IO.Compression;
using System.Net;
using System.Text;
using Slipway.Core.Failures;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Kubernetes.Helm;

/// <summary>Secrets that helm would not write. <see cref="HelmCliTests"/> reads those that it does write.</summary>
[Trait("Needs", "helm")]
public sealed class ReleaseRecordTests
{
    private const string Head = """{"info": {"status": "deployed"}, "chart": {"metadata": {"name": "cilium", "version": "1.16.19"}}""";

    [Fact]
    public async Task The_highest_revision_of_this_release_counts_and_needs_no_values()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await StoreAsync(cluster, "older ones are not read", version: "9");
        await StoreAsync(cluster, Head + "}", version: "10");
        await StoreAsync(cluster, Head + "}", version: "11", name: "another");

        var release = await StandIn.On(cluster).FindReleaseAsync();

        Assert.Equal((10, "cilium-1.16.19", 0), (release!.Revision, release.Chart, release.Values.Count));
    }

    [Fact]
    public async Task The_digest_that_Flux_adds_to_a_charts_version_is_left_out()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await StoreAsync(cluster, Head.Replace("1.16.19", "1.16.19+0a1b2c3d4e5f", StringComparison.Ordinal) + "}", version: "1");

        Assert.Equal("cilium-1.16.19", (await StandIn.On(cluster).FindReleaseAsync())!.Chart);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"info": {"status": "a\nhunter2"}, "chart": {"metadata": {"name": "cilium", "version": "1.16.19"}}}""")]
    [InlineData(Head + """, "config": ["hunter2"]}""")]
    [InlineData(Head + """, "config": {"hunter2": 1, "hunter2": 2}}""")]
    [InlineData(Head + """, "config": {"key": "hunter2\ud800"}}""")]
    [InlineData(Head + "}", "one")]
    [InlineData(Head + "}", "1", "helm.sh/release.v2")]
    public async Task A_damaged_record_is_named_and_not_quoted(string record, string version = "1", string type = "helm.sh/release.v1")
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await StoreAsync(cluster, record, version, type);

        var error = await Assert.ThrowsAsync<SlipwayException>(StandIn.On(cluster).FindReleaseAsync);

        Assert.Contains($"sh.helm.release.v1.cilium.v{version}", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(17, "unpacks to more than")]
    [InlineData(2, "values exceed")]
    public async Task A_small_secret_cannot_fill_the_memory(int mebibytes, string reason)
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await StoreAsync(cluster, Head + ", \"config\": {" + new string(' ', mebibytes << 20) + "}}", version: "1");

        var error = await Assert.ThrowsAsync<SlipwayException>(StandIn.On(cluster).FindReleaseAsync);

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static async Task StoreAsync(
        RehearsedCluster cluster,
        string record,
        string version,
        string type = "helm.sh/release.v1",
        string name = "cilium"
    )
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.UTF8.GetBytes(record));
        }

        var secret = $$"""
            {"apiVersion": "v1", "kind": "Secret", "type": "{{type}}",
             "metadata": {"name": "sh.helm.release.v1.{{name}}.v{{version}}",
                          "labels": {"owner": "helm", "name": "{{name}}"} },
             "data": {"release": "{{Convert.ToBase64String(Encoding.ASCII.GetBytes(Convert.ToBase64String(packed.ToArray())))}}"} }
            """;
        Assert.Equal(HttpStatusCode.Created, (await cluster.PostAsync("/api/v1/namespaces/kube-system/secrets", secret)).Code);
    }
}
