using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Examines a validator whose tally has reached its limit, and then starts the switch, calls for a person, or does nothing.
/// </summary>
internal sealed class FailoverAttempt(
    ValidatorSpec validator,
    OperationRunner runner,
    PairAccess pairs,
    ICluster kubernetes,
    IPowerFence? fence,
    Action<ValidatorNews> tell
)
{
    /// <summary>The votes have been missing for so long that people would expect a failover by now.</summary>
    public bool IsOverdue { get; init; }

    private string Name => validator.Name;

    public async Task<AttemptResult> RunAsync(VoteTally tally, CancellationToken cancellationToken)
    {
        List<string> pulseless = [.. validator.Nodes.Except(tally.Pulses.Keys)];
        var looking = pairs.ObserveAsync(validator, new() { Suspects = pulseless }, cancellationToken);
        var record = new DaemonRecords(kubernetes).FindAsync(cancellationToken);
        await Task.WhenAll(looking, record);
        var (pair, seenAt, last) = (await looking, new Moment(runner.Ports.Time), await FindLastSwitchAsync(cancellationToken));
        if (FailoverRule.FindOutage(validator, pair, tally, last) is not { } outage)
        {
            if (last is not null && FailoverRule.WasInVain(last, pair, tally))
            {
                TellOfFailedTarget($"{Name} needs a person: the failover to {last.To} did not help.", last.To);
            }
            else if (pair is { Voter: not null, Rival: null } && tally.IsSilent && FailoverRule.IsMeantToVote(pair, last))
            {
                TellOfDelay("no spare follows the chain");
            }

            return AttemptResult.Declined;
        }

        if (await FindDoubtAsync(pair, outage, cancellationToken) is { } doubt)
        {
            TellOfDelay($"{outage.Target} {doubt}");
            return AttemptResult.Unproven;
        }

        var holder = outage.Kind == OutageKind.NoVotes ? pair.On(outage.From!) : null;
        var isLost = holder is { IsOutOfReach: true };
        var objection = FailoverRule.FindObjection(validator, pair, outage, last)
            ?? (await record is { Pause: not null } ? "the daemon is paused" : null);
        if (objection is not null)
        {
            TellWithSwitchCommand(NewsKind.NeedsPerson, $"{Name} needs a person: {outage.Reason}, but {objection}.", outage, isLost);
            return AttemptResult.Declined;
        }

        var deed =
            (isLost && fence is not null ? $"cut the power of {outage.From} and " : "") + $"move the identity of {Name} to {outage.Target}";
        if (validator.Failover == FailoverMode.Report)
        {
            TellWithSwitchCommand(
                NewsKind.WouldFailOver,
                $"With 'failover: on' the daemon would now {deed}, because {outage.Reason}.",
                outage,
                isLost
            );
            return AttemptResult.Declined;
        }

        tell(new(NewsKind.FailingOver, Name, $"Failover: the daemon is about to {deed}, because {outage.Reason}."));
        var request = new SwitchRequest(validator, outage.Target)
        {
            Reason = outage.Reason,
            EndsSilent = true,
            Silent = holder is { Identity: null } ? [holder] : [],
            PlannedAt = seenAt,
        };
        return await runner.RunUnattendedAsync(run => SwitchAsync(run, request, outage, cancellationToken), cancellationToken);
    }

    /// <summary>Once the validator works again, a switch that did not end well no longer stands in the way of the next failover.</summary>
    /// <returns>True when no entry was open.</returns>
    public async Task<bool> NoteRecoveryAsync(VoteTally tally, CancellationToken cancellationToken)
    {
        if (await FindLastSwitchAsync(cancellationToken) is not { Result: not SwitchResult.VotedElsewhere } last || !last.IsOpen())
        {
            return true;
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);

        // A holder that stands still votes too.
        var voter = pair.Voter is { Node: var node } && tally.Replays(node) ? node : null;
        if (pair.IsSeenVacant || voter is not null)
        {
            await runner.RunUnattendedAsync(CloseAsync, cancellationToken);
        }

        if (voter is not null && last is { IsFailover: true, Result: SwitchResult.Unfinished })
        {
            tell(new(NewsKind.ResumedVoting, Name, $"{Name} votes on {voter}, after a failover that was interrupted."));
        }

        return false;

        async Task<bool> CloseAsync(RunContext run)
        {
            await IdentitySwitch.For(run).NoteRecoveryAsync(validator, cancellationToken);
            return true;
        }
    }

    /// <returns>Why the target does not confirm the outage; null when it does.</returns>
    private async Task<string?> FindDoubtAsync(PairObservation pair, Outage outage, CancellationToken cancellationToken)
    {
        var (target, rpc) = (pair.On(outage.Target)!, pairs.FindRpc(pair, outage.Target));
        if (!target.IsLevel && await rpc.AskStatusAsync(cancellationToken) is { State: not ValidatorState.CaughtUp } behind)
        {
            return behind.Reason;
        }

        var votes = target.IsLevel ? target.Votes : await rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken);
        return FailoverRule.Lasts(outage, votes, pair.Voter?.Votes?.Slot ?? outage.Since) ? null : "sees no new final slots";
    }

    private async Task<AttemptResult> SwitchAsync(RunContext run, SwitchRequest request, Outage outage, CancellationToken cancellationToken)
    {
        var guard = FailoverGuard.For(run, outage, fence);
        try
        {
            if (!await IdentitySwitch.For(run).MoveAsync(request with { Failover = guard }, cancellationToken))
            {
                tell(new(NewsKind.CalledOff, Name, $"The failover of {Name} is called off: {outage.Target} is the holder already."));
                return AttemptResult.Switched;
            }
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.CalledOff)
        {
            tell(new(NewsKind.CalledOff, Name, $"The failover of {Name} is called off: {error.Message}."));
            return AttemptResult.Declined;
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            var cause = error.Found is { } found ? $"{error.Message}: {found}" : error.Message;
            var text = $"{Name} needs a person: the failover has failed: {cause}.";
            if (error.Node == outage.Target)
            {
                var caution = guard.HasCutPower ? $" Pause the daemon and take a snapshot of etcd before you switch {outage.From} on." : "";
                TellOfFailedTarget(text + caution, outage.Target);
                return AttemptResult.Failed;
            }

            var needsPowerCut = guard.HasCutPower || error.Kind is SwitchFault.NotEnded || request.Silent is [{ IsOutOfReach: true }];
            var lack = needsPowerCut && fence is null ? " The daemon has no command to cut its power." : "";
            TellWithSwitchCommand(NewsKind.NeedsPerson, text + lack, outage, needsPowerCut);
            return SwitchFailures.KindOf(error) == SwitchFault.CallLost ? AttemptResult.Declined : AttemptResult.Failed;
        }

        var advice = guard.HasCutPower ? $" Take a new snapshot of etcd before you switch {outage.From} on again." : "";
        tell(new(NewsKind.FailedOver, Name, $"Failover done: {outage.Target} is the holder of {Name}.{advice}"));
        return AttemptResult.Switched;
    }

    private Task<SwitchEntry?> FindLastSwitchAsync(CancellationToken cancellationToken) =>
        new SwitchHistory(kubernetes).FindLastAsync(validator, cancellationToken);

    private void TellOfDelay(string reason)
    {
        if (IsOverdue)
        {
            tell(new(NewsKind.CannotFailOver, Name, $"{Name} cannot fail over yet: {reason}. The daemon keeps watching."));
        }
    }

    /// <summary>The line names no node, so the switch chooses the one that is best when the person runs it.</summary>
    private void TellOfFailedTarget(string text, string target)
    {
        var step = $"make sure that the machine {validator.Nodes.FirstOrDefault(node => node != target, target)} is running, then run";
        tell(new ValidatorNews(NewsKind.NeedsPerson, Name, text).With(new(step, AdvisedCommand.Switch(Name, target: null))));
    }

    private void TellWithSwitchCommand(NewsKind kind, string text, Outage outage, bool isLost) =>
        tell(new ValidatorNews(kind, Name, text).With(SwitchHint.Create(Name, outage.Target, isLost ? outage.From : null)));
}

internal enum AttemptResult
{
    /// <summary>The spare does not confirm the outage yet.</summary>
    Unproven,

    /// <summary>There is no outage, or the daemon leaves it alone for now.</summary>
    Declined,

    Switched,

    Failed,
}
