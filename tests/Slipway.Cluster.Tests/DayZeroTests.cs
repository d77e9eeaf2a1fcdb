namespace Slipway.Cluster.Tests;

[Collection(nameof(RealCluster))]
public sealed class DayZeroTests(RealCluster cluster)
{
    [Fact]
    public async Task Day_zero_ends_with_ready_kubelets_and_a_release_and_leaves_nothing_to_do()
    {
        var nodes = await cluster.KubectlAsync(
            "get nodes -o",
            "jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.containerRuntimeVersion} "
                + "{.status.conditions[-1].reason}{'\\n'}{end}"
        );

        Assert.Matches(@"^cp1 containerd://\S+ KubeletReady\nw1 containerd://\S+ KubeletReady\nw2 containerd://\S+ KubeletReady$", nodes);
        Assert.Equal("3", await cluster.KubectlAsync("get -n kube-system daemonset/cilium -o jsonpath={.status.numberReady}"));
        Assert.NotEqual("", await cluster.KubectlAsync("get -n kube-system secrets -l owner=helm,status=deployed -o name"));
        Assert.Contains("Simulated cluster", cluster.DayZero.Out, StringComparison.Ordinal);
        Assert.True(cluster.NextPlan.ExitCode == 0, cluster.NextPlan.Out + cluster.NextPlan.Error);
        await cluster.MustAsync("status");
    }
}
