using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class PreviousLogTests
{
    [Fact]
    public async Task A_missing_previous_log_is_explained()
    {
        var cluster = Stub.Create<PairBench.ILoggingCluster>((_, _) => RefuseAsync());
        var pod = new StatefulSetView(PairBench.Sets[0]).PodId;
        var reader = new PodLog(cluster, new(Tail: null, Follows: false, IsPrevious: true));
        var token = TestContext.Current.CancellationToken;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => reader.ReadAsync(pod, "validator", token).ToListAsync(token).AsTask());

        Assert.Contains($"pod {pod.Name} has no previous log", error.Message, StringComparison.Ordinal);
        Assert.Contains("omit --previous", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pod_that_was_never_scheduled_has_no_log()
    {
        var set = new StatefulSetView(PairBench.Sets[0]);
        var cluster = Stub.Create<PairBench.ILoggingCluster>((_, _) => Task.FromResult<JsonObject?>(set.Template.Json.AsObject()));
        var reader = new PodLog(cluster, new(Tail: null, Follows: false, IsPrevious: false));
        var token = TestContext.Current.CancellationToken;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => reader.ReadValidatorAsync(set, token).ToListAsync(token).AsTask());

        Assert.Contains("is not scheduled", error.Message, StringComparison.Ordinal);
    }

    private static async IAsyncEnumerable<string> RefuseAsync()
    {
        const string Message = "the Kubernetes API returned 400 BadRequest: previous terminated container \"a\" in pod \"b\" not found";
        await Task.FromException(new SlipwayException(FailureReason.Rejected, Message));
        yield break;
    }
}
