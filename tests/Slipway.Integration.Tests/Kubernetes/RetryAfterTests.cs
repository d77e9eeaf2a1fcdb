using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Slipway.Kubernetes;
using Slipway.Talos.Pki;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;

namespace Slipway.Integration.Tests.Kubernetes;

public sealed class RetryAfterTests
{
    [Theory]
    [InlineData("/api/v1/namespaces", "0", 2, 3, 200)]
    [InlineData("/api/v1/namespaces", "0", 100, 4, 429)]
    [InlineData("/api/v1/namespaces", "3600", 1, 1, 429)]
    [InlineData("/api/v1/namespaces", null, 1, 1, 429)]
    [InlineData("/api/v1/namespaces/a/pods/b/eviction", "0", 1, 1, 429)]
    public async Task A_throttled_request_is_repeated_a_few_times(string path, string? retryAfter, int throttled, int expected, int status)
    {
        var cancel = TestContext.Current.CancellationToken;
        var names = new[] { KubernetesApiClient.ServiceName };
        var pair = ServerCertificates.Issue(TestSecrets.Bundle.Kubernetes, [], names, TestSecrets.Now.AddHours(-1), organization: "server");
        using var certificate = X509Certificate2.CreateFromPem(pair.Certificate, pair.Key!.Reveal());
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, listen => listen.UseHttps(certificate))
        );
        await using var server = builder.Build();
        var requests = 0;
        server.Run(call =>
        {
            call.Response.StatusCode = Interlocked.Increment(ref requests) <= throttled ? 429 : 200;
            call.Response.Headers.RetryAfter = retryAfter;
            return Task.CompletedTask;
        });
        await server.StartAsync(cancel);
        var access = Sample.Desired().Kubernetes with { Server = server.Urls.Single() };
        using var client = new KubernetesApiClient(access, TimeProvider.System, requestTimeout: TimeSpan.FromMinutes(1));

        var answer = await client.WriteAsync(HttpMethod.Post, path, (KubernetesApiClient.Json, "body"), cancel);

        Assert.Equal((expected, status), (requests, (int)answer.Status));
    }
}
