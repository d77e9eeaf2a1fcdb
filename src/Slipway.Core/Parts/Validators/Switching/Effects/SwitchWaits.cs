using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Finds out whether a switch may make its next step, and waits where that takes seconds. It changes nothing.</summary>
internal sealed class SwitchWaits(PairAccess pairs, ICluster kubernetes, RunLog log, RunClock clock)
{
    /// <summary>After this many slots, the vote account shows any vote that is too new to be a former holder's.</summary>
    private const int WatchedSlots = 24;

    /// <summary>
    /// A validator votes at most to the end of the leader's four slots, and may have been some slots ahead of its spare. The client never
    /// votes on a slot that is final, so a holder without a vote history waits until this many more are.
    /// </summary>
    private const int QuietSlots = 32;

    /// <summary>After this long, a wait for slots ends and the pair is observed again.</summary>
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(10);

    /// <summary>A new holder's first vote shows within 4 seconds.</summary>
    private static readonly TimeSpan s_firstVote = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan s_waitTimeout = TimeSpan.FromMinutes(2);

    /// <summary>While an identity has no holder, each second of waiting costs votes.</summary>
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(250);

    private readonly TroubleWatch _troubles = new(kubernetes);

    public static SwitchWaits For(RunContext run) => new(PairAccess.For(run), run.Kubernetes, run.Log, run.Clock);

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    /// <exception cref="SlipwayException">The member's pod will not start by itself.</exception>
    public static string DescribeSilence(PairObservation pair, PairMember member) =>
        member switch
        {
            { IsStopped: true } => throw SwitchFailures.Stopped(pair.Name, member.Node),
            { Pod: null } when member.Set.IsScaledToZero => throw SwitchFailures.DoesNotStart(
                pair.Name,
                member.Node,
                "its StatefulSet is scaled to 0",
                "'slipway up' starts it again"
            ),
            _ when PodTrouble.Find(member.Pod) is { } trouble => throw SwitchFailures.DoesNotStart(
                pair.Name,
                member.Node,
                trouble.Cause,
                trouble.Hint
            ),
            _ => $"the validator of {member.Node} does not answer: {member.Problem ?? "it may be starting"}",
        };

    /// <summary>Says why the target does not answer, with the next step if there is one.</summary>
    /// <exception cref="SlipwayException">It will not answer by itself.</exception>
    public async Task<string> ExplainSilenceAsync(PairObservation pair, PairMember target, CancellationToken cancellationToken)
    {
        var (node, silence) = (target.Node, DescribeSilence(pair, target));
        var (trouble, asked) = await clock.AskAsync(async () =>
            pair.Voter is not null && target.Loss is { } loss
                ? SwitchFailures.LostSpare(pair.Name, node, loss)
                : await _troubles.FindAsync(node, cancellationToken)
        );
        if (trouble is not null)
        {
            return _troubles.Lasts(node, trouble, asked)
                ? throw SwitchFailures.DoesNotStart(pair.Name, node, trouble.Cause, trouble.Hint)
                : trouble.Cause;
        }

        return pair is { Voter: null, Recorded.Node: var holder } && holder != node
            ? $"{silence}; if {holder} hangs, 'slipway validator switch {pair.Name} --to {holder}' restarts it"
            : silence;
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
        var isReady = status.State == ValidatorState.CaughtUp && (status.SlotsBehind is not null || Options.Skip);
        if (!isReady && !(status.WaitsForCluster && await HasClusterStoppedAsync(pair, cancellationToken)))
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
            var votes when votes.Slot - votes.LastVote <= WatchedSlots => throw SwitchFailures.OldIdentityVotes(pair),
            _ => null,
        };
    }

    /// <summary>Waits until the target has replayed the identity's last leader slots, and the next ones are far enough.</summary>
    /// <param name="isUrgent">The holder is known not to work.</param>
    /// <returns>The slots for the take, or else why there are none yet.</returns>
    public async Task<(SlotWindow? Window, string? Obstacle)> AwaitWindowAsync(
        PairObservation pair,
        string target,
        bool isUrgent,
        CancellationToken cancellationToken
    )
    {
        var rpc = pairs.FindRpc(pair, target);
        var margin = isUrgent || Options.Skip ? LeaderMargin.Least : LeaderMargin.Full;
        var (window, replayed, began) = ((SlotWindow?)null, 0L, clock.Now);
        while (true)
        {
            var before = replayed;
            var (obstacle, asked) = await clock.AskAsync(() => PollAsync(FindAsync, s_round, cancellationToken));

            // Leader slots and their margins may outlast a round. Without a holder, the take must follow them at once.
            if (obstacle is null || pair.Voter is not null || replayed == before || asked.IsAfter(began, s_waitTimeout))
            {
                return (window, obstacle);
            }
        }

        async Task<string?> FindAsync(CancellationToken token)
        {
            if (await rpc.FindOutlookAsync(pair.Identity!, measures: false, token) is not { Slot: var slot, Schedule: var schedule })
            {
                return "its validator does not tell the leader schedule";
            }

            replayed = slot;
            if (margin.FindObstacle(slot, schedule) is not { } near)
            {
                window = margin.WindowAt(slot, schedule);
                return null;
            }

            // A holder that is starting, or far behind, makes no blocks that a longer wait would save.
            if (
                margin == LeaderMargin.Full
                && slot - await pairs.FindRpc(pair, pair.Voter?.Node ?? target).AskSlotAsync(token) > QuietSlots
            )
            {
                margin = LeaderMargin.Least;
            }

            return margin.HasGap(slot, schedule) ? near : throw SwitchFailures.NoGap(pair.Name, target, margin);
        }
    }

    /// <summary>Waits until an identity that no member has can be taken: nobody votes with it, and no leader slot is near.</summary>
    /// <returns>Neither a window nor an obstacle on a cluster that has stopped: no slot is about to begin there.</returns>
    public async Task<(SlotWindow? Window, string? Obstacle)> AwaitVacancyAsync(
        PairObservation pair,
        string target,
        Vacancy vacancy,
        CancellationToken cancellationToken
    )
    {
        // The schedule is fetched while the slots pass, so that the take follows the last of them at once.
        var isWatched = vacancy is not { HasHistory: true, IsFresh: true };
        var outlook = isWatched
            ? await pairs.FindRpc(pair, target).FindOutlookAsync(pair.Identity!, measures: false, cancellationToken)
            : null;
        var (slot, stall) = isWatched ? await AwaitSilenceAsync(pair, target, vacancy, cancellationToken) : default;
        if (stall is null && outlook is { Schedule: var schedule } && LeaderMargin.Least.FindObstacle(slot, schedule) is null)
        {
            return (LeaderMargin.Least.WindowAt(slot, schedule), null);
        }

        var (window, obstacle) = stall is null ? await AwaitWindowAsync(pair, target, isUrgent: true, cancellationToken) : (null, stall);
        return obstacle is not null && vacancy.HasHistory && await HasClusterStoppedAsync(pair, cancellationToken)
            ? (null, null)
            : (window, obstacle);
    }

    /// <summary>
    /// Watches the vote account for a number of slots: time alone shows nothing to a node whose replay stalls. Without a vote history it
    /// also waits until all slots are final that a former holder could have voted on.
    /// </summary>
    /// <returns>The slot that the target has replayed. The problem is null when nobody votes, and else says why it cannot tell.</returns>
    /// <exception cref="SlipwayException">Unsafe: somebody votes with the identity.</exception>
    private async Task<(long Slot, string? Problem)> AwaitSilenceAsync(
        PairObservation pair,
        string target,
        Vacancy vacancy,
        CancellationToken cancellationToken
    )
    {
        var rpc = pairs.FindRpc(pair, target);
        var first = vacancy.SilentSince ?? (vacancy.Since is { } seen ? Math.Max(seen.Slot, seen.Newest) : null);
        var (began, replayed) = (clock.Now, 0L);
        Report(target, "making sure that nobody else votes with the identity", s_waitTimeout, null);
        while (true)
        {
            var before = replayed;
            var (problem, asked) = await clock.AskAsync(() => WatchSlotsAsync(WatchAsync, () => first, s_round, cancellationToken));
            if (problem is null)
            {
                vacancy.SilentSince = first;
                return (replayed, null);
            }

            if (replayed <= Math.Max(before, first ?? 0))
            {
                return (replayed, $"its replay does not advance, so it cannot see whether the identity votes elsewhere: {problem}");
            }

            if (asked.IsAfter(began, s_waitTimeout))
            {
                throw SwitchFailures.NothingFinal(pair.Name, target, problem);
            }
        }

        async Task<string?> WatchAsync(CancellationToken token)
        {
            if (await rpc.FindVotesAsync(pair.VoteAccount!, token) is not { } votes)
            {
                return "its validator does not tell its slots and the last vote";
            }

            (first, replayed) = (first ?? Math.Max(votes.Slot, votes.Newest), votes.Slot);
            return votes switch
            {
                _ when votes.LastVote > first + CatchUp.LateVoteSlots => throw SwitchFailures.VotesElsewhere(pair, votes.LastVote),
                _ when votes.Slot < first + WatchedSlots => $"it has not replayed slot {first + WatchedSlots}",
                _ when !vacancy.HasHistory && votes.Final <= first + QuietSlots => $"slot {first + QuietSlots + 1} is not final yet",
                _ => null,
            };
        }
    }

    /// <summary>Tells whether a member sees votes that are too new to be the last ones of a former holder.</summary>
    public async Task<bool> SeesVotesAsync(PairObservation pair, string witness, CancellationToken cancellationToken)
    {
        try
        {
            await AwaitSilenceAsync(pair, witness, new(HasHistory: true), cancellationToken);
            return false;
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.VotesElsewhere)
        {
            return true;
        }
    }

    /// <summary>A holder whose RPC hangs may still vote. Ending it only to give it the identity again costs minutes of votes.</summary>
    public async Task ThrowIfVotingAsync(PairObservation pair, PairMember silent, PairMember? other, CancellationToken cancellationToken)
    {
        if (
            other is not { Identity: not null, Node: var witness }
            || (await pairs.FindRpc(pair, witness).AskStatusAsync(cancellationToken)).State != ValidatorState.CaughtUp
        )
        {
            SwitchFailures.ThrowIfOnlyUnreachable(silent);
            return;
        }

        if (await SeesVotesAsync(pair, witness, cancellationToken))
        {
            throw SwitchFailures.SilentButVoting(pair.Name, silent, witness);
        }
    }

    /// <summary>Tells whether the votes of a holder that does not answer go on. Votes that have stopped cost no watch.</summary>
    public async Task<bool> KeepsVotingAsync(PairObservation pair, string witness, CancellationToken cancellationToken)
    {
        long? first = null;
        await foreach (var _ in clock.Time.AttemptsAsync(s_firstVote, s_poll, cancellationToken))
        {
            var votes = await pairs.FindRpc(pair, witness).FindVotesAsync(pair.VoteAccount!, cancellationToken);
            if (votes is null || votes.Slot - votes.LastVote > CatchUp.MostSlotsBehind)
            {
                return false;
            }

            if (votes.LastVote > (first ??= Math.Max(votes.Slot, votes.Newest)) + CatchUp.LateVoteSlots)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Waits until the holder votes and its replay advances. One that stands still votes too.</summary>
    /// <param name="canGoBack">Another member could vote meanwhile, or a person must be called, so the wait is short.</param>
    public async Task AwaitVotesAsync(PairObservation pair, string holder, bool canGoBack, CancellationToken cancellationToken)
    {
        var rpc = pairs.FindRpc(pair, holder);
        var (first, hasStake, stands, limit) = ((long?)null, true, false, canGoBack ? s_firstVote : s_waitTimeout);
        Report(holder, "waiting until the cluster counts its votes", limit, null);
        if (await WatchSlotsAsync(WatchAsync, () => first, limit, cancellationToken) is { } problem)
        {
            throw SwitchFailures.NoVotes(pair, holder, problem, stands);
        }

        if (!hasStake)
        {
            log.Notice(
                $"the vote account of {pair.Name} has no stake in this epoch, or no ticket, so no vote was waited for",
                warning: true
            );
        }

        async Task<string?> WatchAsync(CancellationToken token)
        {
            if (await rpc.FindVotesAsync(pair.VoteAccount!, token) is not { } votes)
            {
                // This throws while the Kubernetes API is away, which says nothing about the holder.
                await kubernetes.NodesAsync(token);
                return "its validator does not tell the last vote";
            }

            first ??= Math.Max(votes.Slot, votes.Newest);
            (hasStake, stands) = (votes.HasStake, votes.Slot <= first + CatchUp.LateVoteSlots);
            return votes switch
            {
                { HasStake: false } => null,
                _ when stands => $"its replay stands at slot {votes.Slot}",
                _ when votes.LastVote <= first + CatchUp.LateVoteSlots =>
                    $"the last vote is for slot {votes.LastVote}, and it is at slot {votes.Slot}",
                _ => null,
            };
        }
    }

    public void Report(string node, string state, TimeSpan limit, string? detail) =>
        log.Report(new NodeProgress(node, state, detail) { Time = clock.Time.GetUtcNow(), Timeout = limit });

    /// <summary>
    /// A small cluster stops when a switch is interrupted, and only the end of that switch lets it go on. One node that stands may be cut
    /// off, so every member must stand.
    /// </summary>
    private async Task<bool> HasClusterStoppedAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (pair.Voter is not null || Handover.Find(pair).Source is null)
        {
            return false;
        }

        var all = await Task.WhenAll(pair.Members.Select(member => pairs.FindRpc(pair, member.Node).AskStatusAsync(cancellationToken)));
        return all.All(status => status.WaitsForCluster) && ChainHalt.AreLevel([.. all.Select(one => one.Slot)]);
    }

    /// <summary>This poll counts its limit anew from the first answer, which sets the slot that later answers must pass.</summary>
    private async Task<string?> WatchSlotsAsync(
        Func<CancellationToken, Task<string?>> watch,
        Func<long?> firstSlot,
        TimeSpan limit,
        CancellationToken cancellationToken
    ) =>
        await PollAsync(async token => await watch(token) is var why && firstSlot() is null ? why : null, limit, cancellationToken)
        ?? await PollAsync(watch, limit, cancellationToken);

    /// <returns>Null when it is done; else the last reason.</returns>
    private Task<string?> PollAsync(Func<CancellationToken, Task<string?>> ask, TimeSpan limit, CancellationToken cancellationToken) =>
        clock.Time.AttemptsAsync(limit, s_poll, cancellationToken).UntilAsync(ask, cancellationToken);
}

/// <summary>What is known of an identity that no member has.</summary>
/// <param name="IsFresh">This run has just seen the holder let go.</param>
/// <param name="Since">A reading of the cluster's newest slot from after the last holder's end; null takes a new one.</param>
internal sealed record Vacancy(bool HasHistory, bool IsFresh = false, VoteProgress? Since = null)
{
    /// <summary>A whole watch has seen no vote since this slot, so the next one need not begin anew.</summary>
    public long? SilentSince { get; set; }
}
