using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Examines a validator whose count of missed votes has reached its limit, and either plans a failover or explains why there is none.
/// </summary>
/// <param name="notify">Receives notifications about the failover's steps, but not about the validator's state.</param>
internal sealed class FailoverAttempt(
    ValidatorSpec validator,
    OperationRunner runner,
    PairAccess pairs,
    ICluster kubernetes,
    IPowerFence? fence,
    Action<ValidatorNotification> notify
)
{
    private string Name => validator.Name;

    /// <summary>Decides whether to fail over. It changes nothing.</summary>
    /// <param name="pair">A fresh observation.</param>
    public async Task<AttemptResult> DecideAsync(PairObservation pair, VoteTally tally, CancellationToken cancellationToken)
    {
        var seenAt = new Moment(runner.Ports.Time);
        var history = FindLastSwitchAsync(cancellationToken);
        var record = new DaemonRecords(kubernetes).FindAsync(cancellationToken);
        await Task.WhenAll(history, record);
        var last = await history;
        if (FailoverRule.FindOutage(validator, pair, tally, last) is not { } outage)
        {
            return new(AttemptOutcome.Declined, ExplainUnknownHolder(pair, tally, last));
        }

        if (!await IsConfirmedAsync(pair, outage, cancellationToken))
        {
            return new(AttemptOutcome.Unproven);
        }

        var objection = FailoverRule.FindObjection(validator, pair, outage, last);
        if (objection is null && await record is { Pause: not null })
        {
            objection = "the daemon is paused";
        }

        if (objection is not null)
        {
            return new(AttemptOutcome.Declined, $"There is no failover: {objection}.");
        }

        var holder = outage.Kind == OutageKind.NoVotes ? pair.On(outage.From!) : null;
        if (validator.Failover == FailoverMode.Report)
        {
            var cut = holder is { IsOutOfReach: true } && fence is not null ? $"cut the power of {outage.From} and " : "";
            return new(AttemptOutcome.Reported, $"With 'failover: on' the daemon would now {cut}move the identity to {outage.Target}.");
        }

        var request = new SwitchRequest(validator, outage.Target)
        {
            Reason = outage.Reason,
            MayTerminateUnresponsive = true,
            Silent = holder is { Identity: null } ? [holder] : [],
            PlannedAt = seenAt,
            LeavesEndingPod = pair.Voter is { Pod.IsEnding: true },
        };

        return new(AttemptOutcome.Due)
        {
            FailOverAsync = token => runner.RunUnattendedAsync(run => SwitchAsync(run, request, outage, pair, token), token),
        };
    }

    /// <summary>
    /// True if the last switch was unsuccessful and the validator has not recovered since. Ignores a switch that found the identity voting
    /// elsewhere, because a recovery does not resolve that case.
    /// </summary>
    public async Task<bool> HasOpenSwitchAsync(CancellationToken cancellationToken)
    {
        var last = await FindLastSwitchAsync(cancellationToken);
        return last is not null && last.Result != SwitchResult.VotedElsewhere && last.IsOpen();
    }

    /// <summary>
    /// Records the recovery from an unsuccessful switch once the validator works again, so that the switch does not block the next
    /// failover.
    /// </summary>
    /// <param name="replaying">The nodes whose replay has advanced since the previous poll.</param>
    /// <param name="isFirstMessage">
    /// True if this daemon has not reported a state yet. The last message that operators received may then be another daemon's alert.
    /// </param>
    public async Task CloseIfRecoveredAsync(IReadOnlyList<string> replaying, bool isFirstMessage, CancellationToken cancellationToken)
    {
        var pair = await pairs.ObserveAsync(validator, cancellationToken);

        // Votes alone do not prove a recovery, because a holder whose replay has stalled still votes.
        var holderReplays = pair.Voter is { } voter && replaying.Contains(voter.Node);
        if (pair.IsSeenVacant || holderReplays)
        {
            await runner.RunUnattendedAsync(run => CloseSwitchAsync(run, isFirstMessage, cancellationToken), cancellationToken);
        }
    }

    private async Task CloseSwitchAsync(RunContext run, bool isFirstMessage, CancellationToken cancellationToken)
    {
        var closed = await IdentitySwitch.For(run).NoteRecoveryAsync(validator, cancellationToken);
        if (closed is { IsFailover: true } && (isFirstMessage || closed.Result == SwitchResult.Unfinished))
        {
            notify(new(ValidatorNotificationKind.Mended, Name, $"The daemon has closed a failover of {Name} that was left open."));
        }
    }

    /// <returns>
    /// A remark for the notification if the votes have stopped, but no failover is possible because the pair's switch counter is missing;
    /// otherwise null.
    /// </returns>
    private static string? ExplainUnknownHolder(PairObservation pair, VoteTally tally, SwitchEntry? last)
    {
        var knowsNoHolder = last is null && !pair.HasHadHolder;
        var hasLostTerm = pair.IsTermUnknown && pair.Members.Any(member => member.Record is not null);
        return tally.IsSilent && knowsNoHolder && hasLostTerm
            ? "There is no failover: the term is missing, and no record shows a holder."
            : null;
    }

    /// <summary>Checks that the target has caught up, and still sees the outage.</summary>
    private async Task<bool> IsConfirmedAsync(PairObservation pair, Outage outage, CancellationToken cancellationToken)
    {
        var target = pair.On(outage.Target)!;
        var rpc = pairs.FindRpc(pair, outage.Target);
        if (!target.IsLevel && await rpc.AskStatusAsync(cancellationToken) is { State: not ValidatorState.CaughtUp })
        {
            return false;
        }

        var votes = target.IsLevel ? target.Votes : await rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken);
        return FailoverRule.Lasts(outage, votes, pair.Voter?.Votes?.Slot);
    }

    private async Task<AttemptResult> SwitchAsync(
        RunContext run,
        SwitchRequest request,
        Outage outage,
        PairObservation pair,
        CancellationToken cancellationToken
    )
    {
        var guard = FailoverGuard.For(run, pair, outage, fence, notify);
        try
        {
            if (!await IdentitySwitch.For(run).MoveAsync(request with { Failover = guard }, cancellationToken))
            {
                return CallOff($"{outage.Target} is the holder already");
            }
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            return error.Kind is SwitchFault.CalledOff ? CallOff(error.Message) : DescribeFailure(error, outage);
        }

        notify(new(ValidatorNotificationKind.FailedOver, Name, $"Failover done: {outage.Target} is the holder of {Name}."));
        return new(AttemptOutcome.Over);

        AttemptResult CallOff(string reason)
        {
            if (guard.HasBegun)
            {
                notify(new(ValidatorNotificationKind.CalledOff, Name, $"The failover of {Name} is called off: {reason}."));
            }

            return new(AttemptOutcome.Over);
        }
    }

    private AttemptResult DescribeFailure(SlipwayException error, Outage outage)
    {
        var cause = error.Found is { } found ? $"{error.Message}: {found}" : error.Message;
        var outlook = fence is null
            ? "The daemon has no command to cut its power."
            : $"The daemon runs the fence again {AttemptBackoff.RetryIntervalText}.";
        return SwitchFailures.KindOf(error) switch
        {
            SwitchFault.Unconfirmed or SwitchFault.CallLost => new(AttemptOutcome.BrokenOff, $"The failover was broken off: {cause}."),
            SwitchFault.NotEnded when error.Node != outage.Target => new(
                AttemptOutcome.Failed,
                $"The failover has failed: {cause}. {outlook}"
            ),
            SwitchFault.TermRefused => new(
                AttemptOutcome.Failed,
                $"The failover has failed: {cause}. First {error.Hint}. The daemon tries again {AttemptBackoff.RetryIntervalText}."
            ),
            _ => new(AttemptOutcome.Failed, $"The failover has failed: {cause}."),
        };
    }

    private Task<SwitchEntry?> FindLastSwitchAsync(CancellationToken cancellationToken) =>
        new SwitchHistory(kubernetes).FindLastAsync(validator, cancellationToken);
}

/// <param name="Remark">Explains why the daemon does not restore the votes; null if the validator's state explains it.</param>
internal sealed record AttemptResult(AttemptOutcome End, string? Remark = null)
{
    /// <summary>Runs the failover and returns the attempt's result. Null unless a failover is due.</summary>
    public Func<CancellationToken, Task<AttemptResult>>? FailOverAsync { get; init; }
}

internal enum AttemptOutcome
{
    /// <summary>The spare does not confirm the outage yet.</summary>
    Unproven,

    /// <summary>There is no outage, or the daemon does not act on it for now.</summary>
    Declined,

    Reported,

    /// <summary>The failover is planned, and has not run yet.</summary>
    Due,

    /// <summary>The failover is done, or was called off.</summary>
    Over,

    /// <summary>The switch was aborted, because the pair changed or a request was lost.</summary>
    BrokenOff,

    Failed,
}
