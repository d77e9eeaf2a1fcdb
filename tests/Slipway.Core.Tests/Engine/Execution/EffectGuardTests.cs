using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Daemon;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Execution;

/// <summary>The checks that come right before every effect: approval, window, pause, leases and leadership.</summary>
public sealed class EffectGuardTests : RunTestBase
{
    private static readonly PlannedAction s_reboot = PlannedAction.Execute("w1", "reboot", ActionCost.Reboot) with { Phase = "test" };

    private int _effects;

    public EffectGuardTests() => Fake.Desired = Fake.Desired with { SecretsYaml = new(SecretsYaml.Write(TestSecrets.Bundle)) };

    [Theory]
    [InlineData("other", "w1", ActionKind.Execute, ActionCost.Reboot)]
    [InlineData("test", "w2", ActionKind.Execute, ActionCost.Reboot)]
    [InlineData("test", "w1", ActionKind.Update, ActionCost.Reboot)]
    [InlineData("test", "w1", ActionKind.Execute, ActionCost.Live)]
    public async Task The_approval_of_a_similar_action_is_not_enough(string phase, string node, ActionKind kind, ActionCost cost)
    {
        var similar = PlannedAction.For(kind, node, "reboot", cost) with { Phase = phase };
        Fake.Approved = new Plan([similar, PlannedAction.Create("cp1", "install", ActionCost.Install)], []);

        await AssertRefusedAsync("w1: not in the approved plan", () => RunEffectAsync(s_reboot));
    }

    [Theory]
    [InlineData(PhaseIds.Workers, ActionCost.Reboot)]
    [InlineData(PhaseIds.Upgrade, ActionCost.Upgrade)]
    [InlineData(PhaseIds.Kubernetes, ActionCost.Live)]
    [InlineData(PhaseIds.ValidatorRestart, ActionCost.Live)]
    [InlineData(PhaseIds.ValidatorStop, ActionCost.Live)]
    public async Task A_disruptive_effect_needs_an_open_window(string phase, ActionCost cost)
    {
        var day = Fake.Time.GetUtcNow().AddDays(2).ToString("ddd", CultureInfo.InvariantCulture);
        var closed = MaintenanceWindow.Read($"{day} 02:00-03:00 UTC")!;
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { MaintenanceWindows = [closed] } };
        Fake.Options = Fake.Options with { KeepsWindows = true };

        await AssertRefusedAsync("w1: not now", () => RunEffectAsync(s_reboot with { Phase = phase, Cost = cost }));
    }

    [Fact]
    public async Task A_pause_stops_the_next_effect_of_the_daemon()
    {
        var records = new DaemonRecords(Fake);
        await records.UpdateAsync(record => record with { Pause = new("a test", "ann", default) }, Cancel);
        using var supervisor = new RunSupervisor(records, Fake.Desired, Fake.Time, _ => { });
        Fake.Options = Fake.Options with { Supervisor = supervisor };

        await Assert.ThrowsAsync<OperationCanceledException>(() => RunEffectAsync(s_reboot));

        Assert.Equal(0, _effects);
    }

    [Theory]
    [InlineData("bob")]
    [InlineData(null)]
    public async Task A_run_that_lost_the_cluster_lease_stops_and_leaves_the_lease_alone(string? successor)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = CreateBootstrappedRun(journal);
        await using (run.Lock)
        {
            Assert.True(await run.Lock.AcquireAsync(Cancel));
            Fake.Lease = new SharedLease(successor, "newer");
            await Task.Delay(TimeSpan.FromSeconds(20), Fake.Time, Cancel);

            await AssertRefusedAsync("another run has changed this cluster", () => run.Effects.EffectAsync(s_reboot, CountEffect));
        }

        Assert.Equal(new SharedLease(successor, "newer"), Fake.Lease);
    }

    [Fact]
    public async Task A_run_that_lost_an_identity_lease_stops()
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = Fake.Context(journal);
        await using var held = await run.Identities.AcquireAsync("main", Cancel);
        ((FakeLease)Fake.SelectLease("slipway-identity-main")).GiveTo("bob");
        await Task.Delay(IdentityLock.Duration, Fake.Time, Cancel);

        await AssertRefusedAsync("another run has taken over the switch", () => run.Effects.StepAsync("w1", "stop", CountEffect));
    }

    [Theory]
    [InlineData(false, "slipway serve other")]
    [InlineData(true, "bob@laptop")]
    public async Task Operators_and_daemons_respect_each_others_lease(bool isDaemon, string holder)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = CreateBootstrappedRun(journal);
        var leader = isDaemon ? Stub.Create<ILeader>(() => "leader") : null;
        await using var clusterLock = new ClusterLock(Fake, Fake.Folder, Fake.Desired, run.Facts, run.Log, run.Clock, leader);
        Fake.OnLeaseRead = () => Fake.Lease = new SharedLease(holder, Guid.NewGuid().ToString());

        await AssertRefusedAsync($"another run is changing this cluster: {holder}", () => clusterLock.AcquireAsync(Cancel));
    }

    [Fact]
    public async Task The_loser_of_a_race_for_a_lease_does_not_hold_it()
    {
        var free = new SharedLease(null, null);
        var lease = Stub.Create<ILeases>(
            (call, _) => call.Name == nameof(ILeases.LeaseAsync) ? Task.FromResult(free) : Task.FromResult(false)
        );
        var time = new FakeTimeProvider();

        Assert.Null(await HeldLease.TryTakeAsync(lease, free, "ann", IdentityLock.Duration, time, Cancel));
        Assert.False((await new LeaderElection("ann", null, TimeSpan.FromMinutes(1), time).StepAsync(_ => lease, Cancel)).Leads);
    }

    [Fact]
    public async Task A_rescue_does_not_share_the_identity_lease_of_a_run_in_the_same_folder()
    {
        using var other = RunLock.Acquire(Fake.Folder);
        string? holder = null;
        var phase = Define([s_reboot], async (run, _) =>
        {
            await using var held = await run.Identities.AcquireAsync("main", Cancel);
            holder = (await Fake.SelectLease("slipway-identity-main").LeaseAsync(Cancel)).Holder;
        });

        await RunAsync(Fake.Operations() with { IsRescue = true }, new Proposal(new Plan([s_reboot], []), phase));

        Assert.NotNull(holder);
        Assert.NotEqual(Fake.Operations().ReadOnlyContext().Lock.Name, holder);
    }

    [Theory]
    [InlineData("w1", ActionCost.Reboot)]
    [InlineData("10.0.0.101", ActionCost.Upgrade)]
    [InlineData("not-in-the-spec", ActionCost.Reboot)]
    public async Task A_leader_does_not_take_down_a_node_that_it_may_run_on(string runsOn, ActionCost cost)
    {
        using var leadership = await LeadAsync(runsOn);
        var proposal = Propose(s_reboot with { Cost = cost });

        await AssertRefusedAsync("w1: this daemon runs on ", () =>
            leadership.RunAsync(Fake.Operations(), runner => RunAsync(runner, proposal), Cancel)
        );
    }

    [Fact]
    public async Task A_leader_whose_term_ends_while_it_saves_the_journal_does_not_act()
    {
        using var leadership = await LeadAsync();
        Fake.OnManifest = _ => leadership.Dispose();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            leadership.RunAsync(Fake.Operations(), runner => RunAsync(runner, Propose(s_reboot)), Cancel)
        );

        Assert.Equal(0, _effects);
    }

    [Fact]
    public async Task A_leader_that_sees_another_holder_starts_no_run()
    {
        using var leadership = await LeadAsync();
        ((FakeLease)Fake.SelectLease(LeaderElection.LeaseName)).GiveTo("bob");

        await leadership.StepAsync(Fake, LeaderWish.Lead, Cancel);
        await leadership.RunAsync(Fake.Operations(), _ => CountEffect(), Cancel);

        Assert.Equal(0, _effects);
    }

    [Fact]
    public async Task A_leader_resigns_only_between_runs_and_never_clears_another_holder()
    {
        using var leadership = await LeadAsync();
        var lease = (FakeLease)Fake.SelectLease(LeaderElection.LeaseName);

        await leadership.RunAsync(Fake.Operations(), _ => leadership.StepAsync(Fake, LeaderWish.StayOut, Cancel), Cancel);
        Assert.NotNull(leadership.Term);

        lease.GiveTo("bob");
        await leadership.StepAsync(Fake, LeaderWish.StayOut, Cancel);
        Assert.Null(leadership.Term);
        Assert.Equal("bob", (await lease.LeaseAsync(Cancel)).Holder);
    }

    [Fact]
    public async Task A_phase_with_one_unapproved_action_does_not_begin()
    {
        var proposal = Propose(s_reboot, s_reboot with { Target = "w2" }) with { Plan = new Plan([s_reboot], []) };

        await AssertRefusedAsync("w2: not in the approved plan", () => RunAsync(Fake.Operations() with { MaxPlans = 1 }, proposal));
    }

    [Fact]
    public async Task A_stopped_daemon_begins_no_further_phase()
    {
        using var supervisor = new RunSupervisor(new DaemonRecords(Fake), Fake.Desired, Fake.Time, _ => { });
        Fake.Options = Fake.Options with { Supervisor = supervisor };
        supervisor.Stop("paused");

        await AssertRefusedAsync("stopped after 0 changes: paused", () => RunAsync(Fake.Operations(), Propose(s_reboot)));
    }

    [Fact]
    public async Task Yes_overrides_neither_a_refusal_nor_a_check_that_needs_a_person()
    {
        var refusal = new SlipwayException(FailureReason.Unsafe, "refused");
        var refused = Propose(s_reboot) with { Refusal = refusal };

        await AssertRefusedAsync("refused", () => RunAsync(Fake.Operations(), refused));
        await AssertRefusedAsync("refused", () => RunAsync(Fake.Operations(), Propose(s_reboot) with { Unconfirmed = refusal }));
        await AssertRefusedAsync("refused", () => Fake.Operations().RunUnlockedAsync(refused, _ => CountEffect(), Cancel));
    }

    [Fact]
    public async Task A_run_encrypts_the_plain_configs_and_Helm_values_of_earlier_runs()
    {
        var config = new Sensitive($"ca: {Convert.ToBase64String("talos ca"u8)}");
        using (var earlier = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            Fake.Context(earlier).Effects.KeepFormer("configs/cp1.yaml", config);
            Fake.Context(earlier).Effects.KeepFormer(FormerFiles.Release, new("hunter2"));
        }

        Assert.Single(SealedConfig.ListPlain(Fake.Folder));
        Fake.Desired = Fake.Desired with { HasEncryptedFiles = true };

        await RunAsync(Fake.Operations(), Propose(s_reboot));

        Assert.Empty(SealedConfig.ListPlain(Fake.Folder));
        Assert.DoesNotContain("hunter2", ReadRuns());
    }

    [Fact]
    public void The_previous_validators_are_encrypted_and_still_count_as_a_change()
    {
        Fake.Desired = Fake.Desired with { HasEncryptedFiles = true };
        var set = JsonNode.Parse(
            """{"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "a"}, "spec": {"b": "hunter2"}}"""
        );
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);

        FormerFiles.KeepValidators(Fake.Context(journal).Effects, Fake.Desired, [Manifest.Read(set!.AsObject())]);

        Assert.DoesNotContain("hunter2", ReadRuns());
        Assert.False(FormerFiles.Read(journal.Folder).IsEmpty);
        Assert.Contains("hunter2", Assert.Single(FormerFiles.Decrypt(journal.Folder, Fake.Desired).Validators!).Content.ToJsonString());
    }

    [Fact]
    public async Task The_journal_of_an_emergency_change_is_masked()
    {
        var action = s_reboot with { Summary = "set hunter2" };
        var runner = Fake.Operations() with { Mask = text => text.Replace("hunter2", "masked") };

        await runner.RunUnlockedAsync(
            Propose(action),
            async run =>
            {
                await run.Effects.EffectAsync(action, CountEffect);
                return 0;
            },
            Cancel
        );

        Assert.Contains("set masked", ReadRuns());
        Assert.DoesNotContain("hunter2", ReadRuns());
    }

    [Fact]
    public void A_term_ends_on_time_although_its_timer_is_late()
    {
        var wallClock = new FakeTimeProvider();
        using var term = new LeaderTerm(new FakeTimeProvider());
        term.Extend(new LeaseValidity(wallClock, TimeSpan.FromSeconds(40)));

        wallClock.Advance(TimeSpan.FromSeconds(40));

        Assert.True(term.IsOver);
    }

    private static Task<RunReport> RunAsync(OperationRunner runner, Proposal proposal) =>
        runner.RunAsync((_, _) => Task.FromResult(proposal), Cancel);

    private static RunPhases Define(PlannedAction[] actions, Func<RunContext, PlannedAction, Task> apply) =>
        new(new PhaseDefinition("test", "Test", (_, _) => actions, run => new DelegatePhase(action => apply(run, action))));

    private Proposal Propose(params PlannedAction[] actions) =>
        new(new Plan(actions, []), Define(actions, (run, action) => run.Effects.EffectAsync(action, CountEffect)));

    private string ReadRuns() =>
        string.Concat(Directory.EnumerateFiles(Fake.Folder.Runs, "*", SearchOption.AllDirectories).Select(File.ReadAllText));

    private Task<int> CountEffect() => Task.FromResult(++_effects);

    private async Task RunEffectAsync(PlannedAction action)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await Fake.Context(journal).Effects.EffectAsync(action, CountEffect);
    }

    private RunContext CreateBootstrappedRun(IJournal journal)
    {
        var run = Fake.Context(journal);
        var observed = Sample.Converged(Fake.Desired);
        run.Facts.Cluster = observed.Cluster;
        run.Facts.Local = observed.Local;
        return run;
    }

    private async Task<Leadership> LeadAsync(params string[] runsOn)
    {
        var leadership = new Leadership(runsOn, TimeSpan.FromMinutes(1), new FakeTimeProvider());
        await leadership.StepAsync(Fake, LeaderWish.Lead, Cancel);
        return leadership;
    }

    private async Task AssertRefusedAsync(string message, Func<Task> act)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(act);
        Assert.StartsWith(message, error.Message, StringComparison.Ordinal);
        Assert.Equal(0, _effects);
    }

    private sealed class DelegatePhase(Func<PlannedAction, Task> apply) : Phase
    {
        public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
        {
            foreach (var action in actions)
            {
                await apply(action);
            }
        }
    }
}
