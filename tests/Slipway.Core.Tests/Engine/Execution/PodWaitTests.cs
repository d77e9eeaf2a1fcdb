using Slipway.Core.Cilium.Effects;
using Slipway.Core.ControlPlane;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Execution;

/// <summary>A run that waits for pods in vain ends with their own reasons.</summary>
public sealed class PodWaitTests : RunTestBase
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

    [Theory]
    [InlineData("container envoy: ContainerCreating", "w2")]
    [InlineData("container envoy: CrashLoopBackOff", "w1")]
    public async Task A_silent_node_is_not_blamed_for_a_pod_that_fails_elsewhere(string problem, string blamed)
    {
        await UpAsync();
        Fake.RegisteredAs["w2"] = null;
        Fake.Beside.Add(new Workload("DaemonSet", "cilium-envoy", 5, 3, true));
        Fake.PodsBeside.Add(new("kube-system", "cilium-envoy-b", "w1", "", false) { Problem = problem });
        var status = CiliumStatus.For(Fake.Context(new ReadOnlyJournal(Fake.Folder.Path)));

        Assert.Equal(blamed, (await status.CheckReadyAsync(TestContext.Current.CancellationToken)).Node);
    }

    [Fact]
    public async Task An_API_that_never_answers_is_explained_by_its_pod()
    {
        Fake.ApiProblem = "connection refused";
        Fake.Nodes["cp2"].Pods = () => [new ControlPlanePod("kube-apiserver", "1", default, null, false, "ImagePullBackOff: no such tag")];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("connection refused; cp2: kube-apiserver does not run: ImagePullBackOff: no such tag", error.Found);
    }

    [Theory]
    [InlineData("""{"msg":"Failed to create sandbox for pod","pod":{"name":"kube-apiserver-cp2"},"err":"no runtime for \"runc\""}""")]
    [InlineData("""E1226] "Failed to create sandbox for pod" err="no runtime for \"runc\"" pod="kube-system/kube-apiserver-cp2" """)]
    public async Task An_API_server_without_a_sandbox_is_explained_by_the_kubelets_log(string line)
    {
        Fake.ApiProblem = "connection refused";
        var node = Fake.Nodes["cp2"];
        node.Pods = () => [new ControlPlanePod("kube-apiserver", "1", default, null, false, null)];
        node.KubeletLog =
        [
            line,
            """{"msg":"Error syncing pod, skipping","err":"failed to CreatePodSandbox for kube-apiserver-cp2_kube-system"}""",
            """{"msg":"Failed to get status for pod","pod":{"name":"kube-apiserver-cp2"},"err":"connection refused"}""",
            """{"msg":"Failed to create sandbox for pod","pod":{"name":"coredns-a"},"err":"no network"}""",
        ];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var checkup = await new NodeExaminer(Fake).ExamineAsync(Fake.Desired, node.Spec, Cancel);

        const string Cause = "kube-apiserver does not run; kubelet: Failed to create sandbox for pod: no runtime for \"runc\"";
        Assert.Equal($"connection refused; cp2: {Cause}", error.Found);
        Assert.Equal(Cause, checkup.Checks.Single(check => check.Check == "node.ready").Got);
    }

    [Fact]
    public async Task A_kernel_log_that_does_not_end_holds_up_no_wait()
    {
        await UpAsync();
        var (node, end, reads) = (Fake.Nodes["cp1"], new TaskCompletionSource(), 0);
        node.Services = [new("etcd", "Preparing", null, "")];
        node.LogEnd = _ =>
        {
            reads++;
            return end.Task;
        };
        var run = Fake.Context(new ReadOnlyJournal(""));
        run.Facts.Nodes["cp1"] = await node.ObserveAsync(ObservationDepth.Full, Cancel);
        var looks = 0;
        var joined = new Condition("etcd has its members", "cp1", _ => Task.FromResult(Verdict.From(++looks > 60, "not yet")));

        await new ConditionPoller(Fake.Reporter, Fake.Time, Fake.Options, run.Services).WaitAsync(
            "etcd",
            [joined],
            TimeSpan.FromHours(1),
            Cancel
        );

        Assert.True(run.Services.ReportAsync("cp1", Cancel).IsCompletedSuccessfully, "a later look waits for the log");
        Assert.Equal(1, reads);
        end.SetResult();
    }
}
