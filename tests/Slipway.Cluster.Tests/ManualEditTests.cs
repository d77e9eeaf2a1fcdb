using Slipway.Core.Journal;
using Slipway.Core.Planning;

namespace Slipway.Cluster.Tests;

/// <summary>The real kubectl edits Cilium's objects and Slipway's policies.</summary>
[Collection(nameof(RealCluster))]
public sealed class ManualEditTests(RealCluster cluster)
{
    [Fact]
    public async Task A_run_restores_policies_and_deleted_objects_and_only_reports_edits_of_Cilium()
    {
        await cluster.ChangeSpecAsync("policies: {", "policies: {audit: false, ");
        await PlanAndRunAsync("policies.audit: true -> false");
        var policy = (await KubectlAsync("get", "ccnp", "-o", "name")).Split('\n')[0];
        await KubectlAsync("patch", "deploy/hubble-relay", "-p", "spec: {replicas: 0}");
        // Until its controller has seen the edit, the plan reports a rollout in progress as a problem.
        await KubectlAsync("rollout", "status", "deploy/hubble-relay", TestCluster.Timeout);

        await PlanAndRunAsync("spec.replicas = 1 -> 0", "are not undone");
        Assert.Equal("0", await KubectlAsync("get", "deploy/hubble-relay", "-o", "jsonpath={.spec.replicas}"));
        Assert.Contains("cluster.edited", (await cluster.SlipwayAsync("doctor", "-o", "json")).Out, StringComparison.Ordinal);
        Assert.Contains("edited outside helm", (await cluster.SlipwayAsync("verify", "-o", "json")).Out, StringComparison.Ordinal);

        await KubectlAsync("patch", policy, "--type=merge", "-p", "spec: {egressDeny: [{toEntities: [world]}]}");
        await KubectlAsync("patch", "cm/cilium-config", "-p", "data: {policy-audit-mode: 'true'}");
        await KubectlAsync("delete", "deploy/cilium-operator");

        await PlanAndRunAsync(
            "data.policy-audit-mode = false -> true",
            "removes spec.egressDeny",
            "+ Deployment/kube-system/cilium-operator",
            "helm overwrites kubectl's edits of ConfigMap"
        );
        Assert.Equal(0, (await cluster.SlipwayAsync("plan", "--detailed-exitcode")).ExitCode);
        Assert.DoesNotContain("egressDeny", await KubectlAsync("get", policy, "-o", "json"), StringComparison.Ordinal);
        // The deny rule went before helm could switch policies on again.
        var run = Directory.GetDirectories(cluster.Folder.At(".slipway/rehearsal/runs")).Max(StringComparer.Ordinal)!;
        Assert.Equal([PhaseIds.Policies, PhaseIds.Cilium], JournalReader.Effects(run).Select(effect => effect.Phase));

        await cluster.ChangeSpecAsync("audit: false, ", "audit: true, ");
        await PlanAndRunAsync("policies.audit: false -> true");

        Task<string> KubectlAsync(params string[] arguments) => cluster.KubectlAsync("-n kube-system", arguments);

        async Task PlanAndRunAsync(params string[] planned)
        {
            var plan = await cluster.SlipwayAsync("plan", "--detailed-exitcode");
            Assert.True(plan.ExitCode == 2, plan.Error);
            Assert.All(planned, text => Assert.True(plan.Out.Contains(text, StringComparison.Ordinal), plan.Out));
            await cluster.UpAsync();
        }
    }
}
