using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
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
    /// <summary>A switch that cannot go on ends after this long, and the daemon judges anew.</summary>
    private static readonly TimeSpan s_mostWait = TimeSpan.FromMinutes(2);

    /// <summary>The votes have been missing for so long that people would expect a failover by now.</summary>
    public bool IsOverdue { get; init; }

    private string Name => validator.Name;

    public async Task<AttemptResult> RunAsync(VoteTally tally, CancellationToken cancellationToken)
    {
        List<string> pulseless = [.. validator.Nodes.Except(tally.Pulses.Keys)];
        var looking = pairs.WithDeadline(pulseless, PairAccess.ShortLook).ObserveAsync(validator, cancellationToken);
        var probing = pulseless is [var node] ? AnswersAsync(node, cancellationToken) : Task.FromResult(true);
        await Task.WhenAll(looking, probing);
        var (pair, last) = (await looking, await FindLastSwitchAsync(cancellationToken));
        if (FailoverRule.FindOutage(validator, pair, tally, last) is not { } outage)
        {
            if (last is not null && FailoverRule.WasInVain(last, pair, tally))
            {
                TellOfFailedTarget($"{Name} needs a person: the failover to {last.To} did not help.", last.To);
            }
            else if (pair.Voter is not null && tally.IsSilent && FailoverRule.IsMeantToVote(pair))
            {
                TellOfDelay("no spare follows the chain");
            }

            return AttemptResult.Declined;
        }

        var spare = (await pairs.RpcAsync(outage.Target, cancellationToken)).WithoutWitness().AskStatusAsync(cancellationToken);
        var lasts = FailoverGuard.LastsAsync(outage, pairs, pair, cancellationToken);
        await Task.WhenAll(spare, lasts);
        if (!await lasts || (await spare).State != ValidatorState.CaughtUp)
        {
            var state = await spare is { State: not ValidatorState.CaughtUp } behind ? behind.Reason : "sees no new final slots";
            TellOfDelay($"{outage.Target} {state}");
            return AttemptResult.Unproven;
        }

        var isLost =
            !await probing
            && pair.On(pulseless[0]) is { Problem: not null } silent
            && !await HasOnlyCrashedAsync(silent, cancellationToken);
        var objection = FailoverRule.FindObjection(validator, pair, outage, last) ?? await FindObjectionAsync(isLost, cancellationToken);
        if (objection is not null)
        {
            TellWithSwitchCommand(NewsKind.NeedsPerson, $"{Name} needs a person: {outage.Reason}, but {objection}.", outage, isLost);
            return AttemptResult.Declined;
        }

        var deed = (isLost ? $"cut the power of {outage.From} and " : "") + $"move the identity of {Name} to {outage.Target}";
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
        return await RunUnlockedAsync(run => SwitchAsync(run, outage, isLost, cancellationToken), cancellationToken);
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
        if (pair.IsSeenVacant)
        {
            await RunUnlockedAsync(CloseAsync, cancellationToken);
        }

        // A holder that stands still votes too.
        if (pair.Voter is { } voter && tally.Replays(voter.Node))
        {
            await RunUnlockedAsync(CloseAsync, cancellationToken);
            if (last is { IsFailover: true, Result: SwitchResult.Unfinished })
            {
                tell(new(NewsKind.ResumedVoting, Name, $"{Name} votes on {voter.Node}, after a failover that was interrupted."));
            }
        }

        return false;

        async Task<bool> CloseAsync(RunContext run)
        {
            await IdentitySwitch.For(run).NoteRecoveryAsync(validator, cancellationToken);
            return true;
        }
    }

    private async Task<AttemptResult> SwitchAsync(RunContext run, Outage outage, bool isLost, CancellationToken cancellationToken)
    {
        var guard = FailoverGuard.For(run, outage, fence, AnswersAsync);
        var request = new SwitchRequest(validator, outage.Target)
        {
            Reason = outage.Reason,
            Failover = guard,
            FencesSilent = true,
            Silent = outage.Kind == OutageKind.NoVotes ? [outage.From!] : [],
            SwitchedOff = isLost ? [outage.From!] : [],
        };
        try
        {
            if (!await IdentitySwitch.For(run).MoveAsync(request, cancellationToken))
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
                var caution = isLost ? $" Pause the daemon and take a snapshot of etcd before you switch {outage.From} on." : "";
                TellOfFailedTarget(text + caution, outage.Target);
                return AttemptResult.Failed;
            }

            var mayStillRun = isLost || error.Kind is SwitchFault.NotEnded;
            TellWithSwitchCommand(NewsKind.NeedsPerson, text, outage, mayStillRun);
            return SwitchFailures.KindOf(error) == SwitchFault.CallLost ? AttemptResult.Declined : AttemptResult.Failed;
        }

        var advice = isLost ? $" Take a new snapshot of etcd before you switch {outage.From} on again." : "";
        tell(new(NewsKind.FailedOver, Name, $"Failover done: {outage.Target} is the holder of {Name}.{advice}"));
        return AttemptResult.Switched;
    }

    /// <summary>
    /// The key in the spec is the approval. Neither another run nor a full disk under the journal may hold a failover up.
    /// </summary>
    private Task<T> RunUnlockedAsync<T>(Func<RunContext, Task<T>> change, CancellationToken cancellationToken)
    {
        var options = runner.Options with { Drain = new() { RestartWindow = new() { Timeout = s_mostWait } } };
        var unattended = runner with { Approver = new YesApprover(), Options = options };
        return unattended.RunUnlockedAsync(new(new Plan([], []), new RunPhases()), MarkAsync, cancellationToken);

        Task<T> MarkAsync(RunContext run)
        {
            run.Effects.Keep(JournalReader.FailoverMark, "");
            return change(run);
        }
    }

    private async Task<string?> FindObjectionAsync(bool isLost, CancellationToken cancellationToken)
    {
        if (isLost && fence is null)
        {
            return "that machine does not answer, and the daemon has no command to cut its power";
        }

        return await new DaemonRecords(kubernetes).FindAsync(cancellationToken) is { Pause: not null } ? "the daemon is paused" : null;
    }

    /// <summary>A kubelet that reports its crashed container can end the pod, also where the Talos API is out of reach.</summary>
    private async Task<bool> HasOnlyCrashedAsync(PairMember member, CancellationToken cancellationToken) =>
        member.Pod is null or { IsEnding: false, ClientRuns: false }
        && (await kubernetes.NodesAsync(cancellationToken)).Any(node => node.Name == member.Node && node.Ready);

    private Task<SwitchEntry?> FindLastSwitchAsync(CancellationToken cancellationToken) =>
        new SwitchHistory(kubernetes).FindLastAsync(validator, cancellationToken);

    private Task<bool> AnswersAsync(string node, CancellationToken cancellationToken) =>
        IdentityOperations.AnswersAsync(runner.ReadOnlyContext(), node, PairAccess.ShortLook, cancellationToken);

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
        var step = $"Make sure that the machine {validator.Nodes.FirstOrDefault(node => node != target, target)} is running, then run:";
        tell(new(NewsKind.NeedsPerson, Name, $"{text} {step}") { Command = $"slipway validator switch {Name}" });
    }

    private void TellWithSwitchCommand(NewsKind kind, string text, Outage outage, bool isLost) =>
        tell(ValidatorNews.WithFix(kind, Name, text, $"{SwitchHint.Create(Name, outage.Target, isLost ? outage.From : null)}"));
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
