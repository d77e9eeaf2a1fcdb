using Slipway.Rehearsal;

namespace Slipway.Cluster.Tests;

[Collection(nameof(RealCluster))]
public sealed class DrainTests(RealCluster cluster)
{
    /// <summary>A pod on w2 that its budget keeps there. It ignores SIGTERM, and so uses up its grace period.</summary>
    internal const string GuardedWeb = $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: web} }
          template:
            metadata: {labels: {app: web} }
            spec:
              nodeSelector: {kubernetes.io/hostname: w2}
              terminationGracePeriodSeconds: 8
              volumes: [{name: scratch, emptyDir: {} }]
              containers: [{name: web, image: '{{TestCluster.Image}}', command: [sleep, infinity]}]
        ---
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: {name: web}
        spec: {minAvailable: 1, selector: {matchLabels: {app: web} } }
        """;

    internal const string Denial =
        "Cannot evict pod as it would violate the pod's disruption budget. "
        + "(The disruption budget web needs 1 healthy pods and has 1 currently)";

    private int Boots => cluster.Host.Ledger.Count(entry => entry is { Kind: LedgerKind.Booted, Node: "w2" });

    [Fact]
    public async Task A_budget_holds_a_reboot_up_and_without_it_the_drain_waits_for_the_grace_period()
    {
        await using var ns = await cluster.ScratchAsync(GuardedWeb);
        await cluster.WaitAsync(ns.Name, "pdb/web", "jsonpath={.status.currentHealthy}=1");
        string[] reboot = ["reboot", "w2", "--yes", "--drain-timeout", "3s", "--delete-emptydir-data"];
        var boots = Boots;

        var held = await cluster.SlipwayAsync(reboot);

        Assert.True(held.ExitCode == 6, held.Error);
        Assert.Contains(Denial, held.Error, StringComparison.Ordinal);
        Assert.Matches(@"kubectl --kubeconfig \S+ uncordon w2", held.Error);
        Assert.Equal((boots, "true"), (Boots, await CordonAsync()));

        await cluster.KubectlAsync($"delete -n {ns} pdb/web");
        await cluster.MustAsync(reboot);

        Assert.Equal((boots + 1, ""), (Boots, await CordonAsync()));
        await cluster.KubectlAsync($"rollout status -n {ns} deployment/web {TestCluster.Timeout}");
        await cluster.KubectlAsync($"wait -A pods --all --for=condition=Ready {TestCluster.Timeout}");
    }

    [Fact]
    public async Task A_pod_that_nothing_recreates_is_refused_before_the_node_is_touched()
    {
        await using var ns = await cluster.ScratchAsync(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: bare}
            spec: {nodeName: w2, containers: [{name: a, image: '{{TestCluster.Image}}'}]}
            """
        );
        var boots = Boots;

        var refused = await cluster.SlipwayAsync("reboot", "w2", "--yes");

        Assert.True(refused.ExitCode == 7, refused.Error);
        Assert.Contains($"pod {ns}/bare: no controller recreates it", refused.Error, StringComparison.Ordinal);
        Assert.Equal((boots, ""), (Boots, await CordonAsync()));
    }

    [Fact]
    public async Task A_run_is_refused_while_another_one_renews_the_lease()
    {
        var (api, cancel, boots) = (cluster.Api, TestContext.Current.CancellationToken, Boots);
        await HoldAsync("a colleague");

        var running = cluster.SlipwayAsync("reboot", "w2", "--yes");
        while (await Task.WhenAny(running, Task.Delay(TimeSpan.FromSeconds(1), cancel)) != running)
        {
            await HoldAsync("a colleague");
        }

        await HoldAsync(null);
        var refused = await running;
        Assert.True(refused.ExitCode == 7, refused.Error);
        Assert.Contains("a colleague", refused.Error, StringComparison.Ordinal);
        Assert.Equal(boots, Boots);

        async Task HoldAsync(string? holder) =>
            Assert.True(await api.TryHoldAsync(await api.LeaseAsync(cancel), holder, TimeSpan.FromMinutes(1), cancel));
    }

    private Task<string> CordonAsync() => cluster.KubectlAsync("get node/w2 -o jsonpath={.spec.unschedulable}");
}
