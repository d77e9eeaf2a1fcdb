using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>Stops validators. Voting ends only if the operator has named all nodes of a validator (invariant 6).</summary>
internal sealed class ValidatorStop(
    ICluster kubernetes,
    PairAccess pairs,
    IdentitySwitch identities,
    IdentityLock locks,
    WorkPods pods,
    ClientLogKeeper crashes
)
{
    public static ValidatorStop For(RunContext run) =>
        new(run.Kubernetes, PairAccess.For(run), IdentitySwitch.For(run), run.Identities, WorkPods.For(run), ClientLogKeeper.For(run));

    public async Task<IReadOnlyList<WorkStep>> PlanAsync(IReadOnlyList<WorkTarget> targets, CancellationToken cancellationToken)
    {
        List<WorkStep> steps = [];
        foreach (var target in targets.Where(target => !target.IsStopped || target.Pod is not null || WorkPod.IsActive(target.Work)))
        {
            var step = target.IsStopped ? PlanRest(target) : await PlanStopAsync(target, targets, cancellationToken);
            steps.Add(step with { AwaitResult = token => pods.AwaitEndAsync(target, target.Set.PodId, token) });
        }

        return steps;
    }

    private WorkStep PlanRest(WorkTarget target)
    {
        var action = WorkPod.IsActive(target.Work)
            ? PlannedAction.Execute(target.Name, "end the program that works on its disks").To(ActionVerb.EndProgram)
            : PlannedAction.Execute(target.Name, "wait until its validator has stopped").To(ActionVerb.AwaitStop);
        return new(action, token => pods.RemoveAsync(target, token));
    }

    private async Task<WorkStep> PlanStopAsync(WorkTarget target, IReadOnlyList<WorkTarget> all, CancellationToken cancellationToken)
    {
        const string VotesEnd = "if this node is the holder, voting stops and leader slots are missed; the staked identity does not move";
        if (target.Set.Voter is not { } validator)
        {
            string[] loss = target.Set.VoteAccount is null ? [] : [VotesEnd];
            return new(Describe("stop its validator at once", loss).To(ActionVerb.StopValidator), token => MarkAsync(target, token));
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        if (pair.Members.FirstOrDefault(member => all.All(named => named.Name != member.Node)) is not { } other)
        {
            return new(Describe($"stop {pair.Name} at once", VotesEnd).To(ActionVerb.StopValidator, pair.Name), token =>
                StopWholeAsync(target, validator, token)
            );
        }

        if (Handover.Find(pair).Source?.Node != target.Name || other.IsStopped)
        {
            ThrowIfMayHold(target, pair);
            var stop = Describe($"stop the spare of {pair.Name}", NoSpare(other)).To(ActionVerb.StopSpare, pair.Name);
            return new(stop, token => StopSpareAsync(target, validator, token));
        }

        var wait = $"it waits until {other.Node} has caught up, and no leader slot is near";
        var move = Describe($"move the staked identity to {other.Node}, then stop {pair.Name} here", wait, NoSpare(other));
        return new(move.To(ActionVerb.SwitchAndStop, other.Node), async token =>
        {
            await identities.MoveAsync(new(validator, other.Node) { Reason = "the holder was about to be stopped" }, token);
            await StopSpareAsync(target, validator, token);
        });

        static string NoSpare(PairMember other) => $"{other.Node} has no spare in the meantime";

        PlannedAction Describe(string summary, params string[] consequences) =>
            PlannedAction.Execute(target.Name, summary) with
            {
                Consequences = [.. consequences, $"it stays stopped until you {StopMarks.StartHint(target.Name)}"],
            };
    }

    private async Task StopWholeAsync(WorkTarget target, ValidatorSpec validator, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        await MarkAsync(target, cancellationToken);
    }

    /// <summary>Stops a spare. Its role is checked again under the identity lock, because a switch may run concurrently.</summary>
    private async Task StopSpareAsync(WorkTarget target, ValidatorSpec validator, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        ThrowIfMayHold(target, await pairs.ObserveAsync(validator, cancellationToken));
        await MarkAsync(target, cancellationToken);
    }

    private async Task MarkAsync(WorkTarget target, CancellationToken cancellationToken)
    {
        await crashes.KeepIfCrashedAsync(target.Name, cancellationToken);
        await kubernetes.PatchAsync(target.Set.Id, StopMarks.CreatePatch(StopMarks.Stopped), dryRun: false, cancellationToken);
        await pods.RemoveAsync(target, cancellationToken);
    }

    private static void ThrowIfMayHold(WorkTarget target, PairObservation pair)
    {
        if (
            pair.On(target.Name) is not { } member
            || Handover.IsHeldWithout(member, pair)
            || Handover.StateOf(pair, member) is MemberState.Starting or MemberState.Spare or MemberState.Released
        )
        {
            return;
        }

        var role = $"it {(member == pair.Voter ? "is" : "may be")} the holder of {pair.Name}";
        var whole = $"to end the votes, run 'slipway validator stop {pair.Name}'";
        throw pair.Members.FirstOrDefault(other => other != member) switch
        {
            null => target.Refuse(role, whole),
            { IsStopped: true, Node: var spare } => target.Refuse(
                $"{role}, and its spare is stopped",
                $"first {StopMarks.StartHint(spare)}; {whole}"
            ),
            { Node: var spare } => target.Refuse(role, $"first run 'slipway validator switch {pair.Name} --to {spare}'; {whole}"),
        };
    }
}
