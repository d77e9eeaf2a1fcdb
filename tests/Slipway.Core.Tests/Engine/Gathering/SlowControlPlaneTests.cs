using Slipway.Core.Etcd.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Observing.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Gathering;

/// <summary>No answer in time is unknown, and leads to no advice that destroys.</summary>
public sealed class SlowControlPlaneTests : RunTestBase
{
    [Theory]
    [InlineData(true, "the state of etcd is unknown")]
    [InlineData(false, "'slipway etcd restore --dead cp2 --dead cp3'")]
    public async Task A_member_without_a_leader_proves_a_lost_quorum_only_when_the_others_are_not_just_late(bool isSlow, string said)
    {
        await UpAsync();
        Fake.EtcdLeaderFrom = DateTimeOffset.MaxValue;
        Fake.Nodes["cp2"].IsSlow = Fake.Nodes["cp3"].IsSlow = isSlow;
        Fake.Nodes["cp2"].IsDead = Fake.Nodes["cp3"].IsDead = !isSlow;

        var health = await EtcdSurvey.AskAsync(Fake, [.. Fake.Desired.Spec.ControlPlanes], Cancel);

        var problems = string.Join('\n', health.Problems());
        Assert.Contains(said, problems, StringComparison.Ordinal);
        Assert.Equal(isSlow, problems.Contains("--request-timeout", StringComparison.Ordinal));
        Assert.NotEqual(isSlow, problems.Contains("no quorum", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Restore_and_replace_do_not_call_a_slow_control_plane_dead()
    {
        await UpAsync();
        Fake.Nodes["cp2"].IsDead = Fake.Nodes["cp3"].IsSlow = true;
        var run = Fake.Context(new ReadOnlyJournal(""));

        var restore = await EtcdRestore.PrepareAsync(run, new EtcdSnapshot("etcd.db", 0, "", "today", []), [], Cancel);
        var worker = new Departure(Fake.Desired.Spec.Workers.First()) { IsDead = true, Returns = true };
        Fake.Nodes["cp2"].IsDead = false;
        await NodeFacts.For(run).ObserveAsync(Fake.Desired.Spec.ControlPlanes, Core.Ports.ObservationDepth.Full, Cancel);
        var refusal = DepartureRefusals.Find(worker, Fake.Desired.Spec, Fake.Desired.Spec, run.Facts.Snapshot());

        Assert.Contains(restore.Plan.Warnings, warning => warning.EndsWith("--dead cp2", StringComparison.Ordinal));
        Assert.DoesNotContain(restore.Plan.Warnings, warning => warning.Contains("--dead cp3", StringComparison.Ordinal));
        Assert.Contains(restore.Plan.Warnings, warning => warning.StartsWith("the state of etcd is unknown", StringComparison.Ordinal));
        Assert.Contains("--request-timeout", refusal!.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain("slipway node", refusal.Hint, StringComparison.Ordinal);
    }
}
