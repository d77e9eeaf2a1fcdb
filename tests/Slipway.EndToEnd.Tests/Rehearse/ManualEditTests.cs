using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.EndToEnd.Tests.Upgrades;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>The real kubectl edits Cilium's objects and Slipway's policies.</summary>
public sealed class ManualEditTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_run_restores_policies_and_deleted_objects_and_only_reports_edits_of_Cilium()
    {
        await using var cluster = await UpgradeLab.StartAsync(workers: 1, Cancel);
        await cluster.Lab.ChangeSpecAsync(spec => spec + "policies: {audit: false}\n", Cancel);
        await PlanAndRunAsync("policies.audit: true -> false");
        var policy = (await KubectlAsync("get", "ccnp", "-o", "name")).Split('\n')[0];
        await KubectlAsync("patch", "deploy/hubble-relay", "-p", "spec: {replicas: 0}");
        // Until its controller has seen the edit, the plan reports a rollout in progress as a problem.
        await KubectlAsync("rollout", "status", "deploy/hubble-relay", "--timeout=60s");

        await PlanAndRunAsync("spec.replicas = 1 -> 0", "are not undone");
        Assert.Equal("0", await KubectlAsync("get", "deploy/hubble-relay", "-o", "jsonpath={.spec.replicas}"));
        Assert.Contains("cluster.edited", (await cluster.Lab.DoctorAsync("-o", "json")).Out, StringComparison.Ordinal);
        Assert.Contains("edited outside helm", (await cluster.Lab.SlipwayAsync("verify", "-o", "json")).Out, StringComparison.Ordinal);

        await KubectlAsync("patch", policy, "--type=merge", "-p", "spec: {egressDeny: [{toEntities: [world]}]}");
        await KubectlAsync("patch", "cm/cilium-config", "-p", "data: {policy-audit-mode: 'true'}");
        await KubectlAsync("delete", "ds/cilium");

        await PlanAndRunAsync(
            "data.policy-audit-mode = false -> true",
            "removes spec.egressDeny",
            "+ DaemonSet/kube-system/cilium",
            "helm overwrites kubectl's edits of ConfigMap"
        );
        Assert.Equal(0, (await cluster.Lab.PlanAsync()).ExitCode);
        Assert.DoesNotContain("egressDeny", await KubectlAsync("get", policy, "-o", "json"), StringComparison.Ordinal);
        // The deny rule went before helm could switch policies on again.
        var run = Directory.GetDirectories(Path.Combine(cluster.Lab.Folder, ".slipway/rehearsal/runs")).Max(StringComparer.Ordinal)!;
        Assert.Equal([PhaseIds.Policies, PhaseIds.Cilium], JournalReader.Effects(run).Select(effect => effect.Phase));

        Task<string> KubectlAsync(params string[] arguments) => cluster.KubectlAsync(["-n", "kube-system", .. arguments]);

        async Task PlanAndRunAsync(params string[] planned)
        {
            var plan = await cluster.Lab.PlanAsync();
            Assert.True(plan.ExitCode == 2, plan.Error);
            Assert.All(planned, text => Assert.True(plan.Out.Contains(text, StringComparison.Ordinal), plan.Out));
            var up = await cluster.Lab.UpAsync();
            Assert.True(up.ExitCode == 0, up.Error);
        }
    }
}
