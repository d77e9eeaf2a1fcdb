using System.Diagnostics;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Runs one switch: it observes the pair, looks the move up in <see cref="Handover.NextMove"/>, and makes it. No step is undone. When the
/// target fails, the former holder becomes the target, and the same loop goes on.
/// </summary>
internal sealed class SwitchLoop(
    SwitchRequest request,
    PairAccess pairs,
    SwitchSteps steps,
    SwitchWaits waits,
    IdentityLock locks,
    SwitchNotes notes,
    RunLog log,
    RunClock clock
) : IAsyncDisposable
{
    /// <summary>Each of two nodes gets two attempts.</summary>
    private const int MostAttempts = 4;

    /// <summary>A member gets this long to answer, and a target to get ready while nobody votes.</summary>
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Nobody starts the identity elsewhere this soon after its holder was seen to have it.</summary>
    private static readonly TimeSpan s_shortGap = TimeSpan.FromSeconds(30);

    /// <summary>A former holder gets this long to get ready while the new one casts no votes.</summary>
    private static readonly TimeSpan s_giveBack = TimeSpan.FromMinutes(1);

    private readonly SwitchMemory _memory = new(request.Silent, request.IsTargetStuck ? request.Target : null);

    private string _target = request.Target;

    /// <summary>This node becomes the target when the present one fails. It is null until the switch has touched a holder.</summary>
    private string? _fallback;

    private SlipwayException? _firstFailure;
    private IAsyncDisposable? _lock;
    private Backoff _backoff = clock.StartBackoff();
    private Moment? _letGoAt;
    private Moment _movedAt = clock.Now;
    private int _failures;

    public string? Holder { get; private set; }

    public bool HasTaken { get; private set; }

    private string Name => request.Validator.Name;

    private TimeSpan Timeout => clock.Options.Drain.RestartWindow.Timeout;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var started = _movedAt = clock.Now;
        _lock = await locks.AcquireAsync(Name, cancellationToken);
        while (await clock.AskAsync(() => TryMoveAsync(cancellationToken)) is (not MoveResult.Finished and var result, var asked))
        {
            if (result is not MoveResult.Waiting(var reason))
            {
                continue;
            }

            if (asked.IsAfter(started, Timeout) || (_firstFailure is not null && Holder is not null && asked.IsAfter(_movedAt, s_giveBack)))
            {
                throw SwitchFailures.WithOutcome(_firstFailure ?? SwitchFailures.NotReady(Name, _target, reason), Name, Holder);
            }

            waits.Report(_target, $"waiting to take the identity of {Name}", Timeout, reason);
            await _backoff.WaitAsync(cancellationToken);
        }

        if (_firstFailure is not null && Holder != request.Target)
        {
            throw SwitchFailures.WithOutcome(_firstFailure, Name, Holder);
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
        switch (SwitchFailures.KindOf(error), IsOfTarget: error.Node == _target)
        {
            case (SwitchFault.Postponed, _):
                await UnlockAsync();
                return new MoveResult.Waiting($"{error.Node}: {error.Found}");
            case (SwitchFault.CallLost, _) when _fallback is not null:
                return new MoveResult.Waiting(error.Found ?? error.Message);
            case (SwitchFault.Refused, IsOfTarget: false):
                log.Notice($"{error.Message}: {error.Found}", warning: true);
                return _memory.NoteRefusal(error.Node!) ? MoveResult.LookAgain : new MoveResult.Waiting(error.Found!);
            case (SwitchFault.Refused or SwitchFault.CannotVote or SwitchFault.NotEnded, IsOfTarget: true):
                // While a node has the identity, it goes back once at most, and never in a failover.
                var mayGoBack = _firstFailure is null && _fallback != _target && request.Failover is null;
                var mayGoOn = Holder is null ? ++_failures < MostAttempts : mayGoBack;
                return _fallback is not null && mayGoOn ? TurnBack(error) : throw SwitchFailures.WithOutcome(error, Name, Holder);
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
        var pair = await (HasTaken ? pairs.Patiently() : pairs).ObserveAsync(request.Validator, cancellationToken);
        Holder = pair.Voter?.Node;
        _target = request.AcceptsAnyHolder && !HasTaken ? Holder ?? _target : _target;
        _memory.NoteLook(pair, _target);
        return pair;
    }

    private MemberState StateOf(PairObservation pair, PairMember? member) => _memory.StateOf(pair, member, _target);

    private async Task<MoveResult> MoveAsync(PairObservation pair, Asked asked, CancellationToken cancellationToken)
    {
        var target = pair.On(_target) ?? throw SwitchFailures.NotAsInSpec(Name);
        var other = pair.Members.Where(member => member != target).MaxBy(member => StateOf(pair, member));
        var move = Handover.NextMove(StateOf(pair, target), StateOf(pair, other));
        var obstacle = move switch
        {
            SwitchMove.Wait => await waits.ExplainSilenceAsync(pair, target, cancellationToken),

            // A fence would also revoke the record with which the holder is starting.
            SwitchMove.FenceTarget when other is not null && other == pair.Recorded && pair.Voter is null =>
                await waits.ExplainSilenceAsync(pair, target, cancellationToken),
            SwitchMove.FenceTarget => FindReasonToDelayFence(pair, asked, target),
            SwitchMove.FenceOther => FindReasonToDelayFence(pair, asked, other!),
            SwitchMove.DisplaceOther => FindReasonToDelayFence(pair, asked, other!)
                ?? await waits.FindObstacleAsync(pair, target, cancellationToken),
            SwitchMove.HandOver or SwitchMove.Take => await waits.FindObstacleAsync(pair, target, cancellationToken),
            SwitchMove.Free => await waits.FindKeyObstacleAsync(pair, target, cancellationToken),
            _ => null,
        };
        if (obstacle is not null)
        {
            return await WaitOrTurnBackAsync(pair, obstacle);
        }

        if (_lock is null)
        {
            // Another run may have changed the pair since this look, so the next look decides.
            _lock = await locks.AcquireAsync(Name, cancellationToken);
            return MoveResult.LookAgain;
        }

        await notes.BeginAsync(pair, move, cancellationToken);
        return await (
            move switch
            {
                SwitchMove.FenceTarget => RestartAsync(pair, other, cancellationToken),
                SwitchMove.FenceOther => FenceAsync(pair, other!, cancellationToken),
                SwitchMove.DisplaceOther => DisplaceAsync(pair, other!, cancellationToken),
                SwitchMove.Free => FreeAsync(pair, target, cancellationToken),
                SwitchMove.HandOver => HandOverAsync(pair, other!, cancellationToken),
                SwitchMove.Take => TakeAsync(pair, target, cancellationToken),
                SwitchMove.Finish => FinishAsync(pair, cancellationToken),
                _ => throw new UnreachableException(),
            }
        );
    }

    private async Task<MoveResult> HandOverAsync(PairObservation pair, PairMember holder, CancellationToken cancellationToken)
    {
        var term = steps.NextTerm(pair);
        await steps.MarkSparesAsync(pair, _memory.Bystanders(pair, holder, _target), term, cancellationToken);
        var target = await steps.PrepareAsync(pair, pair.On(_target)!, term, cancellationToken);
        var isUrgent = _firstFailure is not null || request.Failover is not null;
        var (window, obstacle) = await waits.AwaitWindowAsync(pair, _target, isUrgent, cancellationToken);
        if (window is null)
        {
            return await WaitOrTurnBackAsync(pair, obstacle!);
        }

        using var take = await steps.StartTakeAsync(pair, target, term, window, cancellationToken);
        await ConfirmAsync(pair, holder, cancellationToken);

        // From here on nobody votes, so Ctrl-C must not come between the two steps.
        cancellationToken.ThrowIfCancellationRequested();
        NoteMove(holder);
        _letGoAt = clock.Now;
        var (_, history) = await steps.ReleaseAsync(pair, holder, _target, term, window.ForRelease(), CancellationToken.None);
        Holder = null;

        // Without a vote history of its identity the target must watch first, which is the move Take.
        if (history.Count > 0 && pair.IdentityFor(target) == pair.Identity)
        {
            HasTaken = true;
            await steps.TakeAsync(pair, take, history, _letGoAt);
        }

        return MoveResult.LookAgain;
    }

    private async Task<MoveResult> TakeAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        // A switch that is resumed keeps its term: that is what ties the two records together.
        var source = Handover.Find(pair).Source;
        var (term, history) = (source?.Record?.Term ?? steps.NextTerm(pair), (IReadOnlyList<string>)[]);
        pair = pair with { Identity = pair.IdentityFor(target) };
        await steps.MarkSparesAsync(pair, _memory.Bystanders(pair, source, _target), term, cancellationToken);
        if (source != target)
        {
            target = await steps.PrepareAsync(pair, target, term, cancellationToken);
        }

        if (source is not null)
        {
            _fallback ??= source.Node;
            (source, history) = await steps.ReleaseAsync(pair, source, _target, term, null, cancellationToken);
            target = source.Node == _target ? source : target;
        }

        var isFresh = _letGoAt?.IsWithin(s_shortGap) == true;
        var (window, obstacle) = await waits.AwaitVacancyAsync(pair, _target, history.Count > 0, isFresh, cancellationToken);
        if (obstacle is not null)
        {
            return await WaitOrTurnBackAsync(pair, obstacle);
        }

        // A kubelet whose copy of the ConfigMap lags may have started a fenced member with the identity again.
        var fenced = pair.Members.Where(member => _memory.IsFenced(member) && !request.SwitchedOff.Contains(member.Node));
        if (await pairs.AnyClaimsIdentityAsync(pair, fenced, cancellationToken))
        {
            return MoveResult.LookAgain;
        }

        using var take = await steps.StartTakeAsync(pair, target, term, window, cancellationToken);
        NoteMove(target);
        HasTaken = true;
        await steps.TakeAsync(pair, take, history, _letGoAt);
        return MoveResult.LookAgain;
    }

    private async Task<MoveResult> FreeAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var term = steps.NextTerm(pair);
        await steps.MarkSparesAsync(pair, _memory.Bystanders(pair, null, _target), term, cancellationToken);
        NoteMove(target);
        try
        {
            await steps.ReleaseAsync(pair, target, _target, term, null, cancellationToken);
            return MoveResult.LookAgain;
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.Refused)
        {
            return await FenceAsync(await ObserveAsync(cancellationToken), target, cancellationToken);
        }
    }

    private async Task<MoveResult> DisplaceAsync(PairObservation pair, PairMember other, CancellationToken cancellationToken)
    {
        await steps.PrepareAsync(pair, pair.On(_target)!, steps.NextTerm(pair), cancellationToken);
        await ConfirmAsync(pair, other, cancellationToken);
        return await FenceAsync(pair, other, cancellationToken);
    }

    private async Task<MoveResult> RestartAsync(PairObservation pair, PairMember? other, CancellationToken cancellationToken)
    {
        var target = pair.On(_target)!;
        if (StateOf(pair, target) == MemberState.Silent)
        {
            await ConfirmAsync(pair, target, cancellationToken);
            await (_fallback is null ? waits.ThrowIfVotingAsync(pair, target, other, cancellationToken) : Task.CompletedTask);
        }

        return await FenceAsync(pair, target, cancellationToken);
    }

    private async Task<MoveResult> FenceAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (_memory.Fences == MostAttempts)
        {
            throw SwitchFailures.KeepsFailing(Name, member.Node);
        }

        if (request.Failover is { } failover && request.SwitchedOff.Contains(member.Node))
        {
            await failover.CutPowerAsync(pair, member.Node, cancellationToken);
        }

        NoteMove(member);
        var term = steps.NextTerm(pair);
        await steps.FenceAsync(pair, member, term, request.SwitchedOff.Contains(member.Node), cancellationToken);
        _memory.NoteFence(member, term);
        if (pair.Voter is { } voter && voter.Node != member.Node && StateOf(pair, voter) == MemberState.Holder)
        {
            // The new term has revoked its record too.
            await steps.RecordInTermAsync(pair, voter, term, cancellationToken);
        }

        return MoveResult.LookAgain;
    }

    private async Task<MoveResult> FinishAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (StateOf(pair, pair.Voter) == MemberState.Releasing)
        {
            log.Notice($"{_target} may still let go late; if its votes stop, run: slipway validator switch {Name}", warning: true);
        }

        await steps.RecordAsync(pair, cancellationToken);
        if (HasTaken)
        {
            await waits.AwaitVotesAsync(pair, _target, canGoBack: CanTurnBack(pair), cancellationToken);
        }

        return new MoveResult.Finished();
    }

    /// <returns>Why a member is not fenced off yet. One lost answer is no reason to end a validator.</returns>
    private string? FindReasonToDelayFence(PairObservation pair, Asked asked, PairMember member)
    {
        if (StateOf(pair, member) != MemberState.Silent || _memory.IsSilentSincePlan(member))
        {
            return null;
        }

        if (!request.FencesSilent && _fallback is null)
        {
            return $"{SwitchWaits.DescribeSilence(pair, member)}; 'slipway validator switch {Name}' does not wait for it";
        }

        return _memory.HasStayedSilent(member, asked, s_answerTimeout) ? null : $"the validator of {member.Node} does not answer";
    }

    /// <summary>A wait gives the lock up, so that it never holds up a rescue.</summary>
    private async Task<MoveResult> WaitOrTurnBackAsync(PairObservation pair, string reason)
    {
        // Slow answers count against the target too: nobody votes meanwhile.
        if (CanTurnBack(pair) && !_movedAt.IsWithin(s_answerTimeout))
        {
            return TurnBack(SwitchFailures.NotReady(Name, _target, reason));
        }

        await UnlockAsync();
        return new MoveResult.Waiting(reason);
    }

    private bool CanTurnBack(PairObservation pair) =>
        _fallback is not null && _fallback != _target && StateOf(pair, pair.On(_fallback)) is MemberState.Spare or MemberState.Released;

    private MoveResult TurnBack(SlipwayException failure)
    {
        if (_firstFailure is null)
        {
            log.Notice($"{failure.Message}: {failure.Found}; trying {_fallback}", warning: true);
        }

        _firstFailure ??= failure;
        (_target, _fallback, _movedAt) = (_fallback!, _target, clock.Now);
        return MoveResult.LookAgain;
    }

    /// <summary>From its first move on, the switch goes on until a node has the identity.</summary>
    private void NoteMove(PairMember member)
    {
        var mayTakeOver = member.Node != _target && !request.SwitchedOff.Contains(member.Node);
        _fallback = mayTakeOver ? member.Node : _fallback ?? _target;
        (_movedAt, _backoff) = (clock.Now, clock.StartBackoff());
    }

    private Task ConfirmAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken) =>
        request.Failover?.ConfirmAsync(pair, member, cancellationToken) ?? Task.CompletedTask;

    private ValueTask UnlockAsync()
    {
        (var held, _lock) = (_lock, null);
        return held?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
