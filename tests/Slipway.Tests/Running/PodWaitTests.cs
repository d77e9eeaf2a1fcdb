using Slipway.Core.ControlPlane;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Tests.Running;

/// <summary>A run that waits for pods in vain ends with their own reasons.</summary>
public sealed class PodWaitTests : RunTests
{
    [Fact]
    public async Task Ciliums_pods_give_each_reason_once_and_failures_first()
    {
        const string crash = "init container config: CrashLoopBackOff, last exit code 1";
        Fake.Beside.Add(new Workload("DaemonSet", "cilium-envoy", 5, 2, true));
        Fake.PodsBeside.AddRange(
            Pod("cilium-envoy-a", "cp1", "container envoy: ContainerCreating"),
            Pod("cilium-envoy-b", "w1", crash),
            Pod("cilium-envoy-c", "w2", crash),
            Pod("coredns-a", "w1", "container coredns: ImagePullBackOff")
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(
            $"cilium-envoy 2/5; pod cilium-envoy-b on w1 and 1 more: {crash}; "
                + "pod cilium-envoy-a on cp1: container envoy: ContainerCreating",
            error.Found
        );

        static ClusterPod Pod(string name, string node, string problem) => new("kube-system", name, node, "", false) { Problem = problem };
    }

    [Fact]
    public async Task An_API_that_never_answers_is_explained_by_its_pod()
    {
        Fake.ApiProblem = "connection refused";
        Fake.Nodes["cp2"].Pods = () => [new ControlPlanePod("kube-apiserver", "1", default, null, false, "ImagePullBackOff: no such tag")];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("connection refused; cp2: kube-apiserver does not run: ImagePullBackOff: no such tag", error.Found);
    }
}
