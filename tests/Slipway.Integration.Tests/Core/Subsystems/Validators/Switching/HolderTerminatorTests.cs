using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Kubernetes;
using Slipway.Rehearsal;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Switching;

public sealed class HolderTerminatorTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(500, "failed calling webhook: dial tcp 10.244.0.7:10250: i/o timeout", "CallLost")]
    [InlineData(403, "admission webhook denied the request", "Final")]
    public void A_webhook_says_nothing_of_a_kubelet_and_only_its_denial_ends_a_switch(int status, string body, string fault)
    {
        var error = ApiErrors.From(new((HttpStatusCode)status, body), "exec");

        Assert.Equal((KubeletReachability.None, fault), (KubeletHealthRules.Read(error), $"{SwitchFailures.KindOf(error)}"));
    }

    [Theory]
    [InlineData("error dialing backend: dial tcp 10.0.0.21:10250: connect: no route to host", "Missed")]
    [InlineData("dial tcp [fd00::21]:10250: i/o timeout", "Missed")]
    [InlineData("failed calling webhook: dial tcp 10.96.0.7:443: connect: connection refused", "None")]
    [InlineData("Error while dialing: dial unix /run/containerd/containerd.sock: connect: connection refused", "None")]
    [InlineData("error dialing backend: remote error: tls: internal error", "HungUp")]
    [InlineData("container not found (\"validator\")", "Answered")]
    public void Only_a_failed_dial_to_its_own_port_speaks_against_a_kubelet(string message, string sign) =>
        Assert.Equal(sign, $"{KubeletHealthRules.Read(new(FailureReason.Kubernetes, message))}");

    [Theory]
    [InlineData("None", "PLEG is not healthy", "w1 is not ready: PLEG is not healthy")]
    [InlineData("None", "Kubelet stopped posting node status.", "Kubernetes has lost contact with w1")]
    [InlineData("Answered", "Kubelet stopped posting node status.", null)]
    public void A_Node_that_is_not_ready_counts_with_its_own_reason_unless_its_kubelet_answers(string sign, string reason, string? loss) =>
        Assert.Equal(loss, KubeletHealthRules.FindLoss(Enum.Parse<KubeletReachability>(sign), "w1", new("w1", false, reason, "", [])));

    [Theory]
    [InlineData("container not found", true, 3, null)]
    [InlineData("container not found", false, 3, "its pod has not ended")]
    [InlineData("container not found", true, 3, "its pod has not ended", null, "node.kubernetes.io/out-of-service")]
    [InlineData("container not found", true, 3, null, "Kubelet stopped posting node status.")]
    [InlineData("dial unix containerd.sock", true, 0, "w1 is not ready: container runtime is down", "container runtime is down")]
    [InlineData("connection reset", true, 0, "Kubernetes has lost contact with w1")]
    public async Task A_pod_is_deleted_only_for_a_kubelet_that_answers_and_looked_for_once_more_after_a_late_answer(
        string refusal,
        bool isGoneThen,
        int expectedLooks,
        string? failure,
        string? complaint = null,
        string taint = "other"
    )
    {
        using var time = VirtualClock.InMemory();
        var holder = new PairMember("w1", PairBench.Sets[0], new JsonObject { ["metadata"] = new JsonObject { ["uid"] = "1" } });
        var looks = 0;
        var cluster = Stub.Create<PairBench.IUrgentCluster>(
            (method, _) =>
                method.Name switch
                {
                    nameof(ICluster.GetAsync) => FindPodSlowlyAsync(),
                    nameof(IUrgentPods.StartAsync) => throw new SlipwayException(FailureReason.Kubernetes, refusal),
                    nameof(ICluster.ApplyAsync) or nameof(ICluster.PatchAsync) => Task.FromResult(new JsonObject()),
                    nameof(ICluster.ObjectsAsync) => Task.FromResult<IReadOnlyList<Manifest>>([]),
                    _ => Task.FromResult<IReadOnlyList<KubernetesNode>>([
                        new("w1", complaint is null, complaint, "v1.34.1", []) { Taints = [new(taint, "", "NoExecute")] },
                    ]),
                }
        );
        var log = new RunLog(new RecordingReporter(), time);
        var effects = new EffectRecorder(Stub.Create<IJournal>((_, _) => default(EffectId)), log, time);
        var ladder = new HolderTerminator(new(null!, cluster, effects, log, time), cluster, effects, log, time);

        var error = await Record.ExceptionAsync(() => ladder.EndAsync(new("main", "solana", null, [holder]), holder, 0, new(), Cancel));

        // The first look comes before the deletion.
        Assert.Equal((expectedLooks, failure), (looks, ((SlipwayException?)error)?.Found));

        async Task<JsonObject?> FindPodSlowlyAsync()
        {
            await Task.Delay(TimeSpan.FromMinutes(13), time, Cancel);
            return ++looks == 3 && isGoneThen ? null : holder.PodObject!.AsObject();
        }
    }
}
