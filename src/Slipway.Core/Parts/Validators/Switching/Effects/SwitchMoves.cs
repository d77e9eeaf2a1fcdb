using System.Diagnostics;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Makes the moves of one switch, each from its steps and waits. The caller holds the validator's lock.</summary>
internal sealed class SwitchMoves(
    SwitchRequest request,
    SwitchCourse course,
    PairAccess pairs,
    SwitchSteps steps,
    SwitchWaits waits,
    HolderLadder ladder,
    RunLog log,
    RunClock clock
)
{
    /// <summary>Each of two nodes may be ended twice.</summary>
    private const int MaxEnds = 4;

    /// <summary>For this long after a release, the switch assumes that nobody has started the identity elsewhere.</summary>
    private static readonly TimeSpan s_freshReleaseAge = TimeSpan.FromSeconds(30);

    private Moment? _releasedAt;
    private Moment? _firstReleasedAt;

    /// <summary>The last check that nobody votes with the vacant identity.</summary>
    private Watch? _lastWatch;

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

        // A failover, or a switch that has begun, skips this check, because a holder that releases the identity needs no revocation.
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

        using var take = await steps.StartTakeAsync(pair, target, term, window, cancellationToken);
        await ConfirmOutageAsync(pair, holder, cancellationToken);

        // From here on nobody votes, so Ctrl-C must not come between the two steps.
        cancellationToken.ThrowIfCancellationRequested();
        _releasedAt = clock.Now;
        if (!course.HasBegun)
        {
            _firstReleasedAt = clock.Now;
        }

        course.NoteMove(holder.Node);
        var (_, history) = await steps.ReleaseAsync(pair, holder, Target, term, window.ForRelease(), CancellationToken.None);
        course.Holder = null;

        // Without a vote history for its identity, the target must watch for votes first. The next move, Take, does that.
        if (history.Count > 0 && pair.IdentityFor(target) == pair.Identity)
        {
            course.HasTaken = true;
            await steps.TakeAsync(pair, take, history, _firstReleasedAt);
        }

        return MoveResult.ObserveAgain;
    }

    /// <summary>Gives the target an identity that no member has, once it is certain that nobody votes with it.</summary>
    private async Task<MoveResult> TakeAsync(PairObservation observed, PairMember target, CancellationToken cancellationToken)
    {
        // This check needs the target as it was observed, because preparing the target replaces the record that is compared.
        var silentSince = FindProvenSilence(observed, target);

        // A resumed switch keeps its term, which ties the records of the source and the target together.
        var source = Handover.Find(observed).Source;
        var term = source?.Record?.Term ?? steps.NextTerm(observed);

        // While the validator's identity is being changed, the target takes the new one as soon as its Secret has it.
        var pairWithTargetsIdentity = observed with { Identity = observed.IdentityFor(target) };
        var (prepared, history) = await PrepareTakeAsync(pairWithTargetsIdentity, source, target, term, cancellationToken);

        var vacancy = BeginVacancyWatch(observed.Term, source, prepared, hasHistory: history.Count > 0, silentSince);
        var (window, obstacle) = await waits.AwaitVacancyAsync(pairWithTargetsIdentity, Target, vacancy, cancellationToken);
        if (obstacle is not null)
        {
            return new MoveResult.Waiting(obstacle);
        }

        if (await HasEndedMemberReturnedAsync(pairWithTargetsIdentity, cancellationToken))
        {
            return MoveResult.ObserveAgain;
        }

        using var take = await steps.StartTakeAsync(pairWithTargetsIdentity, prepared, term, window, cancellationToken);
        course.NoteMove(prepared.Node);
        course.HasTaken = true;
        await steps.TakeAsync(pairWithTargetsIdentity, take, history, _firstReleasedAt);
        return MoveResult.ObserveAgain;
    }

    /// <summary>
    /// Creates the vacancy and stores it for <see cref="FindProvenSilence"/>. The wait notes a completed watch in the vacancy, so the next
    /// take finds that result even if the wait then throws.
    /// </summary>
    private Vacancy BeginVacancyWatch(long observedTerm, PairMember? source, PairMember target, bool hasHistory, long? silentSince)
    {
        // The watch starts at the observed slot only if there is no source, which may have voted after that observation.
        var baseline = source is null && target.IsLevel ? target.Votes : null;
        var wasJustReleased = _releasedAt?.IsWithin(s_freshReleaseAge) == true;
        var vacancy = new Vacancy(hasHistory, IsFresh: wasJustReleased, Baseline: baseline);
        vacancy.NoteProvenSilence(silentSince);
        _lastWatch = new(observedTerm, target.Record, vacancy);
        return vacancy;
    }

    /// <summary>A kubelet with a stale copy of the ConfigMap may have restarted a terminated member with the identity.</summary>
    private async Task<bool> HasEndedMemberReturnedAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var ended = pair.Members.Where(member => course.Memory.FindEnd(member) == HolderEnd.PodEnded);
        return await pairs.AnyClaimsIdentityAsync(pair, ended, cancellationToken);
    }

    /// <summary>Records the bystanders as spares, prepares the target, and makes the source release the identity.</summary>
    /// <returns>The target after these steps, and the source's vote history, which is empty if there is no source.</returns>
    private async Task<(PairMember Target, IReadOnlyList<string> History)> PrepareTakeAsync(
        PairObservation pair,
        PairMember? source,
        PairMember target,
        long term,
        CancellationToken cancellationToken
    )
    {
        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, source, Target), term, cancellationToken);
        var prepared = source == target ? target : await steps.PrepareAsync(pair, target, term, cancellationToken);
        if (source is null)
        {
            return (prepared, []);
        }

        course.NoteSource(source.Node);
        var (released, history) = await steps.ReleaseAsync(pair, source, Target, term, window: null, cancellationToken);
        return (released.Node == Target ? released : prepared, history);
    }

    /// <summary>Returns the slot since which the last watch saw no vote, unless the identity may have had a holder since.</summary>
    private long? FindProvenSilence(PairObservation pair, PairMember target)
    {
        // Every change of holder changes the term or the target's record.
        if (_lastWatch is null || _lastWatch.Term != pair.Term || _lastWatch.TargetRecord != target.Record)
        {
            return null;
        }

        return _lastWatch.Vacancy.SilentSince;
    }

    private async Task<MoveResult> FreeAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var term = steps.NextTerm(pair);
        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, source: null, Target), term, cancellationToken);
        course.NoteMove(target.Node);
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
            await ConfirmOutageAsync(pair, target, cancellationToken);
            if (!course.HasBegun)
            {
                await waits.ThrowIfVotingAsync(pair, target, other, cancellationToken);
            }
        }

        return await EndAsync(pair, target, cancellationToken);
    }

    /// <summary>Terminates a member that may have the identity, and revokes its record with a newer term.</summary>
    private async Task<MoveResult> EndAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (course.Memory.Ends == MaxEnds)
        {
            throw SwitchFailures.KeepsFailing(pair.Name, member.Node);
        }

        if (member == pair.Rival)
        {
            // A rival had no right to the identity, so the switch must never turn back to it.
            course.NoteMove(Target);
            return await TerminateAsync(pair, member, pair.NewestTerm, cancellationToken);
        }

        course.NoteMove(member.Node);
        return await TerminateAsync(pair, member, steps.NextTerm(pair), cancellationToken);
    }

    /// <param name="term">Records of earlier terms are revoked.</param>
    private async Task<MoveResult> TerminateAsync(PairObservation pair, PairMember member, long term, CancellationToken cancellationToken)
    {
        var mayWork = course.StateOf(pair, member) is not (MemberState.Taking or MemberState.Hung);
        var rights = request.FindRights(pair, member) with { MayWork = mayWork };
        var end = await ladder.EndAsync(pair, member, term, rights, cancellationToken);
        course.Memory.NoteEnd(member, term, end);
        if (end == HolderEnd.SwitchedOff)
        {
            course.NotePowerCut();
        }

        if (member == pair.Rival)
        {
            await ladder.UnblockHolderAsync(pair, cancellationToken);
        }

        // The new term may also have revoked the record of a holder that keeps running.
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

    private Task ConfirmOutageAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken) =>
        request.Failover?.ConfirmAsync(pair, member, cancellationToken) ?? Task.CompletedTask;

    private sealed record Watch(long Term, HolderRecord? TargetRecord, Vacancy Vacancy);
}
