using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

/// <summary>A preview shows what the run would do, and ends as it would.</summary>
public sealed class PreviewTests : DaemonTestBase
{
    [Fact]
    public async Task A_pod_with_an_emptyDir_is_named_in_the_plan_and_then_evicted()
    {
        await StartAsync(DaemonPolicy.Observe);
        Fake.Work.Put("w2", "cache", "ReplicaSet", emptyDir: true);
        Want(Variable, "w2");

        var proposal = await PreviewAsync();
        await Colleague(Spec).RunAsync(UpOperation.Create(), Cancel);

        Assert.Null(proposal.Refusal);
        Assert.Contains(proposal.Plan.Actions.Single(action => action.Node == "w2").Consequences, text =>
            text.Contains("emptyDir volumes of jupiter/cache", StringComparison.Ordinal)
        );
        Assert.Equal(["w2 reboots"], Reboots());
    }

    [Fact]
    public async Task A_drain_that_would_be_refused_is_refused_in_the_preview()
    {
        await StartAsync(DaemonPolicy.Observe);
        Fake.Work.Put("w2", "bare", owner: null);
        Want(Variable, "w2");

        Assert.Contains("--force-drain", (await PreviewAsync()).Refusal?.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w2", false, FailureReason.Unsafe)]
    [InlineData("w2", true, FailureReason.Unreachable)]
    [InlineData("cp3", true, FailureReason.Unreachable)]
    public async Task A_node_that_the_run_would_skip_ends_the_preview_alike(string node, bool isDead, FailureReason reason)
    {
        await StartAsync(DaemonPolicy.Observe);
        (Fake.Nodes[node].IsDead, Fake.Nodes[node].StillListed, Fake.Nodes[node].Fingerprint) = (isDead, true, "new");
        Fake.Nodes[node].Config = isDead ? Fake.Nodes[node].Config : null;

        var preview = await PreviewAsync();
        var run = await Assert.ThrowsAsync<SlipwayException>(() => Colleague(Spec).RunAsync(UpOperation.Create(), Cancel));

        Assert.Equal((reason, reason), (run.Reason, (preview.Refusal ?? preview.Ending)?.Reason));
    }

    private Task<Proposal> PreviewAsync() => Colleague(Spec).PlanAsync(UpOperation.Create(), Cancel);
}
