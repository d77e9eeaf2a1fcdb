using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Verifies at the end of an operator's 'up' or 'rollback' that every validator that is expected to vote does vote.</summary>
internal sealed class VoteConditions(
    DesiredState desired,
    PairAccess pairs,
    Func<IReadOnlyList<NodeSpec>, CancellationToken, Task<IReadOnlyList<ValidatorReport>>> survey,
    RunLog log,
    RunClock clock,
    bool failsAnyway,
    bool planWarnsOfStops
) : Phase
{
    /// <summary>
    /// How long a validator may be seen not voting. This is longer than a concurrent switch or the kubelet's first container restart.
    /// </summary>
    private static readonly TimeSpan s_longestSilence = TimeSpan.FromSeconds(15);

    /// <summary>Creates the conditions for 'up'. A run that skipped a node fails anyway, so it does not wait for votes.</summary>
    public static VoteConditions For(RunContext run) => Create(run, failsAnyway: run.Wanted.LeftOut.Count > 0, planWarnsOfStops: true);

    /// <summary>Creates the conditions for a rollback, which can succeed without the nodes that were down when it was planned.</summary>
    public static VoteConditions ForRollback(RunContext run) => Create(run, failsAnyway: run.Skipped is not null, planWarnsOfStops: false);

    /// <summary>Returns no conditions for the daemon or a run on selected nodes, because neither changes a validator.</summary>
    public override Verification Verify() =>
        new(
            [
                .. from validator in desired.Spec.Validators
                where validator.VoteAccount is not null && clock.Options.Supervisor is null && desired.Scope is null && !failsAnyway
                let silence = new Streak(s_longestSilence)
                select new Condition($"{validator.Name} votes", null, token => JudgeAsync(validator, silence, token)),
            ],
            clock.Options.ReadyTimeout
        );

    private static VoteConditions Create(RunContext run, bool failsAnyway, bool planWarnsOfStops) =>
        new(
            run.Wanted,
            PairAccess.For(run),
            (nodes, token) => ValidatorSurvey.AskAsync(run, nodes, token),
            run.Log,
            run.Clock,
            failsAnyway,
            planWarnsOfStops
        );

    private async Task<Verdict> JudgeAsync(ValidatorSpec validator, Streak silence, CancellationToken cancellationToken)
    {
        var (pair, asked) = await clock.AskAsync(() => pairs.ObserveAsync(validator, cancellationToken));
        if (await TryAcceptAsync(pair, cancellationToken) is { } accepted)
        {
            return accepted;
        }

        if (clock.Options.Drain.RestartWindow.SkipCatchUp)
        {
            return Excuse(pair, "--skip-catch-up does not wait for it");
        }

        var reports = await survey([.. desired.ActiveNodes.Where(node => validator.Nodes.Contains(node.Name))], cancellationToken);
        if (reports.Any(report => report.ClusterHalted))
        {
            return Excuse(pair, "the Solana cluster has halted");
        }

        // Do not wait if a spare has caught up, because a switch restores voting sooner.
        var isOnItsWay = reports.Any(IsCatchingUp) && reports.All(report => report.State != ValidatorState.CaughtUp);
        var condition = ValidatorCondition.DecideAll([validator], reports, []).FirstOrDefault(one => one.Name == validator.Name);
        var reason = condition?.Fault is { } fault ? $"{condition.Title}: {fault.Cause}" : $"{validator.Name} is not seen to vote";
        return (silence.HasHeld(asked, !isOnItsWay), condition?.State) switch
        {
            (false, _) => Verdict.Waiting(reason),
            (true, VotingState.VotingWithSpare or VotingState.VotingWithoutSpare) => Verdict.Met,
            _ => Verdict.Failed(reason, cause: FailureReason.Unfit) with { Step = condition?.Fault?.Step },
        };
    }

    /// <returns>Null if the pair is expected to vote, but no holder is seen to vote.</returns>
    private async Task<Verdict?> TryAcceptAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (pair.Voter is not { Node: var holder })
        {
            return pair switch
            {
                { IsStoppedOnPurpose: true } => Excuse(pair, StopMarks.Reason, isInPlan: planWarnsOfStops),
                { HasSecret: false, HasHadHolder: false } => Verdict.Skipped("it has no Secret yet"),
                _ => null,
            };
        }

        var rpc = pairs.FindRpc(pair, holder);
        if (await rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken) is { HasStake: false })
        {
            return Excuse(pair, "its vote account has no stake in this epoch");
        }

        return await rpc.AskStatusAsync(cancellationToken) switch
        {
            { State: ValidatorState.CaughtUp, IsDelinquent: false } => Verdict.Met,
            { Halt: not null } => Excuse(pair, "the Solana cluster has halted"),
            _ => null,
        };
    }

    private static bool IsCatchingUp(ValidatorReport report) =>
        report switch
        {
            { Starting: true } or { Pod.State: "pending" } => true,

            // A healthy client's replay is never this far behind. So its votes are lagging, which is not the same as catching up.
            { Healthy: true, SlotsBehind: > CatchUp.HealthyBehind } => false,
            _ => report is { State: ValidatorState.Behind, Stuck: false },
        };

    private Verdict Excuse(PairObservation pair, string reason, bool isInPlan = false)
    {
        var warning = $"{pair.Name} is not seen to vote: {reason}";
        if (isInPlan)
        {
            log.RepeatWarning(warning);
        }
        else
        {
            log.Notice(warning, warning: true);
        }

        return Verdict.Skipped(reason);
    }
}
