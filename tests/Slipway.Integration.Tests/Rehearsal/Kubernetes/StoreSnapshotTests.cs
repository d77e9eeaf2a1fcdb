using System.Net;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Rehearsal.Kubernetes;

public sealed class StoreSnapshotTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    [Fact]
    public async Task A_former_state_brings_back_what_was_deleted_and_changed_and_takes_away_what_came_later()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await cluster.PostAsync(ConfigMaps, """{"metadata":{"name":"deleted"},"data":{"a":"1"}}""");
        await cluster.PostAsync(ConfigMaps, """{"metadata":{"name":"changed"},"data":{"a":"1"}}""");
        var then = cluster.Store.Export();
        await cluster.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/deleted", null);
        await cluster.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/changed", null);
        await cluster.PostAsync(ConfigMaps, """{"metadata":{"name":"changed"},"data":{"a":"2"}}""");
        await cluster.PostAsync(ConfigMaps, """{"metadata":{"name":"later"}}""");
        cluster.Store.Import(then);

        Assert.Equal("1", (await cluster.GetAsync($"{ConfigMaps}/deleted")).Body.Text("data", "a"));
        Assert.Equal("1", (await cluster.GetAsync($"{ConfigMaps}/changed")).Body.Text("data", "a"));
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.GetAsync($"{ConfigMaps}/later")).Code);
    }
}
