using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Reporting;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Upgrades;

public sealed class KubeletVersionsTests
{
    private const string Wanted = "v1.34.1";

    [Theory]
    [InlineData(Wanted, Wanted, ConditionState.Met)]
    [InlineData("v1.33.0-fat", "v1.33.0", ConditionState.Met)]
    [InlineData(Wanted, "v1.33.0", ConditionState.Waiting)]
    [InlineData(null, Wanted, ConditionState.Met)]
    [InlineData(null, "v1.37.0", ConditionState.Failed)]
    public void A_kubelet_must_run_the_version_of_its_image_or_of_the_spec(string? tag, string runs, ConditionState state)
    {
        var desired = WithWorkerImage(tag);

        Assert.Equal(state, KubeletVersions.Evaluate(desired, Observe(desired, runs).Cluster).State);
    }

    [Fact]
    public void A_default_kubelet_that_is_newer_than_the_API_server_may_get_its_image_back() =>
        Assert.Empty(ChangeRefusals.Find(WithWorkerImage(Wanted), Observe(WithWorkerImage(null), "v1.37.0")));

    private static DesiredState WithWorkerImage(string? tag)
    {
        var desired = Sample.Desired(controlPlanes: 1, workers: 1);
        var kubelet = tag is null ? "" : $", kubelet: {{image: 'siderolabs/kubelet:{tag}'}}";
        var server = $"cluster: {{apiServer: {{image: 'k8s.io/kube-apiserver:{Wanted}'}}}}";
        return desired with
        {
            Spec = desired.Spec with { Kubernetes = ReleaseVersion.Parse(Wanted) },
            Configs = new Dictionary<string, Sensitive>
            {
                ["cp1"] = new($"version: v1alpha1\nmachine: {{type: controlplane}}\n{server}\n"),
                ["w1"] = new($"version: v1alpha1\nmachine: {{type: worker{kubelet}}}\n"),
            },
        };
    }

    private static ObservedState Observe(DesiredState desired, string workerRuns)
    {
        var seen = Sample.Converged(desired);
        var nodes = seen.Cluster.Nodes!.Select(node => node with { KubeletVersion = node.Name == "w1" ? workerRuns : Wanted });
        return seen with { Cluster = seen.Cluster with { Nodes = [.. nodes] } };
    }
}
