using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Every change of who holds a staked identity starts here, and is made under that validator's lock.</summary>
internal sealed class IdentitySwitch(
    PairAccess pairs,
    SwitchSteps steps,
    SwitchWaits waits,
    TargetObstacles obstacles,
    HolderLadder ladder,
    IdentityLock locks,
    SwitchHistory history,
    RunLog log,
    RunClock clock
)
{
    public static IdentitySwitch For(RunContext run)
    {
        var steps = new SwitchSteps(new(run.Desired.Spec.Policies, run.Kubernetes), run.Kubernetes, run.Effects, run.Log, run.Clock.Time);
        return new(
            PairAccess.For(run),
            steps,
            SwitchWaits.For(run),
            new(PairAccess.For(run), run.Kubernetes, run.Clock),
            new(steps, run.Kubernetes, run.Effects, run.Log, run.Clock.Time),
            run.Identities,
            new(run.Kubernetes),
            run.Log,
            run.Clock
        );
    }

    /// <returns>False when it has found the identity at its place.</returns>
    public async Task<bool> MoveAsync(SwitchRequest request, CancellationToken cancellationToken)
    {
        var notes = new SwitchNotes(request, history, log, clock.Time);
        var course = new SwitchCourse(request, clock);
        var moves = new SwitchMoves(request, course, pairs, steps, waits, ladder, log, clock);
        await using var loop = new SwitchLoop(request, course, moves, pairs, waits, obstacles, locks, notes, log, clock);
        try
        {
            await (request.Failover?.SuperviseAsync(loop.RunAsync, cancellationToken) ?? loop.RunAsync(cancellationToken));
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested && !error.IsBusy)
        {
            var result = error.Kind switch
            {
                SwitchFault.VotesElsewhere => SwitchResult.VotedElsewhere,
                _ when !course.HasTaken => SwitchResult.Abandoned,
                SwitchFault.Unconfirmed => SwitchResult.Unfinished,
                _ => SwitchResult.Failed,
            };
            await notes.EndAsync(result, course.Holder, cancellationToken);
            throw;
        }

        await notes.EndAsync(SwitchResult.Done, course.Holder, cancellationToken);
        return course.HasTaken;
    }

    /// <summary>Gives an identity without a holder to a node. It waits for every member, and leaves a holder that shows up alone.</summary>
    public Task GiveAsync(ValidatorSpec validator, string target, CancellationToken cancellationToken) =>
        MoveAsync(
            new(validator, target)
            {
                AcceptsAnyHolder = true,
                Alternatives = validator.Nodes,
                Reason = "the identity had no holder",
            },
            cancellationToken
        );

    /// <summary>Before a node goes down: moves the identity to its spare, if the node has it or has begun to hand it over.</summary>
    public async Task MoveAwayAsync(ValidatorSpec validator, string node, CancellationToken cancellationToken)
    {
        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var spare = pair.On(validator.Nodes.First(other => other != node));
        if (Handover.Find(pair).Source?.Node != node || spare is null || (spare.Pod is not null && !Handover.ObeysRecord(spare)))
        {
            return;
        }

        if (
            !clock.Options.Drain.RestartWindow.SkipCatchUp
            || await pairs.FindRpc(pair, spare.Node).AskStatusAsync(cancellationToken) is { State: ValidatorState.CaughtUp }
        )
        {
            await MoveAsync(new(validator, spare.Node) { Reason = $"{node} was about to go down" }, cancellationToken);
        }
    }

    public async Task<bool> IsHolderAsync(ValidatorSpec validator, string node, CancellationToken cancellationToken) =>
        (await pairs.ObserveAsync(validator, cancellationToken)).Voter?.Node == node;

    /// <summary>Mends a <see cref="RecordFault"/>, and gives a record to a holder that 'validator manifest' has made.</summary>
    /// <returns>The fault that it has mended; null for none.</returns>
    public async Task<RecordFault?> SettleAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var fault = RecordFault.Find(pair);
        if (fault is { NeedsPerson: true })
        {
            return null;
        }

        await (
            pair.Rival is { } rival
                ? ladder.EndAsync(pair, rival, pair.NewestTerm, new(), cancellationToken)
                : steps.RecordAsync(pair, cancellationToken)
        );
        await ladder.UnblockHolderAsync(pair, cancellationToken);
        return fault;
    }

    /// <summary>
    /// Closes the entry of a switch that did not end well, now that the validator works. Its holder may still lack a record.
    /// </summary>
    /// <returns>The entry that it has closed; null for none.</returns>
    /// <exception cref="SlipwayException">The holder is not seen to work.</exception>
    public async Task<SwitchEntry?> NoteRecoveryAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        if (await history.FindLastAsync(validator, cancellationToken) is not { } last || !last.IsOpen())
        {
            return null;
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var witness = Handover.ChooseTarget(pair, validator.Nodes);

        // A client that catches up replays old votes.
        if (
            pair.IsSeenVacant
            && await pairs.FindRpc(pair, witness).AskStatusAsync(cancellationToken) is { State: ValidatorState.CaughtUp }
            && await waits.SeesVotesAsync(pair, witness, cancellationToken)
        )
        {
            await history.UpdateAsync(validator, last with { Result = SwitchResult.VotedElsewhere }, cancellationToken);
        }
        else if (
            pair.Voter?.Node is { } holder
            && RecordFault.Find(pair) is null or { Kind: RecordFaultKind.LostTerm or RecordFaultKind.RevokedVoter }
        )
        {
            await steps.RecordAsync(pair, cancellationToken);

            // The vote that the caller has seen may have been the last one of the former holder.
            await waits.AwaitVotesAsync(pair, holder, canGoBack: true, cancellationToken);
            await history.UpdateAsync(validator, last with { HasRecovered = true }, cancellationToken);
            return last;
        }

        return null;
    }

    /// <summary>Revokes the records of all terms before this one, unless a switch has done so meanwhile.</summary>
    public async Task RevokeAsync(ValidatorSpec validator, long term, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        await steps.RaiseTermAsync(await pairs.ObserveAsync(validator, cancellationToken), term, cancellationToken);
    }

    /// <summary>Takes the identity from all members for good. Those that cannot be asked are only revoked.</summary>
    public async Task RetireAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var term = steps.NextTerm(pair);
        await steps.RaiseTermAsync(pair, term, cancellationToken);
        foreach (var member in pair.Members.Where(member => member.Identity is not null))
        {
            try
            {
                // The identity may run elsewhere from now on, so no term vouches for this vote history.
                var (released, _) = await steps.ReleaseAsync(pair, member, member.Node, 0, null, cancellationToken);
                await steps.MarkSparesAsync(pair, [released], term, cancellationToken);
            }
            catch (SlipwayException error) when (error.Kind is SwitchFault.Refused)
            {
                await ladder.EndAsync(pair with { Term = term }, member, term, new(), cancellationToken);
            }
        }
    }
}

/// <summary>A request says where an identity is to go, and what the switch may do to get it there.</summary>
/// <param name="Target">The name of a node of the validator.</param>
internal sealed record SwitchRequest(ValidatorSpec Validator, string Target)
{
    /// <summary>The status page shows this.</summary>
    public string Reason { get; init; } = "an operator asked for it";

    /// <summary>This is null unless the daemon has started the switch by itself.</summary>
    public IFailoverGuard? Failover { get; init; }

    /// <summary>A holder that shows up by itself keeps the identity.</summary>
    public bool AcceptsAnyHolder { get; init; }

    /// <summary>A member that is silent is ended. Otherwise it is waited for, unless this switch has made a holder let go.</summary>
    public bool EndsSilent { get; init; }

    /// <summary>The plan has found these members silent, so they get no more time to answer.</summary>
    public IReadOnlyList<PairMember> Silent { get; init; } = [];

    /// <summary>When the plan found them so.</summary>
    public Moment? PlannedAt { get; init; }

    /// <summary>While nobody votes and the target is not ready, one of these nodes that is ready takes its place.</summary>
    public IReadOnlyList<string> Alternatives { get; init; } = [];

    /// <summary>An operator has confirmed that these machines are switched off.</summary>
    public IReadOnlyList<string> SwitchedOff { get; init; } = [];

    /// <summary>The plan has found that the target is <see cref="MemberState.Stuck"/>.</summary>
    public bool IsTargetStuck { get; init; }

    /// <summary>The plan has found that the target is the rightful holder, and is restarting or may be about to.</summary>
    public bool IsTargetRestarting { get; init; }

    /// <summary>The plan has found that the target is a spare whose client hangs.</summary>
    public bool IsTargetHung { get; init; }

    /// <summary>The plan has found that the holder answers, although its pod was deleted.</summary>
    public bool LeavesEndingPod { get; init; }

    /// <summary>For a switch by hand, the last step of the ladder is the operator's word.</summary>
    public LadderRights FindRights(PairObservation pair, PairMember member) =>
        Failover?.FindRights(pair, member)
        ?? new() { CutPowerAsync = SwitchedOff.Contains(member.Node) ? (_, _, _) => Task.CompletedTask : null };
}

/// <summary>
/// A failover does for a switch what an operator would: it judges that the holder does not work, and switches machines off.
/// </summary>
internal interface IFailoverGuard
{
    /// <summary>The node that the identity leaves; null when it is not known.</summary>
    string? From { get; }

    /// <inheritdoc cref="LookOptions.Suspects"/>
    IReadOnlyList<string> Suspects { get; }

    /// <summary>Runs the switch, and stops it when its target fails.</summary>
    /// <exception cref="SlipwayException">The switch has failed, or was stopped.</exception>
    Task SuperviseAsync(Func<CancellationToken, Task> runSwitch, CancellationToken cancellationToken);

    /// <summary>Checks each look before the first move, since another run may have had the lock meanwhile.</summary>
    /// <exception cref="SlipwayException">The look does not show the outage.</exception>
    void ThrowIfOver(PairObservation pair);

    /// <summary>Announces the failover. The caller holds the validator's lock, and is about to make a move.</summary>
    void Begin();

    /// <summary>This check is the last thing before a member that may be the holder is ended or told to let go.</summary>
    /// <exception cref="SlipwayException">The member is not seen to fail at this moment.</exception>
    Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken);

    LadderRights FindRights(PairObservation pair, PairMember member);
}
