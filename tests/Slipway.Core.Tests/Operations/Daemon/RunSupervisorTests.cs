using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>The daemon stops a repair when the conditions for it end after the plan was made.</summary>
public sealed class RunSupervisorTests : DaemonTestBase
{
    [Theory]
    [InlineData(ActionCost.Reboot, "the maintenance window has closed")]
    [InlineData(ActionCost.Live, null)]
    public async Task A_disruptive_run_that_is_waiting_stops_when_the_window_closes(ActionCost cost, string? reason)
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 3, 2, 2, 59, 0, TimeSpan.Zero));
        var spec = Fake.Desired.Spec with { MaintenanceWindows = [MaintenanceWindow.Read("Mon 02:00-03:00 UTC")!] };
        using var supervisor = new RunSupervisor(Records, Fake.Desired with { Spec = spec }, time, _ => { });
        supervisor.Begin(new Plan([PlannedAction.Update("w1", "change", cost)], []));
        await supervisor.ThrowIfStoppedAsync();

        time.Advance(TimeSpan.FromMinutes(2));
        var error = await Record.ExceptionAsync(supervisor.ThrowIfStoppedAsync);

        Assert.Equal(reason, supervisor.Reason);
        Assert.Equal(reason is not null, error is OperationCanceledException);
    }

    [Fact]
    public void The_step_of_a_waiting_run_shows_the_display_text_of_the_condition()
    {
        using var supervisor = new RunSupervisor(Records, Fake.Desired, Fake.Time, _ => { });
        supervisor.Begin(new Plan([PlannedAction.Update("w1", "change", ActionCost.Live)], []));
        var wait = new ConditionChanged("verify", "policies are in force", ConditionState.Waiting)
        {
            Time = Fake.Time.GetUtcNow(),
            DisplayText = "policies are loaded",
        };

        supervisor.Report(wait);

        Assert.Equal("waiting: policies are loaded", supervisor.Run?.Step);
    }

    [Fact]
    public async Task No_action_begins_while_the_record_that_may_hold_a_pause_is_damaged()
    {
        await Fake.ApplyAsync(new(DaemonRecords.Id, new JsonObject { ["data"] = new JsonObject { ["record.json"] = "{" } }), Cancel);
        using var supervisor = new RunSupervisor(Records, Fake.Desired, Fake.Time, _ => { });

        await Assert.ThrowsAsync<OperationCanceledException>(supervisor.ThrowIfStoppedAsync);

        Assert.StartsWith("could not check for a pause", supervisor.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_record_blocks_all_repairs()
    {
        await StartAsync(DaemonPolicy.Repair);
        await Fake.ApplyAsync(new(DaemonRecords.Id, new JsonObject { ["data"] = new JsonObject { ["record.json"] = "{" } }), Cancel);
        Edit("w1");

        Assert.False(await RoundAsync());
        Assert.Contains("is damaged", Daemon.State.Blocked, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pause_ends_a_wait_between_two_actions()
    {
        await StartAsync(DaemonPolicy.Manage);
        Want(Variable, "w1");
        var pause = Task.CompletedTask;
        Fake.OnReboot = _ =>
        {
            Fake.Nodes["w2"].NeverReady = true;
            pause = PauseAsync();
        };

        await SettleAsync();
        await pause;

        Assert.StartsWith("stopped after 1 change: paused", Daemon.State.LastRuns[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_spec_stops_the_run_of_the_previous_one()
    {
        await StartAsync(DaemonPolicy.Manage);
        Want(Variable, "w1", "w2");
        var status = await JudgeAsync();
        var review = Task.FromResult(true);
        Fake.OnReboot = _ => review = Daemon.ReviewAsync(Fake.Operations().ReadOnlyContext(), status, leads: true, Cancel);

        await SettleAsync();

        Assert.False(await review);
        Assert.Equal(["w1 reboots"], Reboots());
        Assert.EndsWith("the spec has changed", Daemon.State.LastRuns[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_the_lease_the_daemon_changes_nothing_and_does_not_retry_at_once()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        Fake.OnLeaseRead = () => throw new SlipwayException(FailureReason.Unreachable, "connection refused");

        await RoundAsync();

        Assert.True(Has("w1", "swappiness"));
        Assert.Equal("could not take the lease slipway in kube-system", Daemon.State.LastRuns[0].Message);
        Assert.False(await ReviewAsync());
    }

    [Fact]
    public async Task A_standby_does_not_repair_what_the_leader_would()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");

        Assert.Equal((false, true), (await ReviewAsync(leads: false), await ReviewAsync()));
    }

    [Fact]
    public async Task Secrets_are_removed_from_the_failures_that_the_daemon_stores_and_shows()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        Fake.Nodes["w1"].ConfigProblem = "bad token hunter2";
        var daemon = new Repairer(Fake.Time) { Redact = text => text.Replace("hunter2", "***", StringComparison.Ordinal) };

        await daemon.RepairAsync(Fake.Operations() with { Desired = Spec }, Cancel);
        daemon.CountFailedStart("hunter2");

        Assert.Contains("bad token ***", Assert.Single((await Records.FindAsync(Cancel))!.Failures).Message, StringComparison.Ordinal);
        Assert.Equal("***", daemon.State.LastRuns[0].Message);
    }
}
