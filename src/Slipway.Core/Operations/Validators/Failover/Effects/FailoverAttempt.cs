using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>Examines a validator whose tally has reached its limit, and then runs the switch or says why it does not.</summary>
/// <param name="tell">Gets the steps of the failover. The validator's state is not told here.</param>
internal sealed class FailoverAttempt(
    ValidatorSpec validator,
    OperationRunner runner,
    PairAccess pairs,
    ICluster kubernetes,
    IPowerFence? fence,
    Action<ValidatorNews> tell
)
{
    private string Name => validator.Name;

    /// <param name="pair">A look that has just ended.</param>
    public async Task<AttemptResult> RunAsync(PairObservation pair, VoteTally tally, CancellationToken cancellationToken)
    {
        var seenAt = new Moment(runner.Ports.Time);
        var history = FindLastSwitchAsync(cancellationToken);
        var record = new DaemonRecords(kubernetes).FindAsync(cancellationToken);
        await Task.WhenAll(history, record);
        var last = await history;
        if (FailoverRule.FindOutage(validator, pair, tally, last) is not { } outage)
        {
            var isUnrecorded =
                tally.IsSilent
                && last is null
                && pair is { HasHadHolder: false, IsTermUnknown: true }
                && pair.Members.Any(member => member.Record is not null);
            return new(
                AttemptEnd.Declined,
                isUnrecorded ? "There is no failover: the term is missing, and no record shows a holder." : null
            );
        }

        if (!await IsConfirmedAsync(pair, outage, cancellationToken))
        {
            return new(AttemptEnd.Unproven);
        }

        var objection = FailoverRule.FindObjection(validator, pair, outage, last)
            ?? (await record is { Pause: not null } ? "the daemon is paused" : null);
        if (objection is not null)
        {
            return new(AttemptEnd.Declined, $"There is no failover: {objection}.");
        }

        var holder = outage.Kind == OutageKind.NoVotes ? pair.On(outage.From!) : null;
        if (validator.Failover == FailoverMode.Report)
        {
            var cut = holder is { IsOutOfReach: true } && fence is not null ? $"cut the power of {outage.From} and " : "";
            return new(AttemptEnd.Reported, $"With 'failover: on' the daemon would now {cut}move the identity to {outage.Target}.");
        }

        var request = new SwitchRequest(validator, outage.Target)
        {
            Reason = outage.Reason,
            EndsSilent = true,
            Silent = holder is { Identity: null } ? [holder] : [],
            PlannedAt = seenAt,
            LeavesEndingPod = pair.Voter is { Pod.IsEnding: true },
        };

        return await runner.RunUnattendedAsync(run => SwitchAsync(run, request, outage, pair, cancellationToken), cancellationToken);
    }

    /// <summary>Once the validator works again, a switch that did not end well no longer stands in the way of the next failover.</summary>
    /// <param name="isUntold">This daemon has sent no message, so the last one may be another daemon's call.</param>
    /// <returns>True when no entry was open.</returns>
    public async Task<bool> NoteRecoveryAsync(VoteTally tally, bool isUntold, CancellationToken cancellationToken)
    {
        if (await FindLastSwitchAsync(cancellationToken) is not { Result: not SwitchResult.VotedElsewhere } last || !last.IsOpen())
        {
            return true;
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);

        // A holder that stands still votes too.
        if (pair.IsSeenVacant || (pair.Voter is { Node: var node } && tally.Replays(node)))
        {
            await runner.RunUnattendedAsync(CloseAsync, cancellationToken);
        }

        return false;

        async Task<bool> CloseAsync(RunContext run)
        {
            if (
                await IdentitySwitch.For(run).NoteRecoveryAsync(validator, cancellationToken) is { IsFailover: true } closed
                && (isUntold || closed.Result == SwitchResult.Unfinished)
            )
            {
                tell(new(NewsKind.Mended, Name, $"The daemon has closed a failover of {Name} that was left open."));
            }

            return true;
        }
    }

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
        var guard = FailoverGuard.For(run, pair, outage, fence, tell);
        try
        {
            if (!await IdentitySwitch.For(run).MoveAsync(request with { Failover = guard }, cancellationToken))
            {
                return CallOff($"{outage.Target} is the holder already");
            }
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            var cause = error.Found is { } found ? $"{error.Message}: {found}" : error.Message;
            var outlook = fence is null ? "The daemon has no command to cut its power." : "The daemon runs the fence again every minute.";
            return SwitchFailures.KindOf(error) switch
            {
                SwitchFault.CalledOff => CallOff(error.Message),
                SwitchFault.Unconfirmed or SwitchFault.CallLost => new(AttemptEnd.BrokenOff, $"The failover was broken off: {cause}."),
                SwitchFault.NotEnded when error.Node != outage.Target => new(
                    AttemptEnd.Failed,
                    $"The failover has failed: {cause}. {outlook}"
                ),
                SwitchFault.TermRefused => new(
                    AttemptEnd.Failed,
                    $"The failover has failed: {cause}. First {error.Hint}. The daemon tries again every minute."
                ),
                _ => new(AttemptEnd.Failed, $"The failover has failed: {cause}."),
            };
        }

        tell(new(NewsKind.FailedOver, Name, $"Failover done: {outage.Target} is the holder of {Name}."));
        return new(AttemptEnd.Over);

        AttemptResult CallOff(string reason)
        {
            if (guard.HasBegun)
            {
                tell(new(NewsKind.CalledOff, Name, $"The failover of {Name} is called off: {reason}."));
            }

            return new(AttemptEnd.Over);
        }
    }

    private Task<SwitchEntry?> FindLastSwitchAsync(CancellationToken cancellationToken) =>
        new SwitchHistory(kubernetes).FindLastAsync(validator, cancellationToken);
}

/// <param name="Remark">Sentences that say why the daemon does not bring the votes back; null when the validator's state says that.</param>
internal sealed record AttemptResult(AttemptEnd End, string? Remark = null);

internal enum AttemptEnd
{
    /// <summary>The spare does not confirm the outage yet.</summary>
    Unproven,

    /// <summary>There is no outage, or the daemon leaves it alone for now.</summary>
    Declined,

    Reported,

    /// <summary>The failover is done, or was called off.</summary>
    Over,

    /// <summary>The pair has changed under the switch, or a call was lost.</summary>
    BrokenOff,

    Failed,
}
