using System.Net;
using System.Net.Sockets;
using Slipway.Core.Access;
using Slipway.Core.Failures;
using Slipway.Core.Policies;
using Slipway.Kubernetes;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Kubernetes;

/// <summary>A silent endpoint, and control planes that answer at their own addresses.</summary>
public sealed class FallbackTests : IDisposable
{
    /// <summary>Bound but not listening: its port refuses connections, and no other test can take it.</summary>
    private readonly Socket _silent = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public FallbackTests() => _silent.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Silent => $"https://{_silent.LocalEndPoint}";

    [Fact]
    [Trait("Needs", "helm")]
    public async Task Calls_and_helm_go_to_a_control_plane()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await using var stand = StandIn.On(cluster);
        var access = cluster.Access with { Server = Silent, Fallbacks = [new Uri(cluster.Access.Server)] };
        using var connector = PatientConnector.Create();
        var kubernetes = connector.Connect(access);

        await stand.Helm.UpgradeAsync(stand.Target with { Access = access }, stand.Upgrade, Cancel);

        Assert.Equal("deployed", (await kubernetes.FindReleaseAsync("kube-system", "cilium", Cancel))!.Status);
        Assert.Contains(Silent, kubernetes.EndpointFailure!.Message, StringComparison.Ordinal);
        Assert.NotNull(await kubernetes.ProbeEndpointAsync(Cancel));
    }

    [Fact]
    public async Task When_nobody_answers_the_error_names_the_endpoint_and_the_next_call_tries_it_again()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        using var connector = PatientConnector.Create();
        var kubernetes = connector.Connect(cluster.Access with { Fallbacks = [new Uri(Silent)] });

        cluster.Api.Available = false;
        Assert.Contains(cluster.Access.Server, await kubernetes.NotReadyReasonAsync(Cancel), StringComparison.Ordinal);
        cluster.Api.Available = true;

        Assert.True(await kubernetes.ExistsAsync(new ManifestId("v1", "Namespace", "", "default"), Cancel));
        Assert.Null(kubernetes.EndpointFailure);
    }

    [Theory]
    [InlineData(HttpRequestError.ConnectionError, "endpoint cp1")]
    [InlineData(HttpRequestError.ResponseEnded, "endpoint")]
    public async Task A_write_is_repeated_only_if_it_was_never_sent(HttpRequestError failure, string asked)
    {
        var access = new KubernetesAccess("lab", "https://endpoint:6443", "", new("", null)).WithFallbacks(["cp1"]);
        var servers = new ApiServers(access, (_, _) => Task.FromResult(new ApiAnswer(HttpStatusCode.OK, "ok")));
        var hosts = new List<string>();

        await Record.ExceptionAsync(() => servers.CallAsync(Write, isRepeatable: false, Cancel));

        Assert.Equal((asked, "cp1"), (string.Join(' ', hosts), servers.Current.Host));

        Task<bool> Write(Uri server)
        {
            hosts.Add(server.Host);
            return server.Host == "cp1"
                ? Task.FromResult(true)
                : throw new SlipwayException(FailureReason.Unreachable, "silent", new HttpRequestException(failure));
        }
    }

    public void Dispose() => _silent.Dispose();
}
