using Slipway.EndToEnd.Tests.Upgrades;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>The real kubectl edits Cilium's objects and Slipway's policies.</summary>
public sealed class ManualEditTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Plan_shows_manual_edits_and_one_run_undoes_them_with_or_without_an_upgrade()
    {
        await using var cluster = await UpgradeLab.StartAsync(workers: 1, Cancel);
        var policy = (await KubectlAsync("get", "ccnp", "-o", "name")).Split('\n')[0];
        var agents = await KubectlAsync("get", "pods", "-l", "k8s-app=cilium", "-o", "name");
        await KubectlAsync("patch", policy, "--type=merge", "-p", "spec: {egressDeny: [{toEntities: [world]}]}");
        await KubectlAsync("patch", "cm/cilium-config", "-p", "data: {enable-policy: never}");
        await KubectlAsync("patch", "deploy/hubble-relay", "-p", "spec: {replicas: 0}");
        await KubectlAsync("delete", "deploy/cilium-operator");

        await RepairAsync(
            "spec.egressDeny",
            "data.enable-policy = \"never\"",
            "spec.replicas = 0 -> 1",
            "+ Deployment/kube-system/cilium-operator"
        );

        Assert.DoesNotContain("egressDeny", await KubectlAsync("get", policy, "-o", "json"), StringComparison.Ordinal);
        Assert.NotEqual(agents, await KubectlAsync("get", "pods", "-l", "k8s-app=cilium", "-o", "name"));

        // helm alone would keep the added key. It must also adopt the operator that Slipway created.
        const string Chart = "  chart: {standIn: true}";
        await KubectlAsync("patch", "cm/cilium-config", "--field-manager=cilium", "-p", "data: {enable-policy: never, ipam: eni}");
        await KubectlAsync("delete", "ds/cilium");
        await cluster.Lab.ChangeSpecAsync(
            spec => spec.Replace(Chart, Chart + "\n  values: {debug: {enabled: true}}", StringComparison.Ordinal),
            Cancel
        );

        await RepairAsync("upgrade the release", "data.ipam", "+ DaemonSet/kube-system/cilium");

        Task<string> KubectlAsync(params string[] arguments) => cluster.KubectlAsync(["-n", "kube-system", .. arguments]);

        async Task RepairAsync(params string[] planned)
        {
            var plan = await cluster.Lab.PlanAsync();
            Assert.True(plan.ExitCode == 2, plan.Error);
            Assert.All(planned, text => Assert.Contains(text, plan.Out, StringComparison.Ordinal));
            var up = await cluster.Lab.UpAsync();
            Assert.True(up.ExitCode == 0, up.Error);
            Assert.Equal(0, (await cluster.Lab.PlanAsync()).ExitCode);
            Assert.DoesNotContain("never", await KubectlAsync("get", "cm/cilium-config", "-o", "json"), StringComparison.Ordinal);
        }
    }
}
