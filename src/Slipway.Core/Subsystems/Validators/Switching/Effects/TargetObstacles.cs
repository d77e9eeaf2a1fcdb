namespace Slipway.Core.Validators.Effects;

/// <summary>Finds why the target of a switch cannot take the identity yet, and whether waiting would help. It changes nothing.</summary>
internal sealed class TargetObstacles(PairAccess pairs, ICluster kubernetes, RunClock clock)
{
    private readonly LastingFaultDetector _troubles = new(kubernetes);

    /// <exception cref="SlipwayException">The member's pod will not start by itself.</exception>
    public static string DescribeSilence(PairObservation pair, PairMember member)
    {
        if (member.IsStopped)
        {
            throw SwitchFailures.Stopped(pair.Name, member.Node);
        }

        if (member.Pod is null && member.Set.IsScaledToZero)
        {
            var step = new NextStep("to start it again, run", AdvisedCommand.Up);
            throw SwitchFailures.DoesNotStart(pair.Name, member.Node, "its StatefulSet is scaled to 0", step);
        }

        if (PodProblemFinder.Find(member.Pod) is { } trouble)
        {
            throw SwitchFailures.DoesNotStart(pair.Name, member.Node, trouble.Cause, trouble.Step);
        }

        return $"the validator of {member.Node} does not respond: {member.Problem ?? "it may be starting"}";
    }

    /// <summary>Says why the target does not respond, with the next step if there is one.</summary>
    /// <exception cref="SlipwayException">The target will not recover by itself.</exception>
    public async Task<string> ExplainSilenceAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var node = target.Node;
        var silence = DescribeSilence(pair, target);
        var (trouble, asked) = await clock.AskAsync(() => FindTroubleAsync(pair, target, cancellationToken));
        if (trouble is not null)
        {
            if (_troubles.Lasts(node, trouble, asked))
            {
                throw SwitchFailures.DoesNotStart(pair.Name, node, trouble.Cause, trouble.Step);
            }

            return trouble.Cause;
        }

        return FindHolderToRestart(pair, target) is { } holder
            ? $"{silence}; if {holder} hangs, 'slipway validator switch {pair.Name} --to {holder}' restarts it"
            : silence;
    }

    /// <returns>
    /// The recorded holder to suggest restarting, or null. Also null if the target's holder record could not be read, because the target
    /// may then be the newer holder.
    /// </returns>
    public static string? FindHolderToRestart(PairObservation pair, PairMember target) =>
        pair.Voter is null && !target.IsUnread && pair.Recorded?.Node != target.Node ? pair.Recorded?.Node : null;

    private async Task<Advice?> FindTroubleAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        if (pair.Voter is not null && target.Loss is { } loss)
        {
            return SwitchFailures.LostSpare(pair.Name, target.Node, loss);
        }

        return await _troubles.FindAsync(target.Node, cancellationToken);
    }

    /// <summary>Checks whether a holder that does not respond is still starting, rather than hung, crash-looping or unreachable.</summary>
    public async Task<bool> IsStillStartingAsync(PairObservation pair, PairMember holder, CancellationToken cancellationToken)
    {
        if (holder.Problem is not null)
        {
            return !holder.IsOutOfReach && !holder.HasTimedOut && PodProblemFinder.Find(holder.Pod) is null;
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

    /// <summary>Checks whether another member could replace a lost holder sooner than the target.</summary>
    public async Task<bool> IsReadyFirstAsync(
        PairObservation pair,
        PairMember other,
        PairMember target,
        CancellationToken cancellationToken
    )
    {
        if (!pair.HasLostHolder || target.IsLevel)
        {
            return false;
        }

        return await IsReadySpareAsync(other) && !await IsReadySpareAsync(target);

        async Task<bool> IsReadySpareAsync(PairMember member) =>
            Handover.StateOf(pair, member) is MemberState.Spare or MemberState.Released
            && await pairs.IsReadyAsync(pair, member, cancellationToken);
    }

    /// <param name="isReplayWatched">True if the caller itself checks that the target's replay advances.</param>
    /// <returns>Why a target that responds cannot take the identity yet; null when it can.</returns>
    /// <exception cref="SlipwayException">Waiting would not help.</exception>
    public async Task<string?> FindObstacleAsync(
        PairObservation pair,
        PairMember target,
        bool isReplayWatched,
        CancellationToken cancellationToken
    )
    {
        if (!Handover.ObeysRecord(target) && target.Record?.State != HolderRecord.Released)
        {
            throw SwitchFailures.IgnoresRecord(target.Node);
        }

        if (isReplayWatched && target.IsLevel)
        {
            return await FindKeyObstacleAsync(pair, target, cancellationToken);
        }

        var rpc = pairs.FindRpc(pair, target.Node);
        if (await FindCatchUpObstacleAsync(pair, target.Node, rpc, cancellationToken) is { } obstacle)
        {
            return obstacle;
        }

        if (pair.AccountIdentity is null)
        {
            if (await rpc.FindVoteAccountAsync(pair.VoteAccount, target.Identity!, cancellationToken) is { Identity: null })
            {
                throw SwitchFailures.NoVoteAccount(pair);
            }

            return "its validator does not tell the identity of the vote account";
        }

        return await FindKeyObstacleAsync(pair, target, cancellationToken);
    }

    /// <returns>Null if the node has caught up, or if it waits for a Solana cluster that only this switch can resume.</returns>
    /// <exception cref="SlipwayException">The Solana cluster has halted, and the switch does not wait for it.</exception>
    private async Task<string?> FindCatchUpObstacleAsync(
        PairObservation pair,
        string node,
        ValidatorRpc rpc,
        CancellationToken cancellationToken
    )
    {
        var (status, asked) = await clock.AskAsync(() => rpc.AskStatusAsync(cancellationToken));

        // Without a holder, the switch waits for a halt to end, unless it is a cluster restart, which takes hours.
        var waitsOutHalt = pair.Voter is null && status.Halt != HaltEvidence.Supermajority;
        if (_troubles.HaltLasts(node, status, asked) && !waitsOutHalt)
        {
            throw SwitchFailures.ClusterHalted(pair.Name, node, status.Reason);
        }

        // Passing getHealth is not enough: the client may still be 128 slots behind, which is more than the safety margin around leader
        // slots.
        var isReady = status.State == ValidatorState.CaughtUp && (status.SlotsBehind is not null || clock.Options.Drain.RestartWindow.Skip);
        if (!isReady && status.WaitsForCluster)
        {
            isReady = await pairs.HasClusterStoppedAsync(pair, cancellationToken);
        }

        return isReady ? null : $"its validator {status.Reason}";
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

        // The target would take a new identity, which cannot vote before the old identity has stopped.
        var votes = await pairs.FindRpc(pair, target.Node).FindVotesAsync(pair.VoteAccount!, cancellationToken);
        if (votes is null)
        {
            return "its validator does not tell the last vote";
        }

        if (votes.SlotsSinceVote <= SwitchWaits.WatchedSlots)
        {
            throw SwitchFailures.OldIdentityVotes(pair);
        }

        return null;
    }
}
