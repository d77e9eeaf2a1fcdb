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

    /// <summary>Nobody starts the identity elsewhere this soon after its holder was seen to have it.</summary>
    private static readonly TimeSpan s_shortGap = TimeSpan.FromSeconds(30);

    private Moment? _letGoAt;
    private Moment? _firstLetGoAt;

    /// <summary>The last watch for votes, with the term and the target's record. Any change of holder changes one of the two.</summary>
    private ((long Term, HolderRecord? Record) State, Vacancy? Vacancy) _watched;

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
            SwitchMove.EndTarget => RestartAsync(pair, other, cancellationToken),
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

        // A rescue goes on without the term, since a holder that lets go needs no revoking.
        if (request.Failover is null && !course.HasBegun)
        {
            await steps.CheckTermAsync(pair, term, cancellationToken);
        }

        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, holder, Target), term, cancellationToken);
        var target = await steps.PrepareAsync(pair, pair.On(Target)!, term, cancellationToken);
        var isUrgent = course.FirstFailure is not null || request.Failover is not null;
        var (window, obstacle) = await waits.AwaitWindowAsync(pair, Target, isUrgent, cancellationToken);
        if (window is null)
        {
            return new MoveResult.Waiting(obstacle!);
        }

        using var take = await steps.StartTakeAsync(pair, target, term, window, cancellationToken);
        await ConfirmAsync(pair, holder, cancellationToken);

        // From here on nobody votes, so Ctrl-C must not come between the two steps.
        cancellationToken.ThrowIfCancellationRequested();
        _letGoAt = clock.Now;
        if (!course.HasBegun)
        {
            _firstLetGoAt = clock.Now;
        }

        course.NoteMove(holder.Node);
        var (_, history) = await steps.ReleaseAsync(pair, holder, Target, term, window.ForRelease(), CancellationToken.None);
        course.Holder = null;

        // Without a vote history of its identity the target must watch first, which is the move Take.
        if (history.Count > 0 && pair.IdentityFor(target) == pair.Identity)
        {
            course.HasTaken = true;
            await steps.TakeAsync(pair, take, history, _firstLetGoAt);
        }

        return MoveResult.LookAgain;
    }

    private async Task<MoveResult> TakeAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var silentSince = _watched.State == (pair.Term, target.Record) ? _watched.Vacancy?.SilentSince : null;

        // A switch that is resumed keeps its term: that is what ties the two records together.
        var source = Handover.Find(pair).Source;
        var term = source?.Record?.Term ?? steps.NextTerm(pair);
        var history = (IReadOnlyList<string>)[];
        pair = pair with { Identity = pair.IdentityFor(target) };
        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, source, Target), term, cancellationToken);
        if (source != target)
        {
            target = await steps.PrepareAsync(pair, target, term, cancellationToken);
        }

        if (source is not null)
        {
            course.NoteSource(source.Node);
            (source, history) = await steps.ReleaseAsync(pair, source, Target, term, null, cancellationToken);
            if (source.Node == Target)
            {
                target = source;
            }
        }

        // A source may have let go only after the target was asked.
        var vacancy = new Vacancy(
            history.Count > 0,
            _letGoAt?.IsWithin(s_shortGap) == true,
            source is null && target.IsLevel ? target.Votes : null
        )
        {
            SilentSince = silentSince,
        };
        _watched = ((pair.Term, target.Record), vacancy);
        var (window, obstacle) = await waits.AwaitVacancyAsync(pair, Target, vacancy, cancellationToken);
        if (obstacle is not null)
        {
            return new MoveResult.Waiting(obstacle);
        }

        // A kubelet whose copy of the ConfigMap lags may have started an ended member with the identity again.
        var ended = pair.Members.Where(member => course.Memory.FindEnd(member) == HolderEnd.PodEnded);
        if (await pairs.AnyClaimsIdentityAsync(pair, ended, cancellationToken))
        {
            return MoveResult.LookAgain;
        }

        using var take = await steps.StartTakeAsync(pair, target, term, window, cancellationToken);
        course.NoteMove(target.Node);
        course.HasTaken = true;
        await steps.TakeAsync(pair, take, history, _firstLetGoAt);
        return MoveResult.LookAgain;
    }

    private async Task<MoveResult> FreeAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var term = steps.NextTerm(pair);
        await steps.MarkSparesAsync(pair, course.Memory.Bystanders(pair, null, Target), term, cancellationToken);
        course.NoteMove(target.Node);
        try
        {
            await steps.ReleaseAsync(pair, target, Target, term, null, cancellationToken);
            return MoveResult.LookAgain;
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.Refused)
        {
            return await EndAsync(await pairs.ObserveAsync(request.Validator, cancellationToken), target, cancellationToken);
        }
    }

    private async Task<MoveResult> DisplaceAsync(PairObservation pair, PairMember other, CancellationToken cancellationToken)
    {
        await steps.PrepareAsync(pair, pair.On(Target)!, steps.NextTerm(pair), cancellationToken);
        if (
            request.Failover is null
            && !course.HasBegun
            && other.IsOutOfSight
            && await waits.KeepsVotingAsync(pair, Target, cancellationToken) is not false and var votes
        )
        {
            return votes is null
                ? new MoveResult.Waiting($"its validator does not tell whether {other.Node} still votes")
                : throw SwitchFailures.SilentButVoting(pair.Name, other, Target);
        }

        return await EndAsync(pair, other, cancellationToken);
    }

    private async Task<MoveResult> RestartAsync(PairObservation pair, PairMember? other, CancellationToken cancellationToken)
    {
        var target = pair.On(Target)!;
        if (course.StateOf(pair, target) == MemberState.Silent)
        {
            await ConfirmAsync(pair, target, cancellationToken);
            if (!course.HasBegun)
            {
                await waits.ThrowIfVotingAsync(pair, target, other, cancellationToken);
            }
        }

        return await EndAsync(pair, target, cancellationToken);
    }

    private async Task<MoveResult> EndAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (course.Memory.Ends == MaxEnds)
        {
            throw SwitchFailures.KeepsFailing(pair.Name, member.Node);
        }

        // A spare that hangs has no record to revoke, and its end touches no holder.
        var term = pair.Term;
        if (!Handover.IsSilentSpare(pair, member) || member.Node != Target)
        {
            // A rival had no right to the identity, so the switch must never turn back to it.
            course.NoteMove(member == pair.Rival ? Target : member.Node);
            term = member == pair.Rival ? pair.NewestTerm : steps.NextTerm(pair);
        }

        var rights = request.FindRights(pair, member) with { MayWork = course.StateOf(pair, member) != MemberState.Taking };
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

        if (
            pair.Voter is { } voter
            && voter.Node != member.Node
            && course.StateOf(pair, voter) == MemberState.Holder
            && PairObservation.TermOf(voter) < term
        )
        {
            // The new term has revoked its record too.
            await steps.RecordInTermAsync(pair, voter, term, cancellationToken);
        }

        return MoveResult.LookAgain;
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
            await waits.AwaitVotesAsync(
                pair,
                Target,
                canGoBack: request.Failover is not null || course.CanTurnBack(pair),
                cancellationToken
            );
        }

        return new MoveResult.Finished();
    }

    private Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken) =>
        request.Failover?.ConfirmAsync(pair, member, cancellationToken) ?? Task.CompletedTask;
}
