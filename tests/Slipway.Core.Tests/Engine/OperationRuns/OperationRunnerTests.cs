using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.OperationRuns;

/// <summary>What holds for every operation, whoever approves it.</summary>
public sealed class OperationRunnerTests : RunTestBase
{
    private static readonly CostPolicy s_anyCost = new(Enum.GetValues<ActionCost>());

    private int Runs => JournalReader.Runs(Fake.Folder).Count;

    [Fact]
    public async Task A_policy_approves_its_costs_and_no_others()
    {
        await UpAsync();
        var reboot = RebootOperation.Create([Fake.Nodes["w1"].Spec]);
        var reboots = 0;
        Fake.OnReboot = _ => reboots++;

        var refused = await RefusedAsync(new CostPolicy(ActionCost.Live, ActionCost.Upgrade), reboot);
        Assert.Equal(("the cost: reboot", 0), (refused.Found, reboots));

        await Fake.Operations(new CostPolicy(ActionCost.Reboot)).RunAsync(reboot, Cancel);
        Assert.Equal(1, reboots);
    }

    [Fact]
    public async Task No_cost_lets_a_policy_install_wipe_or_restore()
    {
        var install = await RefusedAsync(s_anyCost, UpOperation.Create());
        await UpAsync();
        var wipe = await RefusedAsync(s_anyCost, NodeOperations.Reset("w1"));
        var restore = await RefusedAsync(s_anyCost, RestoreOperation.Create(new EtcdSnapshot("etcd.db", 1, "", "today", []), []));

        Assert.All([install, wipe, restore], refused => Assert.Equal("a change that cannot be undone", refused.Found));
    }

    [Fact]
    public async Task No_cost_lets_a_policy_bootstrap()
    {
        var plan = (await Fake.Operations().PlanAsync(UpOperation.Create(), Cancel)).Plan;
        var bootstrap = new Plan([plan.Actions.Single(action => action.Phase == PhaseIds.Bootstrap)], []);

        await Assert.ThrowsAsync<SlipwayException>(() => s_anyCost.ApproveAsync(new Proposal(bootstrap, UpOperation.Phases), Cancel));
    }

    [Fact]
    public async Task Another_run_blocks_an_operation_but_not_its_dry_run_or_an_emergency_switch()
    {
        await UpAsync();
        using var other = RunLock.Acquire(Fake.Folder);
        var reset = NodeOperations.Reset("w1");

        Assert.Contains("another run holds", (await RefusedAsync(new YesApprover(), reset)).Message, StringComparison.Ordinal);
        Assert.False((await Fake.Operations().PlanAsync(reset, Cancel)).Plan.IsEmpty);
        Assert.Equal(Fake.Nodes.Count, (await new AuditSwitch(Fake.Operations(), edit: null).RunAsync(Cancel)).Nodes.Count);
    }

    [Fact]
    public async Task An_emergency_switch_works_with_a_state_folder_that_others_can_change_and_writes_nothing_there()
    {
        await UpAsync();
        File.SetUnixFileMode(Fake.Folder.Path, File.GetUnixFileMode(Fake.Folder.Path) | UnixFileMode.OtherWrite);
        var warnings = new List<string>();

        var stopped = await new AuditSwitch(Fake.Operations() with { Warn = warnings.Add }, edit: null).RunAsync(Cancel);

        Assert.Equal((Fake.Nodes.Count, 1), (stopped.Nodes.Count, Runs));
        Assert.StartsWith("this change is not in the journal", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_emergency_change_still_warns_that_it_is_not_in_the_journal()
    {
        await UpAsync();
        File.SetUnixFileMode(Fake.Folder.Path, File.GetUnixFileMode(Fake.Folder.Path) | UnixFileMode.OtherWrite);
        var warnings = new List<string>();
        var runner = Fake.Operations() with { Warn = warnings.Add };
        var proposal = new Proposal(new Plan([], []), new());
        var failure = new SlipwayException(FailureReason.Unreachable, "w1 does not respond");

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            runner.RunUnlockedAsync(proposal, _ => Task.FromException<int>(failure), Cancel)
        );

        Assert.Same(failure, error);
        Assert.StartsWith("this change is not in the journal", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_closed_window_refuses_every_operation_that_takes_a_node_down_and_its_dry_run()
    {
        await UpAsync();
        var closed = MaintenanceWindow.Read($"{Fake.Time.GetUtcNow().AddDays(2):ddd} 02:00-03:00 UTC")!;
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { MaintenanceWindows = [closed] } };
        Fake.Options = Fake.Options with { KeepsWindows = true };

        foreach (var operation in new[] { NodeOperations.Reprovision("w1"), RebootOperation.Create([Fake.Nodes["w1"].Spec]) })
        {
            Assert.Equal($"a maintenance window: {closed}", (await RefusedAsync(new YesApprover(), operation)).Expected);
            Assert.NotNull((await Fake.Operations().PlanAsync(operation, Cancel)).Refusal);
        }
    }

    [Fact]
    public async Task An_empty_plan_starts_a_run_only_to_check_the_cluster_or_to_end_an_interrupted_one()
    {
        await UpAsync();
        var notes = new List<string>();
        var (operations, nothing) = (Fake.Operations() with { Note = notes.Add }, RebootOperation.Create([]));

        Assert.Empty((await operations.RunAsync(nothing, Cancel)).Phases);
        Assert.NotEmpty((await operations.RunAsync(UpOperation.Create(), Cancel)).Phases);
        Assert.Equal((2, 0), (Runs, notes.Count));

        using (var killed = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            killed.Intend("reboot", "w1", "reboot");
        }

        // A change without the lock does not hide it.
        await new AuditSwitch(operations, edit: null).RunAsync(Cancel);
        Assert.NotEmpty((await operations.RunAsync(nothing, Cancel)).Phases);
        Assert.Equal(["the last run was interrupted during: w1: reboot; continuing from the current state"], notes);
    }

    [Fact]
    public async Task A_failed_run_says_how_to_undo_it_and_a_failed_rollback_does_not()
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with
        {
            Configs = Fake.Desired.Configs.ToDictionary(
                pair => pair.Key,
                pair => new Sensitive(pair.Value.Reveal() + "---\napiVersion: v1alpha1\nkind: TimeSyncConfig\nenabled: true\n")
            ),
        };
        var notes = new List<string>();
        var operations = Fake.Operations() with { Note = notes.Add };

        FailAt("cp3");
        await Assert.ThrowsAsync<SlipwayException>(() => operations.RunAsync(UpOperation.Create(), Cancel));
        Assert.StartsWith("to undo this run: slipway rollback ", notes[^1], StringComparison.Ordinal);

        FailAt("cp2");
        await Assert.ThrowsAsync<SlipwayException>(() => operations.RunAsync(RollbackOperation.Create(), Cancel));
        Assert.StartsWith("journal: ", notes[^1], StringComparison.Ordinal);

        void FailAt(string name) =>
            Fake.OnApply = node => _ = node.Spec.Name == name ? throw new SlipwayException(FailureReason.BadInput, "refused") : 0;
    }

    /// <summary>Also shows that no run began.</summary>
    private async Task<SlipwayException> RefusedAsync(IApprover approver, Operation operation)
    {
        var before = Runs;
        var refused = await Assert.ThrowsAsync<SlipwayException>(() => Fake.Operations(approver).RunAsync(operation, Cancel));
        Assert.Equal((FailureReason.Unsafe, before), (refused.Reason, Runs));
        return refused;
    }
}
