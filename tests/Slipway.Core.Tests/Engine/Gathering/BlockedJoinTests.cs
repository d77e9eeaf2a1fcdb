using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Gathering;

/// <summary>etcd lists the member 'old' at the address of cp3, whose own etcd has not started.</summary>
public sealed class BlockedJoinTests : RunTestBase
{
    [Fact]
    public async Task The_etcd_phase_fails_and_suggests_removing_the_previous_member()
    {
        var run = await ObserveAsync(hasData: false);
        var condition = Assert.Single(EtcdPhase.For(run).Verify().Conditions);

        var verdict = await condition.Check(Cancel);

        Assert.Equal(Outcome.Failed, verdict.Outcome);
        Assert.Equal("cp3 cannot join etcd, because the previous member old has its address", verdict.Reason);
        Assert.Equal(AdvisedCommand.RemoveNode("old"), verdict.Step?.Command);
    }

    [Theory]
    [InlineData(false, "old")]
    [InlineData(true, null)]
    public async Task The_member_is_a_leftover_only_if_the_node_has_no_etcd_data(bool hasData, string? expected)
    {
        var run = await ObserveAsync(hasData);

        var leftovers = Leftovers.Members(run.Desired.Spec, run.Facts.Cluster);

        Assert.Equal(expected, leftovers.SingleOrDefault()?.Hostname);
    }

    private async Task<RunContext> ObserveAsync(bool hasData)
    {
        await UpAsync();
        var cp3 = Fake.Nodes["cp3"];
        cp3.EtcdMember = false;
        cp3.OnEtcdRequest = () => throw new SlipwayException(FailureReason.NotYet, "etcd does not run");
        cp3.Services = [new("etcd", "Preparing", null, "")];
        cp3.Folders[EtcdSurvey.DatabaseFolder] = hasData ? [EtcdSurvey.DatabaseFile] : [];
        var old = cp3.Spec with { Name = "old" };
        Fake.Nodes[old.Name] = new(old, Fake) { StillListed = true, PeerUrls = [$"https://{old.Address}:2380"] };

        var run = Fake.Context(new ReadOnlyJournal(""));
        await NodeFacts.For(run).ObserveAsync(run.Desired.Spec.ControlPlanes, ObservationDepth.Full, Cancel);
        await NodeFacts.For(run).ObserveEtcdAsync(Cancel);
        return run;
    }
}
