using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

/// <summary>The cluster changes between two phases of a departure, and the next phase must notice.</summary>
public sealed class DepartureStepsTests : RunTestBase
{
    private RunContext _run = null!;

    private FakeNode Leaving => Fake.Nodes["cp3"];

    [Theory]
    [InlineData(DeparturePlanner.EtcdId, "another member lags", "cp2: its etcd is 9900 entries behind")]
    [InlineData(DeparturePlanner.EtcdId, "another member installs", "cp2: not up")]
    [InlineData(DeparturePlanner.ResetId, "the member is listed again", "it is still a member of etcd")]
    [InlineData(DeparturePlanner.ResetId, "another member leaves", "cp2 is not in etcd yet")]
    public async Task The_rules_are_checked_again_on_fresh_facts_before_each_destructive_step(string phase, string change, string refusal)
    {
        await UpAsync();
        var other = Fake.Nodes["cp2"];
        Action apply = change switch
        {
            "another member lags" => () => other.RaftIndex = 100,
            "another member installs" => () => other.InstallsUntil = DateTimeOffset.MaxValue,
            "the member is listed again" => () => Leaving.StillListed = true,
            _ => () => other.EtcdMember = false,
        };

        var error = await FailAsync(new(Leaving.Spec), phase, apply);

        Assert.Equal((FailureReason.Unsafe, phase), (error.Reason, error.Phase));
        Assert.Contains(refusal, error.Message);
        Assert.Equal(phase == DeparturePlanner.EtcdId, Leaving.EtcdMember);
        Assert.Equal(0, Leaving.Resets);
    }

    [Fact]
    public async Task The_advice_for_a_machine_that_a_removal_has_powered_off_is_to_finish_the_removal()
    {
        await UpAsync();
        var run = Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));
        await Leaving.ResetAndPowerOffAsync(TestContext.Current.CancellationToken);
        new ResetFile(Fake.Folder).NotePowerOff("cp3", boot: "");
        LocalFacts.For(run).Observe();
        await NodeFacts.For(run).ObserveAsync([Leaving.Spec], ObservationDepth.Full, TestContext.Current.CancellationToken);

        var step = new NodeFixes(run.Desired.Spec, Leaving.Spec, run.Facts.Snapshot()).PowerOn("start the machine");

        Assert.Equal(AdvisedCommand.RemoveNode("cp3"), Assert.Single(step.Options).Command);
    }

    [Fact]
    public async Task A_member_has_left_only_when_etcd_no_longer_lists_it()
    {
        await UpAsync();
        Fake.Options = Fake.Options with { EtcdTimeout = TimeSpan.FromSeconds(5) };

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.EtcdId, () => Fake.Nodes["cp1"].OnEtcdRequest = Rejoin);

        Assert.Equal((FailureReason.TimedOut, "etcd still lists the member"), (error.Reason, error.Found));
        Assert.Equal(0, Leaving.Resets);

        void Rejoin() => Leaving.EtcdMember = true;
    }

    [Fact]
    public async Task A_member_has_not_left_while_no_control_plane_lists_the_members()
    {
        await UpAsync();
        Fake.Options = Fake.Options with { EtcdTimeout = TimeSpan.FromSeconds(5) };

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.EtcdId, StopListingAfterRemoval);

        Assert.Equal((FailureReason.TimedOut, DeparturePlanner.EtcdId), (error.Reason, error.Phase));
        Assert.False(Leaving.EtcdMember);
        Assert.Equal(0, Leaving.Resets);

        void StopListingAfterRemoval()
        {
            foreach (var node in Fake.Nodes.Values)
            {
                node.OnEtcdRequest = () => node.ListsMembers = Leaving.EtcdMember;
            }
        }
    }

    [Fact]
    public async Task A_removal_waits_for_a_control_plane_that_reports_its_member_ID()
    {
        await UpAsync();
        Fake.Options = Fake.Options with { EtcdTimeout = TimeSpan.FromSeconds(5) };

        // The quorum rule requires the other members' IDs, but it does not apply to a learner.
        Leaving.IsLearner = true;
        foreach (var node in Fake.Nodes.Values)
        {
            node.HidesMemberId = true;
        }

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.EtcdId, () => { });

        Assert.Equal((FailureReason.TimedOut, "no other control plane reports its etcd member ID"), (error.Reason, error.Found));
        Assert.Equal(0, Leaving.Resets);
    }

    [Fact]
    public async Task A_refusal_after_the_drain_says_that_the_node_stays_cordoned()
    {
        await UpAsync();

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.ResetId, () => Leaving.StillListed = true);

        Assert.Contains("cp3 cordoned", Fake.Work.Log);
        Assert.Contains("the machine was not wiped, and stays cordoned", error.Hint);
    }

    [Fact]
    public async Task A_refused_wipe_says_that_the_node_was_taken_out_of_etcd()
    {
        await UpAsync();

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.ResetId, () => Fake.Nodes["cp2"].EtcdMember = false);

        Assert.False(Leaving.EtcdMember);
        Assert.Contains("cp3 was already taken out of etcd", error.Hint);
    }

    [Fact]
    public async Task A_refused_removal_from_etcd_says_that_the_node_stays_cordoned()
    {
        await UpAsync();

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.EtcdId, () => Leaving.Uuid = "another");

        Assert.True(Leaving.EtcdMember);
        Assert.Contains("etcd was not changed", error.Hint);
        Assert.Contains("stays cordoned", error.Hint);
        Assert.DoesNotContain("already taken out of etcd", error.Hint);
    }

    [Fact]
    public async Task A_refusal_without_a_drain_mentions_no_cordon()
    {
        await UpAsync();
        var worker = Fake.Nodes["w1"];
        var run = Fake.Context(new ReadOnlyJournal(""));
        var steps = DepartureSteps.For(run, new(worker.Spec), Fake.Desired.Spec, Fake.Desired.Spec);
        worker.Hostname = "w2";
        await NodeFacts.For(run).ObserveAsync([worker.Spec], ObservationDepth.Full, Cancel);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => steps.ResetAsync([], Cancel));

        Assert.Contains("the machine was not wiped", error.Hint);
        Assert.DoesNotContain("cordoned", error.Hint);
    }

    [Fact]
    public async Task A_node_whose_address_changed_hands_during_the_run_keeps_its_Node()
    {
        await UpAsync();
        var worker = Fake.Nodes["w1"];
        var run = Fake.Context(new ReadOnlyJournal(""));
        var steps = DepartureSteps.For(run, new(worker.Spec), Fake.Desired.Spec, Fake.Desired.Spec);
        worker.Hostname = "w2";
        await NodeFacts.For(run).ObserveAsync([worker.Spec], ObservationDepth.Full, Cancel);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => steps.ResetAsync([], Cancel));

        Assert.EndsWith("its hostname is w2", error.Message);
    }

    [Fact]
    public async Task A_pod_that_cannot_be_evicted_stops_the_run_before_the_cordon()
    {
        await UpAsync();

        var error = await FailAsync(new(Leaving.Spec), DeparturePlanner.DrainId, () => Fake.Work.Put("cp3", "bare", owner: null));

        Assert.Contains("--force-drain", error.Hint);
        Assert.DoesNotContain("cp3 cordoned", Fake.Work.Log);
    }

    [Fact]
    public async Task A_preflight_check_that_would_fail_after_the_wipe_fails_before_it()
    {
        await UpAsync();
        Fake.Release = null;
        var missingChart = new SlipwayException(FailureReason.Helm, "no such chart");

        var error = await FailAsync(new(Leaving.Spec) { Returns = true }, "look", () => Fake.ChartProblem = missingChart);

        Assert.Equal("look", error.Phase);
        Assert.Contains("no such chart", error.Message);
        Assert.Equal(0, Leaving.Resets);
    }

    [Fact]
    public async Task The_wipe_of_a_returning_node_is_recorded_so_that_a_resumed_run_does_not_repeat_it()
    {
        await UpAsync();

        await FailAsync(new(Leaving.Spec) { Returns = true }, DeparturePlanner.DeleteId, () =>
            throw new SlipwayException(FailureReason.Unsafe, "stop")
        );

        Assert.Equal(["cp3"], new ResetFile(Fake.Folder).FindUnfinished(Fake.Time.GetUtcNow()));
        // Only this run may trust the blank machine without a fingerprint.
        LocalFacts.For(_run).Observe();
        Assert.Equal(["cp3"], _run.Facts.Local.WipedByThisRun);
    }

    [Fact]
    public async Task A_machine_that_reboots_with_its_config_does_not_count_as_wiped()
    {
        await UpAsync();
        var worker = Fake.Nodes["w1"];
        var onlyReboots = Stub.Create<ITalosNode>(
            (method, arguments) =>
                method.Name == nameof(ITalosNode.ResetAsync) ? worker.RebootAsync(Cancel) : method.Invoke(worker, arguments)
        );
        var fleet = Stub.Create<ITalosFleet>(
            (method, arguments) => arguments is [NodeSpec { Name: "w1" }] ? onlyReboots : method.Invoke(Fake, arguments)
        );
        var ports = Fake.Context(new ReadOnlyJournal("")).Ports with { Fleet = fleet };
        var runner = new OperationRunner(Fake.Desired, ports, Fake.Options, Fake.Folder, new YesApprover());

        var error = await Assert.ThrowsAsync<SlipwayException>(() => runner.RunAsync(NodeOperations.Reset("w1"), Cancel));

        Assert.EndsWith("rebooted, but it was not wiped", error.Message);
    }

    private async Task<SlipwayException> FailAsync(Departure departure, string beforePhase, Action change)
    {
        var phases = new LeavingRun([departure], GoesOn: false).CreatePhases(Fake.Desired.Spec, Fake.Desired.Spec).All.ToList();
        phases.Insert(phases.FindIndex(phase => phase.Id == beforePhase), new("change", "Change", null, _ => new ChangePhase(change)));
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        _run = Fake.Context(journal);
        return await Assert.ThrowsAsync<SlipwayException>(() => new Runner(_run, new([.. phases])).RunAsync(Cancel));
    }

    private sealed class ChangePhase(Action change) : Phase
    {
        public override Task ObserveAsync(CancellationToken cancellationToken)
        {
            change();
            return Task.CompletedTask;
        }
    }
}
