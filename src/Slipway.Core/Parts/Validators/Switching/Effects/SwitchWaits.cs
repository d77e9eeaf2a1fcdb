using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Watches the slots and the votes for a switch, until its next step is safe. It changes nothing.</summary>
internal sealed class SwitchWaits(PairAccess pairs, ICluster kubernetes, RunLog log, RunClock clock)
{
    /// <summary>After this many slots, the vote account shows any vote that is too new to be a former holder's.</summary>
    public const int WatchedSlots = 24;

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

    public static SwitchWaits For(RunContext run) => new(PairAccess.For(run), run.Kubernetes, run.Log, run.Clock);

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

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
        SlotWindow? window = null;
        var replayed = 0L;
        var began = clock.Now;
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
        return obstacle is not null && vacancy.HasHistory && await pairs.HasClusterStoppedAsync(pair, cancellationToken)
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
        var began = clock.Now;
        var replayed = 0L;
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

            first = first ?? Math.Max(votes.Slot, votes.Newest);
            replayed = votes.Slot;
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
    /// <returns>Null when the witness does not tell.</returns>
    public async Task<bool?> KeepsVotingAsync(PairObservation pair, string witness, CancellationToken cancellationToken)
    {
        long? first = null;
        await foreach (var _ in clock.Time.AttemptsAsync(s_firstVote, s_poll, cancellationToken))
        {
            var votes = await pairs.FindRpc(pair, witness).FindVotesAsync(pair.VoteAccount!, cancellationToken);
            if (votes?.SlotsSinceVote > CatchUp.MaxSlotsMissed)
            {
                return false;
            }

            if (votes is not null && votes.LastVote > (first ??= Math.Max(votes.Slot, votes.Newest)) + CatchUp.LateVoteSlots)
            {
                return true;
            }
        }

        return null;
    }

    /// <summary>Waits until the holder votes and its replay advances. One that stands still votes too.</summary>
    /// <param name="canGoBack">Another member could vote meanwhile, or a person must be called, so the wait is short.</param>
    public async Task AwaitVotesAsync(PairObservation pair, string holder, bool canGoBack, CancellationToken cancellationToken)
    {
        var rpc = pairs.FindRpc(pair, holder);
        long? first = null;
        var hasStake = true;
        var stands = false;
        var limit = canGoBack ? s_firstVote : s_waitTimeout;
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
            hasStake = votes.HasStake;
            stands = votes.Slot <= first + CatchUp.LateVoteSlots;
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
