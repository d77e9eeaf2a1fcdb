using Slipway.Core.Reporting;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// Starts stopped validators. Each pod reads from the holder record on its ledger disk whether it starts with the staked identity. If the
/// holder's disks were emptied, a switch assigns the identity again.
/// </summary>
internal sealed class ValidatorStart(
    ICluster kubernetes,
    PairAccess pairs,
    IdentitySwitch identities,
    NextPodFactsReader successors,
    NextPodCheck check,
    ValidatorGate gate,
    LastingFaultDetector troubles,
    WorkPods pods,
    RunLog log,
    RunClock clock
)
{
    public static ValidatorStart For(RunContext run) =>
        new(
            run.Kubernetes,
            PairAccess.For(run),
            IdentitySwitch.For(run),
            NextPodFactsReader.For(run),
            NextPodCheck.For(run),
            ValidatorGate.For(run),
            LastingFaultDetector.For(run),
            WorkPods.For(run),
            run.Log,
            run.Clock
        );

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    public async Task<IReadOnlyList<WorkStep>> PlanAsync(IReadOnlyList<WorkTarget> targets, CancellationToken cancellationToken)
    {
        List<WorkStep> steps = [];
        foreach (var target in targets.Where(target => target.Set.IsScaledToZero))
        {
            await ThrowIfCannotStartAsync(target, targets, cancellationToken);
            steps.Add(
                new(Describe(target), token => StartAsync(target, token))
                {
                    AwaitResult = token => Options.SkipCatchUp ? Task.CompletedTask : gate.AwaitUpAsync(target.Node, token),
                }
            );
        }

        // Include nodes that are already running, so that repeating the command finishes an interrupted start.
        foreach (var own in targets.GroupBy(target => target.Set.Pair))
        {
            if (
                own.First().Set.Voter is { } validator
                && await pairs.ObserveAsync(validator, cancellationToken) is { Voter: null, Recorded: null }
            )
            {
                steps.Add(new(DescribeIdentity(validator), token => RestoreHolderAsync(validator, [.. own], token)));
            }
        }

        return steps;
    }

    private static PlannedAction Describe(WorkTarget target)
    {
        var template = target.Set.Template;
        return PlannedAction.Execute(target.Name, $"start its validator with {template.Image}") with
        {
            Intent = new(ActionVerb.StartValidator, $"{template.Image}"),
            Consequences =
            [
                "it starts with the current settings of its StatefulSet; to apply a changed spec, run 'slipway up' first",
                template.ObeysRecord
                    ? "it starts with the staked identity only if it is still the holder, and was not emptied"
                    : "it runs with the identity in its Secret, which must run nowhere else",
            ],
        };
    }

    private static PlannedAction DescribeIdentity(ValidatorSpec validator) =>
        PlannedAction.Execute(
            ValidatorObjects.TargetOf(validator.Name),
            "find the holder; if it was emptied, the node that catches up first gets the staked identity"
        ) with
        {
            TargetKind = TargetKind.KubernetesObject,
            Consequences = ["the identity must run nowhere else"],
        };

    private async Task ThrowIfCannotStartAsync(WorkTarget target, IReadOnlyList<WorkTarget> all, CancellationToken cancellationToken)
    {
        target.ThrowIfWorkedOn();
        if (target.Set.StopMark == StopMarks.Emptying)
        {
            throw target.Refuse("its disks may be only half emptied", $"first run 'slipway validator empty {target.Name}' again");
        }

        ThrowIfSecondHolder(target, all, await kubernetes.ValidatorsAsync(cancellationToken));
        if ((await successors.GatherAsync(target.Node, target.Set, StartMoment.Now, cancellationToken)).FindObstacle() is { } obstacle)
        {
            throw target.Refuse(obstacle.Cause, obstacle.Step);
        }
    }

    /// <summary>Checks the target against each validator that will be running once all targets have started.</summary>
    private static void ThrowIfSecondHolder(WorkTarget target, IReadOnlyList<WorkTarget> targets, IReadOnlyList<StatefulSetView> sets)
    {
        var started = StopMarks.Scale(target.Set, 1);
        var afterStart = sets.Select(set => targets.Any(named => named.Set.Id == set.Id) ? StopMarks.Scale(set, 1) : set);
        foreach (var other in afterStart.Where(set => !set.IsScaledToZero))
        {
            // Check in both directions, because either StatefulSet's pod may ignore its holder record and start with the staked identity.
            ThrowIfConflicts(started, other);
            ThrowIfConflicts(other, started);
        }

        void ThrowIfConflicts(StatefulSetView set, StatefulSetView rival)
        {
            if (SecondHolders.Find(set, [rival]) is { } conflict)
            {
                throw target.Refuse($"{set.Id} {conflict.Cause}", conflict.Step);
            }
        }
    }

    private async Task StartAsync(WorkTarget target, CancellationToken cancellationToken)
    {
        await pods.RemoveAsync(target, cancellationToken);
        await check.PrepareStartAsync(target.Set, cancellationToken);
        await kubernetes.PatchAsync(target.Set.Id, StopMarks.CreatePatch(mark: null), dryRun: false, cancellationToken);
    }

    private async Task RestoreHolderAsync(ValidatorSpec validator, List<WorkTarget> started, CancellationToken cancellationToken)
    {
        var pair = await AwaitRecordsAsync(validator, started, cancellationToken);
        if ((pair.Voter ?? pair.Recorded) is { } holder)
        {
            log.Notice($"{holder.Node} is the holder of {pair.Name}");
        }
        else if (Handover.ChooseAfterStart(pair) is { } node)
        {
            await identities.MoveAsync(
                new(validator, node)
                {
                    Reason = "the validator was started",
                    AcceptsAnyHolder = true,
                    Alternatives = [.. pair.Members.Select(member => member.Node)],
                    Silent = [.. pair.Members.Where(member => member.IsStopped)],
                },
                cancellationToken
            );
        }
        else
        {
            var command = $"slipway validator switch {pair.Name} --to {started[0].Name}";
            log.Notice($"no node is seen to vote for {pair.Name}; start its holder, or run '{command}'", warning: true);
        }
    }

    /// <summary>Waits until a holder is seen, or all pods that were started have reported their records.</summary>
    private async Task<PairObservation> AwaitRecordsAsync(
        ValidatorSpec validator,
        List<WorkTarget> started,
        CancellationToken cancellationToken
    )
    {
        PairObservation? pair = null;
        var node = started[0].Node;
        await clock.RetryUntilAsync(
            Options.Timeout,
            FindReasonAsync,
            found => ValidatorGateMessages.StaysBehind(node, Options.Timeout, found),
            cancellationToken
        );
        return pair!;

        async Task<string?> FindReasonAsync(CancellationToken token)
        {
            pair = await pairs.ObserveAsync(validator, token);
            var unresponsive = started.Find(target => pair.On(target.Name)?.Problem is not null);
            if ((pair.Voter ?? pair.Recorded) is not null || unresponsive is null)
            {
                return null;
            }

            node = unresponsive.Node;
            var (trouble, asked) = await clock.AskAsync(() => troubles.FindAsync(node.Name, token));
            if (trouble is not null && troubles.Lasts(node.Name, trouble, asked))
            {
                throw ValidatorGateMessages.StaysDown(node, trouble);
            }

            log.ReportWait(node, "waiting until its pod runs", Options.Timeout);
            return pair.On(node.Name)!.Problem;
        }
    }
}
