using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Integration.Tests.Rehearsal.Kubernetes;
using Slipway.Kubernetes;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Kubernetes;

[Trait("Needs", "helm")]
[Trait("Needs", "kubectl")]
public sealed class PodsTests
{
    private const string Pod = """
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: default, labels: {app: web}}
        spec:
          hostNetwork: true
          nodeName: worker-1
          containers: [{name: web, image: example/web:1}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_cannot_run_is_an_error_that_names_the_reason()
    {
        await using var rehearsed = await StartAsync();
        using var cluster = Connect(rehearsed);
        var pod = Assert.Single(await cluster.FindPodsAsync("default", "app=web", Token));

        var missing = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(cluster, pod, "curl"));
        Assert.Contains("executable file not found", missing.Message, StringComparison.Ordinal);
        var gone = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(cluster, pod with { Name = "gone" }, "echo"));
        Assert.Equal(FailureReason.NotFound, gone.Reason);
        var closed = await Assert.ThrowsAsync<SlipwayException>(() => cluster.GetFromPodAsync(pod, 1, "/metrics", Token));
        Assert.Contains("connection refused", closed.Message, StringComparison.Ordinal);
        using var impatient = new KubernetesConnector(TimeProvider.System).Connect(rehearsed.Access);
        var stuck = await Assert.ThrowsAsync<SlipwayException>(() =>
            impatient.ExecAsync(pod, "web", ["cat"], "never ends"u8.ToArray(), TimeSpan.FromSeconds(1), Token)
        );
        Assert.Equal(FailureReason.TimedOut, stuck.Reason);
    }

    [Theory]
    [InlineData("""{"kind":"Status","message":{},"details":7}""")]
    [InlineData("""{"kind":5}""")]
    [InlineData("""{"kind":"Status","message":"\ud800","details":{"causes":[{"reason":[],"message":1}]}}""")]
    [InlineData("""{"kind":"Status","kind":"Status"}""")]
    public void Whatever_a_kubelet_answers_is_an_error_that_can_be_shown(string body) =>
        Assert.NotEqual("", ApiErrors.From(new ApiAnswer(System.Net.HttpStatusCode.InternalServerError, body), "x").Message);

    /// <summary>So that what we tried our own client on is no world of its own.</summary>
    [Fact]
    public async Task Kubectl_runs_commands_and_reads_logs_in_the_rehearsed_pods()
    {
        await using var rehearsed = await StartAsync();
        var kubectl = Tool.Kubectl(rehearsed);

        Assert.StartsWith("a b", await kubectl.MustAsync("exec", "web", "--", "echo", "a", "b"), StringComparison.Ordinal);
        Assert.Contains("second of web", await kubectl.MustAsync("logs", "web"));
        Assert.Contains("9962/metrics", await kubectl.MustAsync("get", "--raw", "/api/v1/namespaces/default/pods/web:9962/proxy/metrics"));
    }

    private static async Task<RehearsedCluster> StartAsync()
    {
        var rehearsed = await RehearsedCluster.StartAsync(containers: new EchoContainers());
        var file = Path.Combine(rehearsed.Folder.FullName, "pod.yaml");
        await File.WriteAllTextAsync(file, Pod, Token);
        var kubectl = Tool.Kubectl(rehearsed);
        await kubectl.MustAsync("apply", "-f", file);
        await kubectl.MustAsync("wait", "--for=condition=Ready", "pod/web", "--timeout=60s");
        return rehearsed;
    }

    private static ICluster Connect(RehearsedCluster rehearsed) => PatientConnector.Create().Connect(rehearsed.Access);

    private static Task<CommandResult> RunAsync(ICluster cluster, ClusterPod pod, params string[] command) =>
        cluster.ExecAsync(pod, "web", command, default, TimeSpan.FromSeconds(30), Token);
}
