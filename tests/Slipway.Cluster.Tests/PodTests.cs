using System.Text;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Cluster.Tests;

/// <summary>Commands, logs, ports and failures of real containers, through the API server and the kubelet.</summary>
[Collection(nameof(RealCluster))]
public sealed class PodTests(RealCluster cluster)
{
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
        await using var ns = await cluster.ScratchAsync(
            Pod("crashing", "echo no route; exit 7", ", terminationMessagePolicy: FallbackToLogsOnError")
        );
        await cluster.WaitAsync(ns.Name, "pod/crashing", "jsonpath={.status.containerStatuses[0].state.waiting.reason}=CrashLoopBackOff");

        var pod = Assert.Single(await cluster.Api.FindPodsAsync(ns.Name, "", Cancel));

        Assert.Matches("^container main: .*exit code 7.*: no route$", pod.Problem);
        // The kubelet's answer, which only an upgraded request gets.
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
