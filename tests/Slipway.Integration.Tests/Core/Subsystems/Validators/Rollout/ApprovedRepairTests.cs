using Slipway.Core;
using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
using Slipway.Core.Validators.Effects;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.DeployedPair;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

/// <summary>All repairs of the holder records have the same phase, target and kind, but one may be the opposite of another.</summary>
public sealed class ApprovedRepairTests
{
    private static readonly PhaseDefinition s_phase = UpPhases.Phases.First(phase => phase.Id == PhaseIds.ValidatorSettings);

    private static readonly (string W1, string W2, long Term, string Repair)[] s_faults =
    [
        ("holder 5 x", "holder 6 x", 6, "restart w1 as a spare"),
        ("holder 5 x", "holder 4 x", 5, "restart w2 as a spare"),
        ("holder 5 x", "spare 5 x", 6, "record w1 as the holder"),
        ("holder 5 x", "spare 5 x", 4, "put the term back"),
    ];

    [Fact]
    public async Task An_approved_repair_covers_no_other_repair()
    {
        List<PlannedAction> repairs = [];
        foreach (var fault in s_faults)
        {
            using var pair = new DeployedPair();
            Inflict(pair, fault);
            var run = await pair.ObserveAsync();
            await s_phase.Create(run).ObserveAsync(Cancel);
            repairs.Add(Assert.Single(s_phase.Plan(run.Wanted, run.Facts.Snapshot())));
            Assert.StartsWith(fault.Repair, repairs[^1].Summary, StringComparison.Ordinal);
        }

        Assert.All(repairs, approved => Assert.Equal([approved], repairs.Where(new Plan([approved], []).Covers)));
    }

    [Fact]
    public async Task A_repair_is_compared_again_under_the_identity_lock()
    {
        using var pair = new DeployedPair();
        Inflict(pair, s_faults[0]);
        var run = await pair.ObserveAsync();
        var executor = s_phase.Create(run);
        await executor.ObserveAsync(Cancel);
        var actions = s_phase.Plan(run.Wanted, run.Facts.Snapshot());

        Inflict(pair, s_faults[2]);
        var error = await Assert.ThrowsAsync<SlipwayException>(() => executor.ApplyAsync(actions, Cancel));

        Assert.Equal(FailureReason.NotApproved, error.Reason);
        Assert.Contains("record w1 as the holder", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_daemon_makes_only_the_repair_that_it_has_judged()
    {
        using var pair = new DeployedPair();
        var validator = Validator with { Failover = FailoverMode.On };
        Inflict(pair, s_faults[0]);
        var access = PairAccess.For(await pair.ObserveAsync());
        var (judged, asked) = await pair.World.Time.AskAsync(() => access.ObserveAsync(validator, Cancel));
        List<ValidatorNotification> notifications = [];

        Inflict(pair, s_faults[3]);
        await new HolderRecordRepairer(notifications.Add).RepairAsync(validator, pair.World.Operations(), judged, asked, Cancel);

        Assert.Empty(notifications);
        Assert.Equal(s_faults[3].Term, (await access.ObserveAsync(validator, Cancel)).Term);
    }

    private static void Inflict(DeployedPair pair, (string W1, string W2, long Term, string Repair) fault)
    {
        pair.WriteRecord("w1", fault.W1);
        pair.WriteRecord("w2", fault.W2);
        pair.SetTerm(fault.Term);
    }
}
