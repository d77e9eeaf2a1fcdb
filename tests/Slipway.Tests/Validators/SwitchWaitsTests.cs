using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Tests.Running;
using Slipway.Tests.Spec;

namespace Slipway.Tests.Validators;

public sealed class SwitchWaitsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "its pod has not ended")]
    public async Task After_an_answer_that_outlasts_the_wait_a_holders_pod_is_looked_for_once_more(bool isGoneThen, string? failure)
    {
        using var time = VirtualClock.InMemory();
        var holder = new PairMember(
            "w1",
            new Manifest(new("apps/v1", "StatefulSet", "solana", "main-w1"), []),
            new JsonObject { ["metadata"] = new JsonObject { ["uid"] = "1" } }
        );
        var looks = 0;
        var cluster = Stub.Create<ICluster>(
            (method, _) =>
                method.Name == nameof(ICluster.GetAsync)
                    ? FindPodSlowlyAsync()
                    : Task.FromResult<IReadOnlyList<KubernetesNode>>([new("w1", true, null, "v1.34.1", [])])
        );
        var waits = Waits(cluster, time);

        var error = await Record.ExceptionAsync(() => waits.AwaitEndAsync(new("main", "solana", null, [holder]), holder, Cancel));

        Assert.Equal((2, failure), (looks, ((SlipwayException?)error)?.Found));

        async Task<JsonObject?> FindPodSlowlyAsync()
        {
            await Task.Delay(TimeSpan.FromMinutes(13), time, Cancel);
            return ++looks == 2 && isGoneThen ? null : holder.PodObject!.AsObject();
        }
    }

    private static SwitchWaits Waits(ICluster cluster, TimeProvider time)
    {
        var agents = new AgentPods(cluster, Stub.Create<IFacts>(() => new ClusterObservation()));
        var spec = SpecReader.Read("cluster.yaml", GoodSpecs.Minimal).Spec!;
        var pairs = new PairAccess(spec, cluster, new(spec, cluster, agents, time));
        return new(pairs, cluster, new RunLog(new RecordingReporter(), time), new RunClock(time, new RunOptions()));
    }
}
