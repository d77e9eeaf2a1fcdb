using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class RunnerTests : RunTestBase
{
    [Fact]
    public async Task Blank_nodes_become_a_cluster_and_a_second_run_does_nothing()
    {
        var first = await UpAsync();
        var applies = Fake.Nodes.Values.Select(node => node.Applies).ToList();
        var second = await UpAsync();

        Assert.NotEmpty(first.Done);
        Assert.All(applies, count => Assert.Equal(1, count));
        Assert.Equal(1, Fake.Nodes.Values.Sum(node => node.Bootstraps));
        Assert.Equal(1, Fake.Upgrades);
        Assert.Empty(second.Done);
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(1, node.Applies));
        Assert.True(JournalReader.Last(Fake.Folder)!.Finished);
    }

    [Fact]
    public async Task A_later_run_of_another_command_does_not_count_as_the_last_up()
    {
        var up = await UpAsync();
        using var emergency = FileJournal.Start(Fake.Folder, Fake.Time);

        Assert.Equal(emergency.Folder, JournalReader.Last(Fake.Folder)!.Folder);
        Assert.Equal(up.JournalFolder, JournalReader.LastUp(Fake.Folder, Fake.Time.GetUtcNow())!.Folder);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(2, false)]
    public async Task Hubbles_relay_is_waited_for_only_where_some_node_takes_it(int workers, bool converges)
    {
        using var world = new FakeCluster(controlPlanes: 3, workers);
        world.Beside.Add(new Workload("Deployment", "hubble-relay", 1, 0, true));

        var run = world.UpAsync(TestContext.Current.CancellationToken);

        if (converges)
        {
            Assert.NotEmpty((await run).Done);
        }
        else
        {
            Assert.Equal(FailureReason.TimedOut, (await Assert.ThrowsAsync<SlipwayException>(() => run)).Reason);
        }
    }

    [Fact]
    public async Task A_missing_install_disk_ends_the_run_before_its_first_change()
    {
        Fake.Nodes["w2"].Disks = [new DiskObservation("/dev/sda", "OTHER", null, null, 500_000_000_000, false, false)];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Preflight, "w2"), (error.Reason, error.Node));
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task A_chart_that_helm_cannot_get_ends_the_run_before_its_first_change()
    {
        Fake.ChartProblem = new SlipwayException(FailureReason.Helm, "no such host");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Preflight, PhaseIds.Preflight), (error.Reason, error.Phase));
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(0, node.Applies));
        Assert.False(File.Exists(Fake.Desired.SecretsPath));
    }

    [Fact]
    public async Task Ctrl_C_ends_the_run_between_effects_and_the_next_run_goes_on()
    {
        using var interrupt = new CancellationTokenSource();
        Fake.OnApply = node => interrupt.Cancel();

        var error = await Assert.ThrowsAsync<SlipwayException>(() => Fake.UpAsync(interrupt.Token));
        var record = JournalReader.Last(Fake.Folder)!;
        Fake.OnApply = null;
        await UpAsync();

        Assert.Equal(FailureReason.Interrupted, error.Reason);
        // The secrets and the first control plane, in the middle of its phase.
        Assert.Equal("interrupted after 2 changes; run the same command to continue", error.Message);
        Assert.Empty(record.Unfinished);
        Assert.True(record.Finished);
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(1, node.Applies));
    }

    [Fact]
    public async Task A_release_that_a_killed_helm_left_pending_is_cleared_first()
    {
        await UpAsync();
        Fake.Release = Fake.Release! with { Status = "pending-upgrade" };

        await UpAsync();

        Assert.Equal((1, 2), (Fake.PendingCleared, Fake.Upgrades));
    }

    [Fact]
    public async Task Control_planes_are_configured_one_after_the_other_in_the_order_of_the_spec()
    {
        await UpAsync();

        var targets = Fake
            .Reporter.Events.OfType<ActionFinished>()
            .Where(done => done.Action.Phase == PhaseIds.ControlPlanes)
            .Select(done => done.Action.Target);
        Assert.Equal(["cp1", "cp2", "cp3"], targets);
    }

    [Fact]
    public async Task A_plan_changes_nothing_and_says_what_the_run_then_does()
    {
        var status = await ClusterStatus.GatherAsync(Fake.Context(new ReadOnlyJournal("")), TestContext.Current.CancellationToken);
        Assert.All(Fake.Nodes.Values, node => Assert.Equal(0, node.Applies));

        var report = await UpAsync();

        Assert.Equal(status.Pending.Actions.Select(action => action.Phase), report.Done.Select(action => action.Phase));
        // Workers are done side by side, and each is recorded when it is done.
        Assert.Equal(
            status.Pending.Actions.Select(action => (action.Target, action.Summary)).Order(),
            report.Done.Select(action => (action.Target, action.Summary)).Order()
        );
    }

    [Fact]
    public async Task What_ends_a_run_badly_is_what_a_status_tells_too()
    {
        await UpAsync();
        Assert.True((await JudgeAsync()).Converged);

        Fake.Beside.Add(new Workload("DaemonSet", "kube-proxy", 5, 5, true));
        Fake.Nodes["w2"].Files["/proc/sys/kernel/osrelease"] = "5.10.1";
        var status = await JudgeAsync();

        Assert.False(status.Converged);
        Assert.Empty(status.Pending.Actions);
        Assert.Collection(
            status.Pending.Problems,
            proxy => Assert.Contains("DaemonSet kube-proxy", proxy.Found, StringComparison.Ordinal),
            kernel => Assert.Contains("w2: kernel.version", kernel.Found, StringComparison.Ordinal)
        );
    }
}
