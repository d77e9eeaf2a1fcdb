using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Runs one switch: it observes the pair, looks the move up in <see cref="Handover.NextMove"/>, and makes it. No step is undone. When the
/// target fails, the former holder becomes the target, and the same loop goes on.
/// </summary>
internal sealed class SwitchLoop(
    SwitchRequest request,
    SwitchCourse course,
    SwitchMoves moves,
    PairAccess pairs,
    SwitchWaits waits,
    TargetObstacles obstacles,
    IdentityLock locks,
    SwitchNotes notes,
    RunLog log,
    RunClock clock
) : IAsyncDisposable
{
    /// <summary>A member gets this long to answer, and a target to get ready while nobody votes.</summary>
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A former holder gets this long to get ready while the new one casts no votes.</summary>
    private static readonly TimeSpan s_giveBack = TimeSpan.FromMinutes(1);

    private IAsyncDisposable? _lock;

    /// <summary>Members that have just been found silent. The next look does not wait for them again if it follows at once.</summary>
    private IReadOnlyList<PairMember> _silent = request.Silent;

    private Moment? _silentAt = request.PlannedAt;

    private string Target => course.Target;

    private string Name => request.Validator.Name;

    private TimeSpan Timeout => clock.Options.Drain.RestartWindow.Timeout;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var started = clock.Now;
        _lock = await locks.AcquireAsync(Name, cancellationToken);
        while (await clock.AskAsync(() => TryMoveAsync(cancellationToken)) is (not MoveResult.Finished and var result, var asked))
        {
            if (result is not MoveResult.Waiting(var reason))
            {
                continue;
            }

            if (
                asked.IsAfter(started, Timeout)
                || (course.FirstFailure is not null && course.Holder is not null && asked.IsAfter(course.MovedAt, s_giveBack))
            )
            {
                throw SwitchFailures.WithOutcome(course.FirstFailure ?? SwitchFailures.NotReady(Name, Target, reason), Name, course.Holder);
            }

            waits.Report(Target, $"waiting to take the identity of {Name}", Timeout, reason);
            await course.Backoff.WaitAsync(cancellationToken);
        }

        if (course.FirstFailure is not null && course.Holder != request.Target && !request.Alternatives.Contains(course.Holder))
        {
            throw SwitchFailures.WithOutcome(course.FirstFailure, Name, course.Holder);
        }
    }

    public ValueTask DisposeAsync() => UnlockAsync();

    private async Task<MoveResult> TryMoveAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (pair, asked) = await clock.AskAsync(() => ObserveAsync(cancellationToken));
            return await MoveAsync(pair, asked, cancellationToken);
        }
        catch (SlipwayException error)
        {
            if (await RecoverAsync(error) is { } result)
            {
                return result;
            }

            throw;
        }
    }

    /// <returns>Null when the failure ends the switch.</returns>
    private async Task<MoveResult?> RecoverAsync(SlipwayException error)
    {
        switch (SwitchFailures.KindOf(error), IsOfTarget: error.Node == Target)
        {
            case (SwitchFault.Postponed, _):
                await UnlockAsync();
                return new MoveResult.Waiting($"{error.Node}: {error.Found}");
            case (SwitchFault.CallLost, _) when course.HasBegun:
                return new MoveResult.Waiting(error.Found ?? error.Message);
            case (SwitchFault.Refused, IsOfTarget: false):
                log.Notice($"{error.Message}: {error.Found}", warning: true);
                return course.Memory.NoteRefusal(error.Node!) ? MoveResult.LookAgain : new MoveResult.Waiting(error.Found!);
            case (SwitchFault.Refused or SwitchFault.CannotVote or SwitchFault.NotEnded, IsOfTarget: true):
                return course.AllowsAnotherAttempt() ? TurnBack(error) : throw SwitchFailures.WithOutcome(error, Name, course.Holder);
            case (SwitchFault.VotesElsewhere, _):
                // Late renewals may have cost the lock, and then the votes are the work of the run that took it.
                await locks.ThrowIfLostAsync();
                return null;
            default:
                return null;
        }
    }

    private async Task<PairObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        var failingHolders = course.HasTaken ? null : request.Failover?.Suspects;
        var options = new LookOptions
        {
            IsPatient = course.HasTaken,
            Suspects = [.. request.Silent.Where(member => member.IsOutOfReach).Select(member => member.Node), .. failingHolders ?? []],
            AsksEndingPods = request.LeavesEndingPod && !course.HasBegun,
            Known = _silentAt?.IsWithin(s_answerTimeout) == true ? _silent : [],
        };
        var pair = await pairs.ObserveAsync(request.Validator, options, cancellationToken);
        course.Holder = pair.Voter?.Node;
        _silentAt = null;
        course.Choose(request.AcceptsAnyHolder && !course.HasTaken ? course.Holder ?? Target : Target);
        course.Memory.NoteLook(pair, Target);
        return pair;
    }

    private async Task<MoveResult> MoveAsync(PairObservation pair, Asked asked, CancellationToken cancellationToken)
    {
        request.Failover?.ThrowIfOver(pair);
        var target = pair.On(Target) ?? throw SwitchFailures.NotAsInSpec(Name);
        var other = pair.Members.Where(member => member != target).MaxBy(member => course.StateOf(pair, member));
        if (
            !course.HasTaken
            && request.Alternatives.Contains(other?.Node)
            && await obstacles.IsReadyFirstAsync(pair, other!, target, cancellationToken)
        )
        {
            course.Choose(other!.Node);
            (target, other) = (other, target);
        }

        var move = Handover.NextMove(course.StateOf(pair, target), course.StateOf(pair, other));
        if (course.AwaitsRestart && await CheckRestartAsync(move, pair, target, cancellationToken) is { } pending)
        {
            await UnlockAsync();
            return pending;
        }

        // The daemon has seen its target replay, and so does a take that must watch for votes. Then one look is enough here.
        var replays = request.Failover is not null || (move == SwitchMove.Take && Handover.Find(pair).Source is null);
        var obstacle = move switch
        {
            SwitchMove.Wait => await obstacles.ExplainSilenceAsync(pair, target, cancellationToken),

            // Ending the target would also revoke the record with which the holder is starting.
            SwitchMove.EndTarget when other is not null && other == pair.Recorded && pair is { Voter: null, Rival: null } =>
                await obstacles.ExplainSilenceAsync(pair, target, cancellationToken),
            SwitchMove.EndTarget => FindReasonToDelayEnd(pair, asked, target),
            SwitchMove.EndOther => FindReasonToDelayEnd(pair, asked, other!),
            SwitchMove.DisplaceOther => FindReasonToDelayEnd(pair, asked, other!)
                ?? await obstacles.FindObstacleAsync(pair, target, replays, cancellationToken),
            SwitchMove.HandOver or SwitchMove.Take => await obstacles.FindObstacleAsync(pair, target, replays, cancellationToken),
            SwitchMove.Free => await obstacles.FindKeyObstacleAsync(pair, target, cancellationToken),
            _ => null,
        };
        if (obstacle is not null)
        {
            return await WaitOrTurnBackAsync(pair, obstacle, cancellationToken);
        }

        if (_lock is null)
        {
            if (request.Failover is not null)
            {
                _silent = [.. pair.Members.Where(member => member.HasTimedOut)];
                _silentAt = clock.Now;
            }

            // Another run may have changed the pair since this look, so the next look decides.
            _lock = await locks.AcquireAsync(Name, cancellationToken);
            return MoveResult.LookAgain;
        }

        request.Failover?.Begin();
        await notes.BeginAsync(pair, move, Target, cancellationToken);
        var result = await moves.MakeAsync(move, pair, target, other, cancellationToken);
        return result is MoveResult.Waiting(var reason) ? await WaitOrTurnBackAsync(pair, reason, cancellationToken) : result;
    }

    /// <summary>Lets the rightful holder finish its start. Ending it would discard its progress and its vote history.</summary>
    /// <returns>Null if the move can be made now.</returns>
    private async Task<MoveResult?> CheckRestartAsync(
        SwitchMove move,
        PairObservation pair,
        PairMember target,
        CancellationToken cancellationToken
    )
    {
        var isSilent = move == SwitchMove.EndTarget && course.StateOf(pair, target) == MemberState.Silent;
        if (isSilent && await obstacles.IsStillStartingAsync(pair, target, cancellationToken))
        {
            // Kubelet may still report a crash loop for a container that is running again.
            return target.Problem is null
                ? new MoveResult.Waiting("its validator is starting")
                : new MoveResult.Waiting(await obstacles.ExplainSilenceAsync(pair, target, cancellationToken));
        }

        if (move != SwitchMove.Finish)
        {
            return null;
        }

        var status = await pairs.FindRpc(pair, Target).AskStatusAsync(cancellationToken);
        if (status.IsStuck)
        {
            // A client cannot fetch the blocks that a second holder made with its identity.
            course.Memory.NoteStuck(Target);
            return MoveResult.LookAgain;
        }

        var hasCaughtUp = !status.IsDown || status.HasStoppedVoting || status.Halt is not null;
        return hasCaughtUp ? null : new MoveResult.Waiting($"its validator {status.Reason}");
    }

    /// <returns>Why a member is not ended yet. One lost answer is no reason to end a validator.</returns>
    private string? FindReasonToDelayEnd(PairObservation pair, Asked asked, PairMember member)
    {
        // A failover has the missing votes as a second sign.
        var isProven = course.Memory.IsSilentSincePlan(member) || (request.Failover is not null && member.HasTimedOut);
        if (course.StateOf(pair, member) != MemberState.Silent || isProven)
        {
            return null;
        }

        if (!request.EndsSilent && !course.HasBegun)
        {
            return $"{TargetObstacles.DescribeSilence(pair, member)}; 'slipway validator switch {Name}' does not wait for it";
        }

        return course.Memory.HasStayedSilent(member, asked, s_answerTimeout) ? null : $"the validator of {member.Node} does not answer";
    }

    /// <summary>A wait gives the lock up, so that it never holds up a rescue.</summary>
    private async Task<MoveResult> WaitOrTurnBackAsync(PairObservation pair, string reason, CancellationToken cancellationToken)
    {
        // Slow answers count against the target too: nobody votes meanwhile.
        if (
            course.CanTurnBack(pair)
            && !course.MovedAt.IsWithin(s_answerTimeout)
            && await obstacles.CanTakeOverAsync(pair, pair.On(course.Fallback!)!, cancellationToken)
        )
        {
            return TurnBack(SwitchFailures.NotReady(Name, Target, reason));
        }

        await UnlockAsync();
        return new MoveResult.Waiting(reason);
    }

    private MoveResult TurnBack(SlipwayException failure)
    {
        if (course.FirstFailure is null)
        {
            log.Notice($"{failure.Message}: {failure.Found}; trying {course.Fallback}", warning: true);
        }

        course.TurnBack(failure);

        return MoveResult.LookAgain;
    }

    private ValueTask UnlockAsync()
    {
        var held = _lock;
        _lock = null;
        return held?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
