using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Tests.Running;

namespace Slipway.Tests.Validators;

public sealed class HolderLadderTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("error dialing backend: dial tcp 10.0.0.21:10250: connect: no route to host", "Missed")]
    [InlineData("dial tcp [fd00::21]:10250: i/o timeout", "Missed")]
    [InlineData("failed calling webhook: dial tcp 10.96.0.7:443: connect: connection refused", "None")]
    [InlineData("Error while dialing: dial unix /run/containerd/containerd.sock: connect: connection refused", "None")]
    [InlineData("error dialing backend: remote error: tls: internal error", "None")]
    [InlineData("container not found (\"validator\")", "Answered")]
    public void Only_a_failed_dial_to_its_own_port_speaks_against_a_kubelet(string message, string sign) =>
        Assert.Equal(sign, $"{KubeletSigns.Read(new(FailureReason.Kubernetes, message))}");

    [Theory]
    [InlineData("None", "PLEG is not healthy", "w1 is not ready: PLEG is not healthy")]
    [InlineData("None", "Kubelet stopped posting node status.", "Kubernetes does not hear from w1")]
    [InlineData("Answered", "Kubelet stopped posting node status.", null)]
    public void A_Node_that_is_not_ready_counts_with_its_own_reason_unless_its_kubelet_answers(string sign, string reason, string? loss) =>
        Assert.Equal(loss, KubeletSigns.FindLoss(Enum.Parse<KubeletSign>(sign), "w1", new("w1", false, reason, "", [])));

    [Theory]
    [InlineData("container not found", true, 3, null)]
    [InlineData("container not found", false, 3, "its pod has not ended")]
    [InlineData("connection reset", true, 0, "Kubernetes does not hear from w1")]
    public async Task A_pod_is_deleted_only_for_a_kubelet_that_answers_and_looked_for_once_more_after_a_late_answer(
        string refusal,
        bool isGoneThen,
        int expectedLooks,
        string? failure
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
                    _ => Task.FromResult<IReadOnlyList<KubernetesNode>>([new("w1", true, null, "v1.34.1", [])]),
                }
        );
        var log = new RunLog(new RecordingReporter(), time);
        var effects = new EffectRecorder(Stub.Create<IJournal>((_, _) => default(EffectId)), log, time);
        var ladder = new HolderLadder(new(null!, cluster, effects, log, time), cluster, effects, log, time);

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
