namespace Slipway.Core.Validators.Effects;

/// <summary>Finds why the target of a switch cannot take the identity yet, and whether waiting would help. It changes nothing.</summary>
internal sealed class TargetObstacles(PairAccess pairs, ICluster kubernetes, RunClock clock)
{
    private readonly TroubleWatch _troubles = new(kubernetes);

    /// <exception cref="SlipwayException">The member's pod will not start by itself.</exception>
    public static string DescribeSilence(PairObservation pair, PairMember member) =>
        member switch
        {
            { IsStopped: true } => throw SwitchFailures.Stopped(pair.Name, member.Node),
            { Pod: null } when member.Set.IsScaledToZero => throw SwitchFailures.DoesNotStart(
                pair.Name,
                member.Node,
                "its StatefulSet is scaled to 0",
                new("to start it again, run", AdvisedCommand.Up)
            ),
            _ when PodTrouble.Find(member.Pod) is { } trouble => throw SwitchFailures.DoesNotStart(
                pair.Name,
                member.Node,
                trouble.Cause,
                trouble.Step
            ),
            _ => $"the validator of {member.Node} does not answer: {member.Problem ?? "it may be starting"}",
        };

    /// <summary>Says why the target does not answer, with the next step if there is one.</summary>
    /// <exception cref="SlipwayException">It will not answer by itself.</exception>
    public async Task<string> ExplainSilenceAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var node = target.Node;
        var silence = DescribeSilence(pair, target);
        var (trouble, asked) = await clock.AskAsync(async () =>
            pair.Voter is not null && target.Loss is { } loss
                ? SwitchFailures.LostSpare(pair.Name, node, loss)
                : await _troubles.FindAsync(node, cancellationToken)
        );
        if (trouble is not null)
        {
            return _troubles.Lasts(node, trouble, asked)
                ? throw SwitchFailures.DoesNotStart(pair.Name, node, trouble.Cause, trouble.Step)
                : trouble.Cause;
        }

        return pair is { Voter: null, Recorded.Node: var holder } && holder != node
            ? $"{silence}; if {holder} hangs, 'slipway validator switch {pair.Name} --to {holder}' restarts it"
            : silence;
    }

    /// <summary>Checks whether a holder that does not respond is still starting, rather than hung, crash-looping or unreachable.</summary>
    public async Task<bool> IsStillStartingAsync(PairObservation pair, PairMember holder, CancellationToken cancellationToken)
    {
        if (holder.Problem is not null)
        {
            return !holder.IsOutOfReach && !holder.HasTimedOut && PodTrouble.Find(holder.Pod) is null;
        }

        return await pairs.FindRpc(pair, holder.Node).IdentifyAsync(cancellationToken) is { Hangs: false };
    }

    /// <summary>Checks whether a spare has caught up, or waits only for a Solana cluster that has stalled.</summary>
    public async Task<bool> CanTakeOverAsync(PairObservation pair, PairMember spare, CancellationToken cancellationToken)
    {
        if (spare.IsLevel)
        {
            return true;
        }

        var status = await pairs.FindRpc(pair, spare.Node).AskStatusAsync(cancellationToken);
        return !status.IsDown || status.WaitsForCluster;
    }

    /// <summary>Tells whether a rescue would be faster with another member than with its target.</summary>
    public async Task<bool> IsReadyFirstAsync(
        PairObservation pair,
        PairMember other,
        PairMember target,
        CancellationToken cancellationToken
    )
    {
        return pair is { Voter: null, HasHadHolder: true } && !target.IsLevel && await IsReadyAsync(other) && !await IsReadyAsync(target);

        async Task<bool> IsReadyAsync(PairMember member) =>
            Handover.StateOf(pair, member) is MemberState.Spare or MemberState.Released
            && (member.IsLevel || !(await pairs.FindRpc(pair, member.Node).AskStatusAsync(cancellationToken)).IsDown);
    }

    /// <param name="replays">The caller sees by itself whether the target's replay advances.</param>
    /// <returns>Why a target that answers cannot take the identity yet; null when it can.</returns>
    /// <exception cref="SlipwayException">Waiting would not help.</exception>
    public async Task<string?> FindObstacleAsync(PairObservation pair, PairMember target, bool replays, CancellationToken cancellationToken)
    {
        if (!Handover.ObeysRecord(target) && target.Record?.State != HolderRecord.Released)
        {
            throw SwitchFailures.IgnoresRecord(target.Node);
        }

        if (replays && target.IsLevel)
        {
            return await FindKeyObstacleAsync(pair, target, cancellationToken);
        }

        var rpc = pairs.FindRpc(pair, target.Node);
        var (status, asked) = await clock.AskAsync(() => rpc.AskStatusAsync(cancellationToken));

        // An identity without a holder is worth the wait, unless the wait is for a restart of the cluster, which takes hours.
        if (_troubles.HaltLasts(target.Node, status, asked) && (pair.Voter is not null || status.Halt == HaltSign.Supermajority))
        {
            throw SwitchFailures.ClusterHalted(pair.Name, target.Node, status.Reason);
        }

        // By getHealth alone, which tells no distance, it may be 128 slots behind: more than any margin of a switch.
        var isReady = status.State == ValidatorState.CaughtUp && (status.SlotsBehind is not null || clock.Options.Drain.RestartWindow.Skip);
        if (!isReady && !(status.WaitsForCluster && await pairs.HasClusterStoppedAsync(pair, cancellationToken)))
        {
            return $"its validator {status.Reason}";
        }

        if (pair.AccountIdentity is null)
        {
            return await rpc.FindVoteAccountAsync(pair.VoteAccount, target.Identity!, cancellationToken) is { Identity: null }
                ? throw SwitchFailures.NoVoteAccount(pair)
                : "its validator does not tell the identity of the vote account";
        }

        return await FindKeyObstacleAsync(pair, target, cancellationToken);
    }

    /// <summary>Checks that the key in the target's Secret can vote now.</summary>
    /// <inheritdoc cref="FindObstacleAsync"/>
    public async Task<string?> FindKeyObstacleAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        SwitchFailures.ThrowIfWrongKey(pair, target);
        if (pair.Voter is null || pair.IdentityFor(target) == pair.Identity)
        {
            return null;
        }

        var rpc = pairs.FindRpc(pair, target.Node);
        return await rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken) switch
        {
            null => "its validator does not tell the last vote",
            var votes when votes.SlotsSinceVote <= SwitchWaits.WatchedSlots => throw SwitchFailures.OldIdentityVotes(pair),
            _ => null,
        };
    }
}
