using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Tests.Running;

namespace Slipway.Tests.Validators;

public sealed class SwitchWaitsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "w1 may still run with the identity of main, and cannot be made to let go")]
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
        var waits = new SwitchWaits(null!, cluster, new RunLog(new RecordingReporter(), time), new RunClock(time, new RunOptions()));

        var error = await Record.ExceptionAsync(() => waits.AwaitEndAsync(new("main", "solana", null, [holder]), holder, Cancel));

        Assert.Equal((2, failure), (looks, error?.Message));

        async Task<JsonObject?> FindPodSlowlyAsync()
        {
            await Task.Delay(TimeSpan.FromMinutes(13), time, Cancel);
            return ++looks == 2 && isGoneThen ? null : holder.Pod;
        }
    }
}
