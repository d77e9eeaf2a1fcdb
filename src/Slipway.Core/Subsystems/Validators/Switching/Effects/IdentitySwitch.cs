using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>The entry point for every change of a staked identity's holder. Each change takes the validator's lock.</summary>
internal sealed class IdentitySwitch(
    PairAccess pairs,
    SwitchSteps steps,
    SwitchWaits waits,
    TargetObstacles obstacles,
    HolderTerminator ladder,
    IdentityLock locks,
    SwitchHistory history,
    RunLog log,
    RunClock clock
)
{
    public static IdentitySwitch For(RunContext run)
    {
        var steps = new SwitchSteps(new(run.Desired.Spec.Policies, run.Kubernetes), run.Kubernetes, run.Effects, run.Log, run.Clock.Time);
        var pairs = PairAccess.For(run);
        return new(
            pairs,
            steps,
            SwitchWaits.For(run),
            new(pairs, run.Kubernetes, run.Clock),
            new(steps, run.Kubernetes, run.Effects, run.Log, run.Clock.Time),
            run.Identities,
            new(run.Kubernetes),
            run.Log,
            run.Clock
        );
    }

    /// <returns>False if no node had to take the identity.</returns>
    public async Task<bool> MoveAsync(SwitchRequest request, CancellationToken cancellationToken)
    {
        var notes = new SwitchHistoryWriter(request, history, log, clock.Time);
        var course = new SwitchProgress(request, clock);
        var moves = new SwitchMoves(request, course, pairs, steps, waits, ladder, log, clock);
        await using var loop = new SwitchLoop(request, course, moves, pairs, waits, obstacles, locks, notes, log, clock);
        try
        {
            await request.Guard.SuperviseAsync(loop.RunAsync, cancellationToken);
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

    /// <summary>
    /// Gives an identity that has no holder to a node. Waits for unresponsive members, and accepts any holder that appears.
    /// </summary>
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

    /// <summary>
    /// Moves the identity to the spare before a node goes down, if the node holds the identity or has begun to hand it over.
    /// </summary>
    public async Task MoveAwayAsync(ValidatorSpec validator, string node, CancellationToken cancellationToken)
    {
        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var spare = pair.On(validator.Nodes.First(other => other != node));
        if (Handover.Find(pair).Source?.Node != node || spare is null)
        {
            return;
        }

        if (spare.Pod is not null && !Handover.ObeysRecord(spare))
        {
            return;
        }

        var waitsForSpare = !clock.Options.Drain.RestartWindow.SkipCatchUp;
        if (waitsForSpare || await pairs.HasCaughtUpAsync(pair, spare.Node, cancellationToken))
        {
            await MoveAsync(new(validator, spare.Node) { Reason = $"{node} was about to go down" }, cancellationToken);
        }
    }

    public async Task<bool> IsHolderAsync(ValidatorSpec validator, string node, CancellationToken cancellationToken) =>
        (await pairs.ObserveAsync(validator, cancellationToken)).Voter?.Node == node;

    /// <summary>Repairs a <see cref="RecordFault"/>, and writes a record for a holder that 'validator manifest' created.</summary>
    /// <param name="approved">The repair that an operator approved, or that the spec allows the daemon to make.</param>
    /// <returns>The repaired fault, or null.</returns>
    /// <exception cref="SlipwayException">NotApproved: the records now need another repair.</exception>
    public async Task<RecordFault?> SettleAsync(ValidatorSpec validator, ActionIntent approved, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        var fault = RecordFault.Find(pair);
        if (fault is { NeedsPerson: true })
        {
            return null;
        }

        if (RecordRepair.Plan(pair) is { } repair && !approved.Covers(repair.Intent))
        {
            throw EffectRecorder.NotApproved(repair);
        }

        if (pair.Rival is { } rival)
        {
            await ladder.EndAsync(pair, rival, pair.NewestTerm, new TerminationOptions(), cancellationToken);
        }
        else
        {
            await steps.RecordAsync(pair, cancellationToken);
        }

        await ladder.UnblockHolderAsync(pair, cancellationToken);
        return fault;
    }

    /// <summary>
    /// Marks the last switch in the history as recovered if it was unsuccessful but the validator votes again. Also writes the holder's
    /// record if it is missing.
    /// </summary>
    /// <returns>The entry that was marked as recovered, or null if there was none.</returns>
    /// <exception cref="SlipwayException">No votes of the holder were observed.</exception>
    public async Task<SwitchEntry?> NoteRecoveryAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        if (await history.FindLastAsync(validator, cancellationToken) is not { } last || !last.IsOpen())
        {
            return null;
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        if (await VotesElsewhereAsync(validator, pair, cancellationToken))
        {
            await history.UpdateAsync(validator, last with { Result = SwitchResult.VotedElsewhere }, cancellationToken);
            return null;
        }

        var isUndisputed = RecordFault.Find(pair)?.Kind is null or RecordFaultKind.LostTerm or RecordFaultKind.RevokedVoter;
        if (pair.Voter is not { } holder || !isUndisputed)
        {
            return null;
        }

        await steps.RecordAsync(pair, cancellationToken);

        // The vote that the caller saw may have been the last vote of the previous holder.
        await waits.AwaitVotesAsync(pair, holder.Node, failsFast: true, cancellationToken);
        await history.UpdateAsync(validator, last with { HasRecovered = true }, cancellationToken);
        return last;
    }

    /// <summary>Checks whether the identity votes although no member has it.</summary>
    private async Task<bool> VotesElsewhereAsync(ValidatorSpec validator, PairObservation pair, CancellationToken cancellationToken)
    {
        // Watch from a node that has caught up, because a client that is catching up replays old votes.
        var witness = Handover.ChooseTarget(pair, validator.Nodes);
        return pair.IsSeenVacant
            && await pairs.HasCaughtUpAsync(pair, witness, cancellationToken)
            && await waits.SeesVotesAsync(pair, witness, cancellationToken);
    }

    /// <summary>
    /// Raises the term (the counter that increases with every switch), which revokes all holder records with a lower term. Does nothing if
    /// a switch has raised it that far meanwhile.
    /// </summary>
    public async Task RevokeAsync(ValidatorSpec validator, long term, CancellationToken cancellationToken)
    {
        await using var held = await locks.AcquireAsync(validator.Name, cancellationToken);
        await steps.RaiseTermAsync(await pairs.ObserveAsync(validator, cancellationToken), term, cancellationToken);
    }

    /// <summary>Permanently removes the identity from all members. For an unreachable member, only its record is revoked.</summary>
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
                // The identity may run elsewhere from now on, which makes this member's vote history stale. Recording 0 as the term (the
                // switch counter) keeps later switches from using that history.
                var (released, _) = await steps.ReleaseAsync(pair, member, member.Node, term: 0, window: null, cancellationToken);
                await steps.MarkSparesAsync(pair, [released], term, cancellationToken);
            }
            catch (SlipwayException error) when (error.Kind is SwitchFault.Refused)
            {
                await ladder.EndAsync(pair with { Term = term }, member, term, new TerminationOptions(), cancellationToken);
            }
        }
    }
}
