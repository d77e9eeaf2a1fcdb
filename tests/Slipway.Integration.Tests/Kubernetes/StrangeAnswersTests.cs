using System.Net;
using Microsoft.AspNetCore.Http;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Testing.Credentials;

namespace Slipway.Integration.Tests.Kubernetes;

/// <summary>A server that is trusted, but answers as no Kubernetes API does.</summary>
public sealed class StrangeAnswersTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"items":[{"metadata":{"name":1}}]}""")]
    [InlineData("""{"items":[{"metadata":"w1"}]}""")]
    [InlineData("""{"items":[{"status":{"conditions":[{"type":["Ready"]}]}}]}""")]
    [InlineData("""{"items":[{"metadata":{"name":"\ud800"}}]}""")]
    [InlineData("""{"items":[],"metadata":{"continue":{}}}""")]
    [InlineData("""["items"]""")]
    public async Task Values_of_wrong_types_are_the_servers_fault(string answer)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => AskAsync(_ => answer, cluster => cluster.NodesAsync(Token)));

        Assert.Equal(FailureReason.Kubernetes, error.Reason);
        Assert.StartsWith(
            "listing /api/v1/nodes: the Kubernetes API returned an invalid response: ",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_list_that_never_ends_is_left()
    {
        var pages = 0;

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            AskAsync(_ => $$$"""{"items":[],"metadata":{"continue":"{{{++pages}}}"}}""", cluster => cluster.NodesAsync(Token))
        );

        Assert.Contains("the list has no end", error.Message, StringComparison.Ordinal);
        Assert.InRange(pages, 100, 1000);
    }

    [Theory]
    [InlineData("""{"type":"ERROR","object":{"kind":"Status","code":410,"message":"too old resource version"}}""", "too old resource")]
    [InlineData("""{"type":"ADDED"}""", "watching ConfigMap failed")]
    [InlineData("<html>", "not a JSON object")]
    [InlineData(null, "more than 16 MiB")]
    public async Task A_watch_fails_on_a_line_that_is_no_event(string? line, string message)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            AskAsync(
                request =>
                    request.Path == "/api/v1" ? """{"resources":[{"name":"configmaps","kind":"ConfigMap"}]}"""
                    : request.Query.ContainsKey("watch") ? $"{line ?? new string('x', 17 << 20)}\n"
                    : """{"items":[],"metadata":{"resourceVersion":"1"}}""",
                cluster => cluster.WatchChangesAsync(new("v1", "ConfigMap"), Token).ToListAsync(Token).AsTask()
            )
        );

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_kind_that_is_no_longer_served_has_no_objects()
    {
        var found = await AskAsync(
            request =>
            {
                var isDiscovery = request.Path == "/apis/example.org/v1";
                request.HttpContext.Response.StatusCode = isDiscovery ? 200 : 404;
                return isDiscovery ? """{"resources":[{"name":"things","kind":"Thing"}]}""" : "404 page not found";
            },
            cluster => cluster.ObjectsAsync("example.org/v1", "Thing", Token)
        );

        Assert.Empty(found);
    }

    private static async Task<T> AskAsync<T>(Func<HttpRequest, string> answer, Func<ICluster, Task<T>> ask)
    {
        using var pki = new KubernetesTestPki();
        await using var server = await ApiListener.StartAsync(
            new IPEndPoint(IPAddress.Loopback, 0),
            pki.Server,
            pki.Ca,
            call => call.Response.WriteAsync(answer(call.Request), Token),
            Token
        );
        using var cluster = PatientConnector.Create().Connect(pki.Access(server.EndPoint));
        return await ask(cluster);
    }
}
