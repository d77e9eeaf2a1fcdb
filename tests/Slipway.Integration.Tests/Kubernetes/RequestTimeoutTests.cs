using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Failures;
using Slipway.Integration.Tests.Rehearsal.Nodes;
using Slipway.Kubernetes;
using Slipway.Talos.Pki;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Kubernetes;

public sealed class RequestTimeoutTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_read_of_Kubernetes_and_a_command_in_a_pod_get_the_time_that_was_asked_for(bool exec)
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var (time, ca) = (new FakeTimeProvider(), ConfigText.Secrets.Kubernetes);
        var access = Sample.Desired().Kubernetes with
        {
            Server = $"https://{silent.LocalEndpoint}",
            Ca = ca.Certificate,
            Client = ClientIdentity.MintKubernetesAdmin(ca, TimeSpan.FromHours(1), TimeProvider.System.GetUtcNow()).Pair,
        };
        using var connector = new KubernetesConnector(time) { RequestTimeout = TimeSpan.FromMinutes(2) };
        var (cluster, cancel) = (connector.Connect(access), TestContext.Current.CancellationToken);

        Task read = exec
            ? cluster.ExecAsync(new("default", "web", "w1", "", true), "web", ["true"], default, TimeSpan.FromSeconds(20), cancel)
            : cluster.NodesAsync(cancel);
        time.Advance(TimeSpan.FromMinutes(2));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => read);
        Assert.EndsWith("within 120 s", error.Message, StringComparison.Ordinal);
        Assert.Contains("--request-timeout", error.Hint, StringComparison.Ordinal);
    }
}
