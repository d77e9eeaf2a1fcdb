using System.Text;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Cluster.Tests;

/// <summary>Commands, logs, ports and failures of real containers, through the API server and the kubelet.</summary>
[Collection(nameof(RealCluster))]
public sealed class PodTests(RealCluster cluster)
{
    /// <summary>Without a probe, a container that crashes is ready for a moment at each start.</summary>
    private const string NeverReady = ", readinessProbe: {tcpSocket: {port: 1}}";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Commands_logs_and_ports_of_a_running_pod_are_reached_and_a_refusal_gives_its_reason()
    {
        const string Main = "echo first; echo second; echo -n page >/tmp/index.html; httpd -p 8080 -h /tmp; exec idle";
        await using var ns = await cluster.ScratchAsync(Pod("web", Main, ", readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}"));
        await cluster.WaitAsync(ns.Name, "pod/web", "condition=Ready");
        var api = cluster.Api;
        var pod = Assert.Single(await api.FindPodsAsync(ns.Name, "", Cancel));
        var text = string.Concat(Enumerable.Range(0, 50_000).Select(number => $"{number} "));

        Assert.Equal(("w1", true, TestCluster.Image, null), (pod.Node, pod.Ready, pod.Images["main"], pod.Problem));
        Assert.Equal(new CommandResult(0, "a b&c\n", ""), await RunAsync("main", "", "echo", "a", "b&c"));
        Assert.Equal(new CommandResult(3, "", "failed\n"), await RunAsync("main", "", "sh", "-c", "echo failed >&2; exit 3"));
        Assert.Equal(text, (await RunAsync("main", text, "head", "-c", $"{text.Length}")).Output);
        Assert.Equal("second\n", await api.LogAsync(pod, "main", 1, Cancel));
        Assert.Equal("page", await api.GetFromPodAsync(pod, 8080, "/index.html", Cancel));
        await RefusedAsync("executable file not found", RunAsync("main", "", "curl"));
        await RefusedAsync("container other is not valid for pod web", RunAsync("other", "", "true"));
        await RefusedAsync("connection refused", api.GetFromPodAsync(pod, 1, "/", Cancel));

        Task<CommandResult> RunAsync(string container, string input, params string[] command) =>
            api.ExecAsync(pod, container, command, Encoding.ASCII.GetBytes(input), TimeSpan.FromMinutes(1), Cancel);
    }

    [Fact]
    public async Task A_pod_that_does_not_start_gives_its_own_reason()
    {
        // Not by the log: the kubelet may read that before it is written, or after the container was removed.
        await using var ns = await cluster.ScratchAsync(Pod("crashing", "echo no route >/dev/termination-log; exit 7", NeverReady));
        await cluster.WaitAsync(ns.Name, "pod/crashing", "jsonpath={.status.containerStatuses[0].lastState.terminated.exitCode}=7");

        var pod = Assert.Single(await cluster.Api.FindPodsAsync(ns.Name, "", Cancel));

        Assert.Matches("^container main: .*exit code 7.*: no route$", pod.Problem);
    }

    [Fact]
    public async Task A_command_for_a_container_that_never_started_gets_the_kubelets_answer()
    {
        var manifest = Pod("waiting", "true", ", imagePullPolicy: Never").Replace(TestCluster.Image, "absent", StringComparison.Ordinal);
        await using var ns = await cluster.ScratchAsync(manifest);
        await cluster.WaitAsync(ns.Name, "pod/waiting", "jsonpath={.status.containerStatuses[0].state.waiting.reason}=ErrImageNeverPull");

        var pod = Assert.Single(await cluster.Api.FindPodsAsync(ns.Name, "", Cancel));

        // Only an upgraded request gets this answer.
        await RefusedAsync("container not found", cluster.Api.ExecAsync(pod, "main", ["true"], default, TimeSpan.FromMinutes(1), Cancel));
    }

    private static async Task RefusedAsync(string reason, Task call) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<SlipwayException>(() => call)).Message, StringComparison.Ordinal);

    private static string Pod(string name, string script, string more) =>
        $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{name}} }
            spec:
              nodeName: w1
              containers: [{name: main, image: '{{TestCluster.Image}}', command: [sh, -c, '{{script}}']{{more}} }]
            """;
}
