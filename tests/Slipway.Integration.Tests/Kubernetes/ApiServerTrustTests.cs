using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Slipway.Kubernetes;
using Slipway.Talos.Pki;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;

namespace Slipway.Integration.Tests.Kubernetes;

public sealed class ApiServerTrustTests
{
    [Theory]
    [InlineData(true, KubernetesApiClient.ServiceName, 1)]
    [InlineData(true, "worker1", 0)]
    [InlineData(false, KubernetesApiClient.ServiceName, 0)]
    public async Task A_certificate_without_the_address_needs_both_the_CA_and_the_service_name(bool isClusterCa, string name, int expected)
    {
        var cancel = TestContext.Current.CancellationToken;
        var ca = isClusterCa ? TestSecrets.Bundle.Kubernetes : TestSecrets.Bundle.Etcd;
        var pair = ServerCertificates.Issue(ca, [], [name], TestSecrets.Now.AddHours(-1), organization: "server");
        using var certificate = X509Certificate2.CreateFromPem(pair.Certificate, pair.Key!.Reveal());
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate)));
        await using var server = builder.Build();
        var requests = 0;
        server.Run(_ =>
        {
            Interlocked.Increment(ref requests);
            return Task.CompletedTask;
        });
        await server.StartAsync(cancel);
        using var clusters = PatientConnector.Create();
        var cluster = clusters.Connect(Sample.Desired().Kubernetes with { Server = server.Urls.Single() });

        await Record.ExceptionAsync(() => cluster.NotReadyReasonAsync(cancel));

        Assert.Equal(expected, requests);
    }
}
