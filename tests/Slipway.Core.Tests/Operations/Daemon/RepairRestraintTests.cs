using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>When the daemon waits, gives way and gives up.</summary>
public sealed class RepairRestraintTests : DaemonTestBase
{
    [Theory]
    [InlineData("w2", false)]
    [InlineData("cp3", true)]
    public async Task A_silent_node_keeps_only_the_repairs_waiting_that_need_it(string silent, bool controlPlaneWaits)
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        Edit("cp1");
        Fake.Nodes[silent].IsDead = true;

        Assert.True(await RoundAsync());

        Assert.Equal(RepairResult.Succeeded, Daemon.State.LastRuns[0].Result);
        Assert.Equal((false, controlPlaneWaits), (Has("w1", "swappiness"), Has("cp1", "swappiness")));
    }

    [Fact]
    public async Task A_new_spec_waits_for_a_silent_node_that_it_changes()
    {
        await StartAsync(DaemonPolicy.Repair);
        Fake.Nodes["w2"].IsDead = true;
        Want(Sysctl, "w1", "w2");

        Assert.False(await SettleAsync());
        Assert.EndsWith("w2 does not respond", Assert.Single(Daemon.State.Held).Reason, StringComparison.Ordinal);
        Fake.Nodes["w2"].IsDead = false;
        Assert.True(await RoundAsync());
    }

    [Fact]
    public async Task A_new_spec_has_to_settle_and_one_that_lacks_a_node_is_never_acted_on()
    {
        await StartAsync(DaemonPolicy.Repair);
        Want(Sysctl, "w1");
        Assert.False(await RoundAsync());
        Assert.NotNull(Daemon.State.NextTry);

        Spec = Spec with { Spec = Spec.Spec with { Nodes = [.. Spec.Spec.Nodes.SkipLast(1)] } };

        Assert.False(await SettleAsync());
        Assert.Contains("the spec lacks w2", Daemon.State.Blocked, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_its_secrets_file_it_makes_none()
    {
        await StartAsync(DaemonPolicy.Manage);
        File.Delete(Spec.SecretsPath);

        Assert.False(await SettleAsync());
        Assert.False(File.Exists(Spec.SecretsPath));
    }

    [Fact]
    public async Task A_daemon_that_does_not_lead_reports_no_work_and_writes_no_record()
    {
        await StartAsync(DaemonPolicy.Repair);
        await Fake.DeleteAsync(DaemonRecords.Id, Cancel);
        Edit("w1");

        Assert.False(await ReviewAsync(leads: false));
        Assert.Null(await Records.FindAsync(Cancel));
    }

    [Fact]
    public async Task It_gives_way_to_the_holder_of_the_lease_and_counts_no_failure()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        Fake.OnLeaseRead = () => Fake.Lease = new SharedLease("a colleague", Guid.NewGuid().ToString());

        await RoundAsync();

        Assert.True(Has("w1", "swappiness"));
        Assert.Equal(RepairResult.Interrupted, Daemon.State.LastRuns[0].Result);
        Assert.Empty(Daemon.State.Failures);
    }

    [Fact]
    public async Task A_failing_action_backs_off_and_stops_also_for_the_next_process_until_resume()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        Fake.Nodes["w1"].ConfigProblem = "refused";

        await RoundAsync();
        var first = Assert.Single(Daemon.State.Failures);
        Assert.Equal(TimeSpan.FromMinutes(1), first.NextTry - first.Last);
        Assert.False(await RoundAsync());
        Assert.True(await SettleAsync(2));
        Assert.True(await SettleAsync(6));
        Restart();
        Fake.Nodes["w1"].ConfigProblem = null;
        Edit("w2");
        await SettleAsync(600);

        Assert.Equal((true, false), (Has("w1", "swappiness"), Has("w2", "swappiness")));
        Assert.Equal(HeldKind.Stopped, Assert.Single(Daemon.State.Held).Kind);
        await ResumeAsync();
        await RoundAsync();
        Assert.False(Has("w1", "swappiness"));
    }

    [Fact]
    public async Task A_change_that_broke_one_node_goes_on_to_no_other()
    {
        await StartAsync(DaemonPolicy.Manage);
        Want(Variable, "w1", "w2");
        Fake.OnReboot = node => node.IsDead = true;
        await SettleAsync();
        Fake.Nodes["w1"].IsDead = false;

        await SettleAsync(60);

        Assert.Equal(["w1 reboots"], Reboots());
        Assert.True(Fake.Work.IsOurs("w1"));
        Assert.Contains(Daemon.State.Held, held => held is { Target: "w2", Kind: HeldKind.Stopped });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_edit_that_keeps_coming_back_ends_in_a_stop(bool besideAHeldReboot)
    {
        await StartAsync(DaemonPolicy.Repair);
        Want(Variable, besideAHeldReboot ? ["w1"] : []);
        await SettleAsync();
        var repaired = new List<bool>();
        for (var edit = 0; edit < 4; edit++)
        {
            Edit("w1");
            repaired.Add(await RoundAsync());
        }

        Assert.Equal([true, true, true, false], repaired);
        Assert.True(Assert.Single(Daemon.State.Failures).IsStopped);
        await ResumeAsync();
        Assert.True(await RoundAsync());
    }

    [Fact]
    public async Task Many_new_specs_are_no_flapping()
    {
        await StartAsync(DaemonPolicy.Repair);
        var first = Spec;
        for (var value = 0; value < 5; value++)
        {
            Spec = With(first, $"sysctls: {{vm.swappiness: \"{value}\"}}", "w1");
            Assert.True(await SettleAsync());
        }
    }

    [Fact]
    public async Task A_pause_lets_the_rebooting_node_come_back_and_begins_no_other()
    {
        await StartAsync(DaemonPolicy.Manage);
        Want(Variable, "w1", "w2");
        var pause = Task.CompletedTask;
        Fake.OnReboot = _ => pause = PauseAsync();

        await SettleAsync();
        await pause;

        Assert.Equal(["w1 reboots"], Reboots());
        Assert.Empty(Fake.Work.Cordons);
        Assert.Null(Fake.Lease.Holder);
        Assert.Equal((RepairResult.Interrupted, "a test"), (Daemon.State.LastRuns[0].Result, Daemon.State.Pause?.Reason));
        Assert.False(await SettleAsync());
        Fake.OnReboot = null;
        await ResumeAsync();
        await SettleAsync();
        Assert.Equal(["w1 reboots", "w2 reboots"], Reboots());
    }

    [Fact]
    public async Task Rollback_undoes_a_repair_and_the_daemon_leaves_it_so_until_told()
    {
        await StartAsync(DaemonPolicy.Repair);
        Edit("w1");
        await RoundAsync();

        await Fake.Operations().RunAsync(RollbackOperation.Create(Daemon.State.LastRuns[0].Name), Cancel);
        await ResumeAsync();

        Assert.False(await SettleAsync());
        Assert.True(Has("w1", "swappiness"));
        Assert.Contains("slipway rollback", Daemon.State.Blocked, StringComparison.Ordinal);
        await ResumeAsync(all: true);
        Assert.True(await RoundAsync());
    }

    [Fact]
    public async Task A_spec_that_an_operator_applied_stays_until_the_daemon_has_it_too()
    {
        await StartAsync(DaemonPolicy.Repair);
        var newer = With(Spec, Sysctl, "w1");
        await Colleague(newer).RunAsync(UpOperation.Create(), Cancel);
        Restart();

        Assert.False(await SettleAsync());
        Want("nodeLabels: {rack: one}", "w2");
        Assert.False(await SettleAsync());
        Assert.True(Has("w1", "swappiness"));

        Spec = newer;
        Edit("w2");
        Assert.True(await SettleAsync());
    }

    [Fact]
    public async Task A_daemon_that_starts_with_a_replaced_spec_waits_but_one_whose_spec_is_taken_back_does_not()
    {
        await StartAsync(DaemonPolicy.Repair);
        var first = Spec;
        Want(Sysctl, "w1");
        Assert.True(await SettleAsync());
        var second = Spec;
        Spec = first;
        Assert.True(await SettleAsync());

        Spec = second;
        Restart();

        Assert.False(await SettleAsync());
        Assert.Contains("newer spec", Daemon.State.Blocked, StringComparison.Ordinal);
        await ResumeAsync(all: true);
        Assert.True(await RoundAsync());
    }

    [Fact]
    public async Task A_daemon_that_stood_by_does_not_undo_an_up_that_the_leader_agreed_with()
    {
        await StartAsync(DaemonPolicy.Repair);
        var newer = With(Spec, Sysctl, "w1");
        await Colleague(newer).RunAsync(UpOperation.Create(), Cancel);
        await Records.UpdateAsync(record => record with { Applied = null, Spec = SpecChecksum.ForAll(newer) }, Cancel);

        Assert.False(await SettleAsync());
        Assert.True(Has("w1", "swappiness"));
        Spec = newer;
        await SettleAsync();
        Assert.Null(Daemon.State.Blocked);
    }

    [Fact]
    public async Task An_operators_run_that_was_cut_off_is_not_continued()
    {
        await StartAsync(DaemonPolicy.Manage);
        Want(Sysctl, "cp1", "w1");
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        Fake.OnApply = _ => interrupt.Cancel();
        await Assert.ThrowsAsync<SlipwayException>(() => Colleague(Spec).RunAsync(UpOperation.Create(), interrupt.Token));
        Fake.OnApply = null;

        Assert.False(await SettleAsync());
        Assert.Contains("'slipway up' has not finished", Daemon.State.Blocked, StringComparison.Ordinal);
        await Colleague(Spec).RunAsync(UpOperation.Create(), Cancel);
        await ReviewAsync();
        Assert.Null(Daemon.State.Blocked);
    }

    [Fact]
    public async Task An_emergency_switch_from_another_checkout_holds_the_daemon()
    {
        await StartAsync(DaemonPolicy.Repair);
        await new AuditSwitch(Colleague(Spec), edit: null).RunAsync(Cancel);
        Edit("w1");

        Assert.False(await SettleAsync());
        Assert.Contains("slipway policy audit", Daemon.State.Blocked, StringComparison.Ordinal);
        Assert.Single(JournalReader.Runs(Fake.Folder));
    }
}
