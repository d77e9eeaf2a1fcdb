namespace Slipway.Core.Validators;

/// <summary>The kind of a failure, which decides how a switch continues.</summary>
internal enum SwitchFault
{
    /// <summary>No further move would help.</summary>
    Final,

    /// <summary>A step changed neither the record nor the identity, and may succeed after another observation.</summary>
    Postponed,

    /// <summary>A step ran in the node's pod, and failed there.</summary>
    Refused,

    /// <summary>A request or its response was lost. The next observation shows whether it took effect.</summary>
    CallLost,

    /// <summary>The node cannot take the identity, or does not vote with it.</summary>
    CannotVote,

    /// <summary>The node may still run with the identity.</summary>
    NotEnded,

    /// <summary>The identity votes, and no member is seen to have it.</summary>
    VotesElsewhere,

    /// <summary>Kubernetes rejects writes of the ConfigMap that revokes holder records, so no client may be terminated.</summary>
    TermRefused,

    /// <summary>
    /// A failover was aborted because the validator works again or was stopped, or because its fencing script was killed.
    /// </summary>
    CalledOff,

    /// <summary>A failover can confirm neither the outage nor a recovery, so the daemon must observe the pair again.</summary>
    Unconfirmed,
}

/// <summary>Creates and classifies the errors of a switch. An error names a node only if that node caused it.</summary>
internal static class SwitchFailures
{
    public static SwitchFault KindOf(SlipwayException error) =>
        error switch
        {
            { Kind: SwitchFault kind } => kind,
            { IsBusy: true } or { Kind: ApiFault.Refused } => SwitchFault.Final,
            { Reason: FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.Kubernetes } => SwitchFault.CallLost,
            { Reason: FailureReason.NotFound or FailureReason.NotYet } => SwitchFault.CallLost,
            _ => SwitchFault.Final,
        };

    public static SlipwayException StepFailed(string node, string step, int exitCode, string found) =>
        new(
            exitCode == HolderScripts.Postponed ? FailureReason.NotYet : FailureReason.Kubernetes,
            $"{node}: the step '{step}' failed in the pod of its validator"
        )
        {
            Kind = exitCode == HolderScripts.Postponed ? SwitchFault.Postponed : SwitchFault.Refused,
            Node = node,
            Found = found,
        };

    /// <summary>Returns a copy of the error whose next step also says which node has the identity.</summary>
    public static SlipwayException WithOutcome(SlipwayException error, string validator, string? holder)
    {
        var step = error.Step?.UnlessOnlyText() ?? NextStep.Retry(error.Hint ?? "fix the cause, and run the same command again");
        return new(error.Reason, error.Message, error)
        {
            Kind = error.Kind,
            Node = error.Node,
            Expected = error.Expected,
            Found = error.Found,
            Step = step.After(holder is null ? $"no node is seen to have the identity of {validator}" : $"{holder} has the identity"),
        };
    }

    public static SlipwayException ClusterHalted(string validator, string node, string reason) =>
        new(FailureReason.Unsafe, $"{node} cannot take the identity of {validator} while the Solana cluster is halted")
        {
            Kind = SwitchFault.CannotVote,
            Node = node,
            Found = $"its validator {reason}",
            Step = NextStep.Retry(
                "run the same command again when the cluster resumes; "
                    + "docs/how-to/join-a-cluster-restart.md explains what works until then"
            ),
        };

    public static void ThrowIfWrongKey(PairObservation pair, PairMember target)
    {
        if (target.SecretKey is { } key && pair.IdentityFor(target) is { } wanted && key != wanted)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"{target.Node} cannot take the identity of {pair.Name}: its pod has another key"
            )
            {
                Kind = SwitchFault.CannotVote,
                Node = target.Node,
                Expected = $"{wanted} as identity.json in its Secret",
                Found = key,
                Step = NextStep.Retry("put the right key into the Secret; a pod sees it within 2 minutes; then run the same command again"),
            };
        }
    }

    /// <summary>
    /// Refuses to terminate a ready pod that exec cannot reach. It may be voting, and its replacement could not be given the identity.
    /// </summary>
    public static void ThrowIfOnlyUnreachable(PairMember member)
    {
        if (member is { Problem: { } problem, Pod: { IsReady: true, IsUp: true } })
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"the validator of {member.Node} was not ended: it is ready, but cannot be asked"
            )
            {
                Found = problem,
                Step = NextStep.Retry(
                    "check that 'kubectl exec' reaches its pod, which needs the node's port 10250; then run the same command again"
                ),
            };
        }
    }

    public static Advice LostSpare(string validator, string node, string loss) =>
        new(
            loss,
            NextStep
                .Do(new ManualStep.PowerOn(node), $"start {node}, and run the same command again")
                .Append($"; if it is gone for good, remove it from the nodes of {validator} in the spec")
        );

    public static SlipwayException NotAsInSpec(string validator) =>
        new(FailureReason.Unsafe, $"{validator} does not run as the spec says") { Step = new("first run", AdvisedCommand.Up) };

    public static SlipwayException NotReady(string validator, string target, string reason) =>
        new(FailureReason.TimedOut, $"the identity of {validator} was not given to {target}")
        {
            Kind = SwitchFault.CannotVote,
            Node = target,
            Expected = "a validator that has caught up, and a moment between leader slots",
            Found = reason,
            Step = NextStep.Retry("'slipway validator status' shows the validators; the same command tries again"),
        };

    public static SlipwayException Stopped(string name, string node) =>
        new(FailureReason.Unsafe, $"{node} cannot take the identity of {name}: {StopMarks.Reason}")
        {
            Kind = SwitchFault.CannotVote,
            Node = node,
            Step = new("first run", AdvisedCommand.StartValidator(node)),
        };

    public static SlipwayException DoesNotStart(string validator, string node, string cause, NextStep step) =>
        new(FailureReason.Unsafe, $"the identity of {validator} was not moved: the validator of {node} does not start")
        {
            Kind = SwitchFault.CannotVote,
            Node = node,
            Found = cause,
            Step = step,
        };

    public static SlipwayException KeepsFailing(string validator, string node) =>
        new(FailureReason.Unsafe, $"the validator of {node} keeps failing, and {validator} may have no holder")
        {
            Step = new("'slipway validator status' shows why; fix that, and run", AdvisedCommand.Switch(validator, target: null)),
        };

    public static SlipwayException NotSwitchedOff(PairObservation pair, string node, string found) =>
        new(FailureReason.Unsafe, $"{node} may still run with the identity of {pair.Name}, and cannot be made to let go")
        {
            Kind = SwitchFault.NotEnded,
            Node = node,
            Expected = "a holder that responds, or one that is switched off",
            Found = found,
            Step = pair.Members.FirstOrDefault(member => member.Node != node) is { } other
                ? new(
                    "switch its machine off, at the console or through the hosting provider; then run",
                    AdvisedCommand.Switch(pair.Name, other.Node, switchedOff: true)
                )
                : NextStep.Do(
                    new ManualStep.PowerOn(node),
                    "restart its machine, at the console or through the hosting provider; then run",
                    AdvisedCommand.Switch(pair.Name, target: null)
                ),
        };

    public static SlipwayException TermRefused(string validator, ManifestId map, SlipwayException refusal) =>
        new(refusal.Reason, $"Kubernetes refuses a new term for {validator}", refusal)
        {
            Kind = SwitchFault.TermRefused,
            Found = refusal.Message,
            Hint = $"allow changes of the ConfigMap {map.Name} in {map.Namespace}, or delete it if it is immutable",
        };

    public static SlipwayException NoVoteAccount(PairObservation pair) =>
        new(FailureReason.BadInput, $"the Solana cluster of {pair.Name} has no vote account {pair.VoteAccount}")
        {
            Hint = "check voteAccount and cluster in the spec; 'solana create-vote-account' makes a new one",
        };

    public static SlipwayException IgnoresRecord(string target) =>
        new(FailureReason.Unsafe, $"the validator of {target} still runs as 'validator manifest' made it")
        {
            Step = new("first run", AdvisedCommand.RestartValidator(target)),
        };

    public static SlipwayException OldIdentityVotes(PairObservation pair) =>
        new(
            FailureReason.Unsafe,
            $"the new identity of {pair.Name} cannot vote yet: the old one votes until the epoch after the change ends"
        )
        {
            Found = $"{pair.Identity} votes, and the Secret has {pair.AccountIdentity}",
            Step = NextStep.Retry(
                "run the same command when the votes have stopped; to move the old identity now, put its key back into the Secret"
            ),
        };

    public static SlipwayException NoGap(string validator, string target, LeaderMargin margin) =>
        new(FailureReason.Unsafe, $"the leader slots of {validator} leave no gap for a switch")
        {
            Expected = $"{margin.Before + margin.After} slots in a row in which it is not leader",
            Step =
                margin == LeaderMargin.Full
                    ? new(
                        "a shorter gap may cost blocks; to use one, run",
                        AdvisedCommand.Switch(validator, target).With("--skip-restart-window")
                    )
                    : NextStep.Retry(
                        "a shorter gap can crash the client; 'solana leader-schedule' shows when to run the same command again"
                    ),
        };

    public static SlipwayException NothingFinal(string validator, string target, string found) =>
        new(FailureReason.TimedOut, $"the identity of {validator} was not given to {target}, and has no holder")
        {
            Kind = SwitchFault.CannotVote,
            Node = target,
            Expected = "a Solana cluster that finalizes slots without this validator",
            Found = found,
            Step = NextStep.Do(new ManualStep.Wait(), "when the cluster finalizes slots, run", AdvisedCommand.Switch(validator, target)),
        };

    public static SlipwayException VotesElsewhere(PairObservation pair, long slot) =>
        new(FailureReason.Unsafe, $"the identity of {pair.Name} votes somewhere else")
        {
            Kind = SwitchFault.VotesElsewhere,
            Expected = $"no new votes in the vote account {pair.VoteAccount}",
            Found = $"a vote for slot {slot}",
            Step = NextStep.Retry(
                "stop that validator, make sure that it does not start again with this identity, and run the same command again"
            ),
        };

    public static SlipwayException SilentButVoting(string validator, PairMember silent, string spare) =>
        new(
            FailureReason.Unsafe,
            $"the validator of {silent.Node} was not ended: it does not respond, but the identity of {validator} votes"
        )
        {
            Found = silent.Problem,
            Step = silent.Problem is null
                ? new("to end it and vote on the spare, run", AdvisedCommand.Switch(validator, spare))
                : NextStep
                    .Retry("when 'kubectl exec' reaches its pod, run the same command again")
                    .Or(SwitchHint.Create(validator, spare, silent.Node), ". To move the identity before that, "),
        };

    public static SlipwayException NoVotes(PairObservation pair, string holder, string found, bool stands) =>
        new(FailureReason.TimedOut, $"{holder} took the identity of {pair.Name}, but was not seen to vote")
        {
            Kind = SwitchFault.CannotVote,
            Node = holder,
            Expected = $"new votes in the vote account {pair.VoteAccount}",
            Found = found,
            Step = stands
                ? new($"to let {holder} catch up and try again, run", AdvisedCommand.Switch(pair.Name, holder))
                : new(
                    "check the authorized voter and the balance of the vote account, and read the log with",
                    AdvisedCommand.ValidatorLogs(holder)
                ),
        };
}
