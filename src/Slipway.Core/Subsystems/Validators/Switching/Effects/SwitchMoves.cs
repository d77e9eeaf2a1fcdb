using System.Diagnostics;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Executes the moves of a switch, which transfers a validator's staked identity from the node that has it (the holder) to another node
/// (the target). Each <see cref="SwitchMove"/> is a sequence of steps and waits. The caller must hold the validator's lock.
/// </summary>
internal sealed class SwitchMoves(
    SwitchRequest request,
    SwitchProgress course,
    PairAccess pairs,
    SwitchSteps steps,
    SwitchWaits waits,
    HolderTerminator ladder,
    RunLog log,
    RunClock clock
)
{
    /// <summary>The maximum number of terminations in one switch: two for each of the two nodes.</summary>
    private const int MaxEnds = 4;

    private readonly VacancyWatch _vacancy = new(waits, clock);

    /// <summary>
    /// The time at which the original holder was asked to give up the identity; null if the switch began with another move.
    /// </summary>
    private Moment? _firstReleasedAt;

    private string Target => course.Target;

    public Task<MoveResult> MakeAsync(
        SwitchMove move,
        PairObservation pair,
        PairMember target,
        PairMember? other,
        CancellationToken cancellationToken
    ) =>
        move switch
        {
            SwitchMove.RestartHungTarget => TerminateAsync(pair, target, pair.Term, cancellationToken),
            SwitchMove.EndTarget => EndTargetAsync(pair, other, cancellationToken),
            SwitchMove.EndOther => EndAsync(pair, other!, cancellationToken),
            SwitchMove.DisplaceOther => DisplaceAsync(pair, other!, cancellationToken),
            SwitchMove.Free => FreeAsync(pair, target, cancellationToken),
            SwitchMove.HandOver => HandOverAsync(pair, other!, cancellationToken),
            SwitchMove.Take => TakeAsync(pair, target, cancellationToken),
            SwitchMove.Finish => FinishAsync(pair, cancellationToken),
            _ => throw new UnreachableException(),
        };

    private async Task<MoveResult> HandOverAsync(PairObservation pair, PairMember holder, CancellationToken cancellationToken)
    {
        var term = steps.NextTerm(pair);

        // If the handover fails, a client may have to be terminated and its holder record revoked, which requires a write to the
        // validator's ConfigMap. So check before the first move that Kubernetes would accept that write. A failover, or a switch that has
        // already begun, proceeds without the check: a holder that gives up the identity itself needs no revocation.
        if (request.Policy.ChecksTermBeforeHandover && !course.HasBegun)
        {
            await steps.CheckTermAsync(pair, term, cancellationToken);
        }

        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, holder, Target), term, cancellationToken);
        var target = await steps.PrepareAsync(pair, pair.On(Target)!, term, cancellationToken);
        var isUrgent = course.FirstFailure is not null || request.Policy.UsesShortLeaderMargin;
        var (window, obstacle) = await waits.AwaitWindowAsync(pair, Target, isUrgent, cancellationToken);
        if (window is null)
        {
            return new MoveResult.Waiting(obstacle!);
        }

        using var take = await steps.ConnectForTakeAsync(pair, target, term, window, cancellationToken);
        await request.Guard.ConfirmAsync(pair, holder, cancellationToken);

        // This is the last chance to cancel. No node votes from when the holder gives up the identity until the target takes it, so Ctrl-C
        // must not interrupt those steps.
        cancellationToken.ThrowIfCancellationRequested();
        NoteRelease(holder);
        var (_, history) = await steps.ReleaseAsync(pair, holder, Target, term, window.ForRelease(), CancellationToken.None);
        course.Holder = null;

        // Take the identity immediately only if the holder returned a vote history and the target will use the same identity. Otherwise the
        // target must first watch the vote account to confirm that no machine still votes. The next move, Take, does that.
        if (history.Count > 0 && pair.IdentityFor(target) == pair.Identity)
        {
            course.HasTaken = true;
            await steps.TakeAsync(pair, take, history, _firstReleasedAt);
        }

        return MoveResult.ObserveAgain;
    }

    /// <summary>Notes that the holder is about to give up the identity.</summary>
    private void NoteRelease(PairMember holder)
    {
        _vacancy.NoteRelease();

        // This comes before NoteMove, which sets HasBegun.
        if (!course.HasBegun)
        {
            _firstReleasedAt = clock.Now;
        }

        course.NoteMove();
        course.AllowTurningBackTo(holder.Node);
    }

    /// <summary>Gives the target an identity that no member holds, once it is certain that no machine votes with it.</summary>
    private async Task<MoveResult> TakeAsync(PairObservation observed, PairMember target, CancellationToken cancellationToken)
    {
        // A resumed switch reuses its term (the switch counter in the holder records). Equal terms show that the records of the previous
        // holder and the target belong to the same switch.
        var source = Handover.Find(observed).Source;
        var term = source?.Record?.Term ?? steps.NextTerm(observed);

        // The operator may be replacing the validator's identity key. If the target's Secret already contains the new key, the target takes
        // the new identity instead of the old one.
        var pair = observed with { Identity = observed.IdentityFor(target) };
        var prepared = await PrepareTakeAsync(pair, source, target, term, cancellationToken);
        var (window, obstacle) = await _vacancy.AwaitAsync(pair, prepared, cancellationToken);
        if (obstacle is not null)
        {
            return new MoveResult.Waiting(obstacle);
        }

        if (await HasEndedMemberReturnedAsync(pair, cancellationToken))
        {
            return MoveResult.ObserveAgain;
        }

        using var take = await steps.ConnectForTakeAsync(pair, prepared.Target, term, window, cancellationToken);
        course.NoteMove();
        course.HasTaken = true;
        await steps.TakeAsync(pair, take, prepared.History, _firstReleasedAt);
        return MoveResult.ObserveAgain;
    }

    /// <summary>
    /// True if a terminated member claims the identity again. A kubelet with a stale copy of the ConfigMap may have restarted it as the
    /// holder.
    /// </summary>
    private async Task<bool> HasEndedMemberReturnedAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var ended = pair.Members.Where(member => course.Memory.FindEnd(member) == TerminationOutcome.PodEnded);
        return await pairs.AnyClaimsIdentityAsync(pair, ended, cancellationToken);
    }

    /// <summary>
    /// Records the uninvolved members as spares, prepares the target, and makes the previous holder give up the identity and return its
    /// vote history.
    /// </summary>
    private async Task<PreparedTake> PrepareTakeAsync(
        PairObservation pair,
        PairMember? source,
        PairMember target,
        long term,
        CancellationToken cancellationToken
    )
    {
        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, source, Target), term, cancellationToken);
        if (source is null)
        {
            var withoutHistory = await steps.PrepareAsync(pair, target, term, cancellationToken);
            return new(withoutHistory, PreviousRecord: target.Record, HasSource: false, History: []);
        }

        // The target is itself the previous holder, so it takes the identity back and needs no prepare step. The release step returns the
        // target's own vote history.
        if (source == target)
        {
            course.NoteSource(target.Node);
            var (released, ownHistory) = await steps.ReleaseAsync(pair, target, Target, term, window: null, cancellationToken);
            return new(released, PreviousRecord: target.Record, HasSource: true, ownHistory);
        }

        var prepared = await steps.PrepareAsync(pair, target, term, cancellationToken);
        course.NoteSource(source.Node);
        var (releasedSource, history) = await steps.ReleaseAsync(pair, source, Target, term, window: null, cancellationToken);

        // The previous holder is normally on another node. It is on the target's node only if that node has a second StatefulSet.
        var taker = source.Node == Target ? releasedSource : prepared;
        return new(taker, PreviousRecord: target.Record, HasSource: true, history);
    }

    private async Task<MoveResult> FreeAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var term = steps.NextTerm(pair);
        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, source: null, Target), term, cancellationToken);
        course.NoteMove();
        try
        {
            await steps.ReleaseAsync(pair, target, Target, term, window: null, cancellationToken);
            return MoveResult.ObserveAgain;
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.Refused)
        {
            return await EndAsync(await pairs.ObserveAsync(request.Validator, cancellationToken), target, cancellationToken);
        }
    }

    private async Task<MoveResult> DisplaceAsync(PairObservation pair, PairMember other, CancellationToken cancellationToken)
    {
        await steps.PrepareAsync(pair, pair.On(Target)!, steps.NextTerm(pair), cancellationToken);
        if (request.Policy.WatchesVotesOfUnreachableHolder && !course.HasBegun && other.IsOutOfSight)
        {
            var keepsVoting = await waits.KeepsVotingAsync(pair, Target, cancellationToken);
            if (keepsVoting is null)
            {
                return new MoveResult.Waiting($"its validator does not tell whether {other.Node} still votes");
            }

            if (keepsVoting.Value)
            {
                throw SwitchFailures.SilentButVoting(pair.Name, other, Target);
            }
        }

        return await EndAsync(pair, other, cancellationToken);
    }

    private async Task<MoveResult> EndTargetAsync(PairObservation pair, PairMember? other, CancellationToken cancellationToken)
    {
        var target = pair.On(Target)!;
        if (course.StateOf(pair, target) == MemberState.Silent)
        {
            await ThrowIfTargetMayBeHolderAsync(pair, target, other, cancellationToken);
        }

        return await EndAsync(pair, target, cancellationToken);
    }

    /// <summary>Vetoes the termination of an unresponsive target that may be voting.</summary>
    private async Task ThrowIfTargetMayBeHolderAsync(
        PairObservation pair,
        PairMember target,
        PairMember? other,
        CancellationToken cancellationToken
    )
    {
        // A failover must not terminate its own target, which may have become the holder. ConfirmAsync throws in a failover, and does
        // nothing in other switches. It must be called here: for the target, the TerminationOptions do not include this check.
        await request.Guard.ConfirmAsync(pair, target, cancellationToken);
        if (!course.HasBegun)
        {
            await waits.ThrowIfVotingAsync(pair, target, other, cancellationToken);
        }
    }

    /// <summary>Terminates a member that may have the identity, and revokes its holder record.</summary>
    private async Task<MoveResult> EndAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (course.Memory.Ends == MaxEnds)
        {
            throw SwitchFailures.KeepsFailing(pair.Name, member.Node);
        }

        course.NoteMove();
        if (member == pair.Rival)
        {
            // Several members claim the identity, and this member (the rival) has the oldest claim. It had no right to the identity, so do
            // not make it the fallback, the node that gets the identity back if the switch fails.
            return await TerminateAsync(pair, member, pair.NewestTerm, cancellationToken);
        }

        course.AllowTurningBackTo(member.Node);
        return await TerminateAsync(pair, member, steps.NextTerm(pair), cancellationToken);
    }

    /// <param name="term">The term (the switch counter) to write to the ConfigMap. Holder records with a lower term are revoked.</param>
    private async Task<MoveResult> TerminateAsync(PairObservation pair, PairMember member, long term, CancellationToken cancellationToken)
    {
        var mayWork = course.StateOf(pair, member) is not (MemberState.Taking or MemberState.Hung);
        var rights = request.Guard.FindRights(pair, member) with { MayWork = mayWork };
        var end = await ladder.EndAsync(pair, member, term, rights, cancellationToken);
        course.Memory.NoteEnd(member, term, end);
        if (end == TerminationOutcome.SwitchedOff)
        {
            course.NotePowerCut();
        }

        if (member == pair.Rival)
        {
            await ladder.UnblockHolderAsync(pair, cancellationToken);
        }

        // Raising the term (the switch counter) may also have revoked the record of a holder that keeps running, so renew that record.
        if (pair.Voter is { } voter && voter.Node != member.Node)
        {
            var isRevoked = PairObservation.TermOf(voter) < term;
            if (isRevoked && course.StateOf(pair, voter) == MemberState.Holder)
            {
                await steps.RecordInTermAsync(pair, voter, term, cancellationToken);
            }
        }

        return MoveResult.ObserveAgain;
    }

    private async Task<MoveResult> FinishAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (course.StateOf(pair, pair.Voter) == MemberState.Releasing)
        {
            log.Notice($"{Target} may still let go late; if its votes stop, run: slipway validator switch {pair.Name}", warning: true);
        }

        await steps.RecordAsync(pair, cancellationToken);
        if (course.HasTaken)
        {
            var failsFast = request.Policy.FailsFastWithoutVotes || course.CanTurnBack(pair);
            await waits.AwaitVotesAsync(pair, Target, failsFast, cancellationToken);
        }

        return new MoveResult.Finished();
    }
}
