using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Runs one switch as a loop: observe the pair, look up the move in <see cref="Handover.NextMove"/>, and execute it. No step is ever
/// undone. If the target fails, the previous holder becomes the target and the same loop continues.
/// </summary>
internal sealed class SwitchLoop(
    SwitchRequest request,
    SwitchProgress course,
    SwitchMoves moves,
    PairAccess pairs,
    SwitchWaits waits,
    TargetObstacles obstacles,
    IdentityLock locks,
    SwitchHistoryWriter notes,
    RunLog log,
    RunClock clock
) : IAsyncDisposable
{
    /// <summary>How long a member has to respond, and how long a target has to become ready while no node votes.</summary>
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>How long the previous holder has to get ready while the new holder does not vote.</summary>
    private static readonly TimeSpan s_handBackTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The validator's lock. Null after a wait has released it, until <see cref="RelockAsync"/> acquires it again.</summary>
    private IAsyncDisposable? _lock;

    /// <summary>Members that were unresponsive a moment ago. An observation that follows immediately does not wait for them.</summary>
    private RecentSilence? _recentSilence = request.PlannedAt is { } plannedAt ? new RecentSilence(request.Silent, plannedAt) : null;

    private string Target => course.Target;

    private string Name => request.Validator.Name;

    private TimeSpan Timeout => clock.Options.Drain.RestartWindow.Timeout;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var started = clock.Now;
        _lock = await locks.AcquireAsync(Name, cancellationToken);
        while (true)
        {
            var (result, asked) = await clock.AskAsync(() => TryMoveAsync(cancellationToken));
            if (result is MoveResult.Finished)
            {
                ThrowIfTurnedBack();
                return;
            }

            if (result is MoveResult.Waiting waiting)
            {
                ThrowIfTimedOut(started, asked, waiting.Reason);
                waits.Report(Target, $"waiting to take the identity of {Name}", Timeout, waiting.Reason);
                await course.Backoff.WaitAsync(cancellationToken);
            }
        }
    }

    public ValueTask DisposeAsync() => UnlockAsync();

    /// <summary>
    /// Throws the first failure if the switch fell back, and the identity ended up on a node that the caller did not ask for.
    /// </summary>
    private void ThrowIfTurnedBack()
    {
        var isRequestedHolder = course.Holder == request.Target || request.Alternatives.Contains(course.Holder);
        if (course.FirstFailure is { } failure && !isRequestedHolder)
        {
            throw SwitchFailures.WithOutcome(failure, Name, course.Holder);
        }
    }

    private void ThrowIfTimedOut(Moment started, RequestTime asked, string reason)
    {
        var isHandingBack = course.FirstFailure is not null && course.Holder is not null;
        var hasHandBackTimedOut = isHandingBack && asked.IsAfter(course.MovedAt, s_handBackTimeout);
        if (asked.IsAfter(started, Timeout) || hasHandBackTimedOut)
        {
            var failure = course.FirstFailure ?? SwitchFailures.NotReady(Name, Target, reason);
            throw SwitchFailures.WithOutcome(failure, Name, course.Holder);
        }
    }

    private async Task<MoveResult> TryMoveAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (pair, asked) = await clock.AskAsync(() => ObserveAsync(cancellationToken));
            return await MoveAsync(pair, asked, cancellationToken);
        }
        catch (SlipwayException error) when (SwitchFailures.KindOf(error) == SwitchFault.Postponed)
        {
            return await UnlockForWaitAsync($"{error.Node}: {error.Found}");
        }
        catch (SlipwayException error) when (SwitchFailures.KindOf(error) == SwitchFault.CallLost && course.HasBegun)
        {
            // Keep the lock. The call may have taken effect, which only the next observation shows.
            return new MoveResult.Waiting(error.Found ?? error.Message);
        }
        catch (SlipwayException error) when (SwitchFailures.KindOf(error) == SwitchFault.Refused && error.Node != Target)
        {
            return HandleRefusalOfOther(error);
        }
        catch (SlipwayException error) when (IsFailureOfTarget(error))
        {
            return HandleFailureOfTarget(error);
        }
        catch (SlipwayException error) when (SwitchFailures.KindOf(error) == SwitchFault.VotesElsewhere)
        {
            // If this run's lock has expired, report that instead. The observed votes then come from a switch by another run, which has
            // taken the lock.
            await locks.ThrowIfLostAsync();
            throw;
        }
    }

    /// <summary>
    /// Records that a node other than the target refused a step. After a repeated refusal, the switch waits before it retries, and keeps
    /// the lock.
    /// </summary>
    private MoveResult HandleRefusalOfOther(SlipwayException error)
    {
        log.Notice($"{error.Message}: {error.Found}", warning: true);
        var isFirstRefusal = course.Memory.NoteRefusal(error.Node!);
        return isFirstRefusal ? MoveResult.ObserveAgain : new MoveResult.Waiting(error.Found!);
    }

    private bool IsFailureOfTarget(SlipwayException error) =>
        error.Node == Target && SwitchFailures.KindOf(error) is SwitchFault.Refused or SwitchFault.CannotVote or SwitchFault.NotEnded;

    private MoveResult HandleFailureOfTarget(SlipwayException error)
    {
        if (!course.AllowsAnotherAttempt())
        {
            throw SwitchFailures.WithOutcome(error, Name, course.Holder);
        }

        return TurnBack(error);
    }

    private async Task<PairObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        var suspects = request.Silent.Where(member => member.IsOutOfReach).Select(member => member.Node).ToList();
        if (!course.HasTaken)
        {
            suspects.AddRange(request.Guard.Suspects);
        }

        var options = new ObservationOptions
        {
            IsPatient = course.HasTaken,
            Suspects = suspects,
            AsksEndingPods = request.LeavesEndingPod && !course.HasBegun,
            Known = _recentSilence is { } silence && silence.At.IsWithin(s_answerTimeout) ? silence.Members : [],
        };
        var pair = await pairs.ObserveAsync(request.Validator, options, cancellationToken);
        course.Holder = pair.Voter?.Node;
        _recentSilence = null;
        if (request.AcceptsAnyHolder && !course.HasTaken && course.Holder is { } holder)
        {
            course.Choose(holder);
        }

        course.Memory.NoteObservation(pair, Target);
        return pair;
    }

    private async Task<MoveResult> MoveAsync(PairObservation pair, RequestTime asked, CancellationToken cancellationToken)
    {
        await request.Guard.ThrowIfOverAsync(pair, cancellationToken);
        var (target, other) = await ChooseTargetAsync(pair, cancellationToken);
        var move = Handover.NextMove(course.StateOf(pair, target), course.StateOf(pair, other));
        if (await DelayIfNeededAsync(move, pair, asked, target, other, cancellationToken) is { } delay)
        {
            return delay;
        }

        // The pair was observed without the lock, so another run may have changed it. The move is decided again under the lock.
        if (_lock is null)
        {
            await RelockAsync(pair, cancellationToken);
            return MoveResult.ObserveAgain;
        }

        request.Guard.Begin();
        await notes.BeginAsync(pair, move, Target, cancellationToken);
        var result = await moves.MakeAsync(move, pair, target, other, cancellationToken);
        return result is MoveResult.Waiting(var reason) ? await TurnBackOrUnlockAsync(pair, reason, cancellationToken) : result;
    }

    /// <summary>
    /// Delays the move while the target restarts or something else blocks it. The validator's lock is released during the wait.
    /// </summary>
    /// <returns>The result that replaces the move; null if the move can be made now.</returns>
    private async Task<MoveResult?> DelayIfNeededAsync(
        SwitchMove move,
        PairObservation pair,
        RequestTime asked,
        PairMember target,
        PairMember? other,
        CancellationToken cancellationToken
    )
    {
        if (course.AwaitsRestart && await DeferForRestartAsync(move, pair, target, cancellationToken) is { } deferral)
        {
            await UnlockAsync();
            return deferral;
        }

        if (await FindObstacleAsync(move, pair, asked, target, other, cancellationToken) is { } obstacle)
        {
            return await TurnBackOrUnlockAsync(pair, obstacle, cancellationToken);
        }

        return null;
    }

    /// <summary>Acquires the lock again. If the policy allows it, the next observation skips members that have just timed out.</summary>
    private async Task RelockAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (request.Policy.TimeoutProvesSilence)
        {
            _recentSilence = new([.. pair.Members.Where(member => member.HasTimedOut)], clock.Now);
        }

        _lock = await locks.AcquireAsync(Name, cancellationToken);
    }

    /// <summary>Changes the target if the other member may take over sooner.</summary>
    /// <returns>The target, and the other member. If there are several others, this is the member with the highest MemberState.</returns>
    private async Task<(PairMember Target, PairMember? Other)> ChooseTargetAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var target = pair.On(Target) ?? throw SwitchFailures.NotAsInSpec(Name);
        var other = pair.Members.Where(member => member != target).MaxBy(member => course.StateOf(pair, member));
        var maySwap = !course.HasTaken && request.Alternatives.Contains(other?.Node);
        if (maySwap && await obstacles.IsReadyFirstAsync(pair, other!, target, cancellationToken))
        {
            course.Choose(other!.Node);
            return (Target: other, Other: target);
        }

        return (target, other);
    }

    /// <returns>Why the move has to wait; null if it can be made now.</returns>
    private async Task<string?> FindObstacleAsync(
        SwitchMove move,
        PairObservation pair,
        RequestTime asked,
        PairMember target,
        PairMember? other,
        CancellationToken cancellationToken
    )
    {
        // Leave the target running while the holder starts. Terminating the target would raise the term (the switch counter) in the
        // ConfigMap, which could revoke the holder's record.
        var isHolderStarting = other is not null && other == pair.Recorded && pair is { Voter: null, Rival: null };
        if (isHolderStarting && move is SwitchMove.EndTarget or SwitchMove.RestartHungTarget)
        {
            return await obstacles.ExplainSilenceAsync(pair, target, cancellationToken);
        }

        // A target that gets no vote history first watches for other votes with the identity. That watch also proves that the target's
        // replay advances.
        var watchesFirst = move == SwitchMove.Take && Handover.Find(pair).Source is null;
        var isReplayWatched = request.Policy.HasSeenTargetReplay || watchesFirst;
        return move switch
        {
            SwitchMove.Wait => await obstacles.ExplainSilenceAsync(pair, target, cancellationToken),
            SwitchMove.EndTarget => FindReasonToDelayEnd(pair, asked, target),
            SwitchMove.EndOther => FindReasonToDelayEnd(pair, asked, other!),
            SwitchMove.DisplaceOther => FindReasonToDelayEnd(pair, asked, other!)
                ?? await obstacles.FindObstacleAsync(pair, target, isReplayWatched, cancellationToken),
            SwitchMove.HandOver or SwitchMove.Take => await obstacles.FindObstacleAsync(pair, target, isReplayWatched, cancellationToken),
            SwitchMove.Free => await obstacles.FindKeyObstacleAsync(pair, target, cancellationToken),
            _ => null,
        };
    }

    /// <summary>Lets the rightful holder finish starting. Terminating it would discard its progress and its vote history.</summary>
    /// <returns>The result that replaces the move; null if the move can be made now.</returns>
    private async Task<MoveResult?> DeferForRestartAsync(
        SwitchMove move,
        PairObservation pair,
        PairMember target,
        CancellationToken cancellationToken
    ) =>
        move switch
        {
            SwitchMove.EndTarget => await DeferEndWhileStartingAsync(pair, target, cancellationToken),
            SwitchMove.Finish => await DeferFinishWhileCatchingUpAsync(pair, cancellationToken),
            _ => null,
        };

    /// <returns>Null if the target can be terminated now.</returns>
    private async Task<MoveResult?> DeferEndWhileStartingAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        if (course.StateOf(pair, target) != MemberState.Silent || !await obstacles.IsStillStartingAsync(pair, target, cancellationToken))
        {
            return null;
        }

        if (target.Problem is null)
        {
            return new MoveResult.Waiting("its validator is starting");
        }

        // Kubelet may still report a crash loop for a container that is running again.
        return new MoveResult.Waiting(await obstacles.ExplainSilenceAsync(pair, target, cancellationToken));
    }

    /// <summary>Waits while the target catches up. A target that cannot catch up is marked as stuck, which changes the next move.</summary>
    /// <returns>Null if the switch can finish now.</returns>
    private async Task<MoveResult?> DeferFinishWhileCatchingUpAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var status = await pairs.FindRpc(pair, Target).AskStatusAsync(cancellationToken);
        if (status.IsStuck)
        {
            // A client cannot fetch the blocks that a second holder made with its identity.
            course.Memory.NoteStuck(Target);
            return MoveResult.ObserveAgain;
        }

        var needsNoMoreWaiting = !status.IsDown || status.HasStoppedVoting || status.Halt is not null;
        return needsNoMoreWaiting ? null : new MoveResult.Waiting($"its validator {status.Reason}");
    }

    /// <returns>Why the member is not terminated yet, or null. A single lost response is no reason to terminate it.</returns>
    private string? FindReasonToDelayEnd(PairObservation pair, RequestTime asked, PairMember member)
    {
        if (course.StateOf(pair, member) != MemberState.Silent)
        {
            return null;
        }

        // The member has already had its time to respond.
        if (course.Memory.IsSilentSincePlan(member))
        {
            return null;
        }

        if (request.Policy.TimeoutProvesSilence && member.HasTimedOut)
        {
            return null;
        }

        var mayTerminate = request.MayTerminateUnresponsive || course.HasBegun;
        if (!mayTerminate)
        {
            return $"{TargetObstacles.DescribeSilence(pair, member)}; 'slipway validator switch {Name}' does not wait for it";
        }

        var hasLastedLongEnough = course.Memory.NoteSilence(member, asked, s_answerTimeout);
        return hasLastedLongEnough ? null : $"the validator of {member.Node} does not respond";
    }

    /// <summary>
    /// Makes the fallback node the target if it is ready first. Otherwise, releases the lock and waits for the current target.
    /// </summary>
    private async Task<MoveResult> TurnBackOrUnlockAsync(PairObservation pair, string reason, CancellationToken cancellationToken)
    {
        // Slow responses also count toward the target's timeout, because no node votes meanwhile.
        if (
            course.FindUsableFallback(pair) is { } fallback
            && !course.MovedAt.IsWithin(s_answerTimeout)
            && await obstacles.CanTakeOverAsync(pair, fallback, cancellationToken)
        )
        {
            return TurnBack(SwitchFailures.NotReady(Name, Target, reason));
        }

        return await UnlockForWaitAsync(reason);
    }

    /// <summary>Releases the lock, so that the coming wait blocks no other switch.</summary>
    private async Task<MoveResult> UnlockForWaitAsync(string reason)
    {
        await UnlockAsync();
        return new MoveResult.Waiting(reason);
    }

    private MoveResult TurnBack(SlipwayException failure)
    {
        if (course.FirstFailure is null)
        {
            log.Notice($"{failure.Message}: {failure.Found}; trying {course.Fallback ?? Target}", warning: true);
        }

        course.TurnBack(failure);

        return MoveResult.ObserveAgain;
    }

    private ValueTask UnlockAsync()
    {
        var held = _lock;
        _lock = null;
        return held?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private sealed record RecentSilence(IReadOnlyList<PairMember> Members, Moment At);
}
