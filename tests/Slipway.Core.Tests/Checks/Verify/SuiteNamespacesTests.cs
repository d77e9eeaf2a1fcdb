using System.Text.Json.Nodes;
using Slipway.Core.Evidence;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Checks.Verify;

public sealed class SuiteNamespacesTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_terminating_namespace_delays_the_suite_and_is_not_kept()
    {
        using var cluster = new FakeCluster(controlPlanes: 1, workers: 0);
        var earlier = ValidatorManifest.Namespace("cilium-test-1");
        (await cluster.ApplyAsync(earlier, Cancel))["metadata"]!["deletionTimestamp"] = (JsonNode)"2027-01-01T00:00:00Z";
        var start = cluster.Time.GetUtcNow();

        var suiteStart = await new SuiteNamespaces(cluster, cluster.Time, Assert.Fail).RunAsync(
            () => Task.FromResult(cluster.Time.GetUtcNow()),
            Cancel
        );

        Assert.True(suiteStart > start);
        Assert.Null(await cluster.GetAsync(earlier.Id, Cancel));
    }
}
