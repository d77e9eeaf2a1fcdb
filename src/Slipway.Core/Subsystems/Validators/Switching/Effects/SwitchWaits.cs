using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Watches the slots and the votes for a switch, until its next step is safe. It changes nothing.</summary>
internal sealed class SwitchWaits(PairAccess pairs, ICluster kubernetes, RunLog log, RunClock clock)
{
    /// <summary>
    /// The number of slots to watch for votes. The previous holder's last votes land within the first few slots, so a later vote shows that
    /// another machine uses the identity.
    /// </summary>
    public const int WatchedSlots = 24;

    /// <summary>
    /// A node without a vote history takes the identity only after this many slots, counted from the start of its watch for votes, are
    /// finalized. A client never votes on a finalized slot, so this prevents double voting. The number allows for a previous holder that
    /// was some slots ahead of its spare and voted up to the end of a leader's four slots.
    /// </summary>
    private const int QuietSlots = 32;

    /// <summary>After this long, a wait for slots ends and the pair is observed again.</summary>
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(10);

    /// <summary>The short timeout for a new holder's first vote, which normally appears within 4 seconds.</summary>
    private static readonly TimeSpan s_firstVoteTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan s_waitTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The polling interval. It is short, because every second without a holder costs votes.</summary>
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(250);

    public static SwitchWaits For(RunContext run) => new(PairAccess.For(run), run.Kubernetes, run.Log, run.Clock);

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    /// <summary>
    /// Waits until the target has replayed the identity's last leader slots, and its next leader slots are far enough away.
    /// </summary>
    /// <param name="isUrgent">True if the holder is known to have failed, which allows a shorter margin.</param>
    /// <returns>Either the slot window for taking the identity, or the reason why there is no window yet.</returns>
    public async Task<(SlotWindow? Window, string? Obstacle)> AwaitWindowAsync(
        PairObservation pair,
        string target,
        bool isUrgent,
        CancellationToken cancellationToken
    )
    {
        var margin = isUrgent || Options.Skip ? LeaderMargin.Least : LeaderMargin.Full;
        var search = new WindowSearch(pairs, pair, target, margin);
        var began = clock.Now;
        while (true)
        {
            var slotBefore = search.ReplayedSlot;
            var (obstacle, asked) = await clock.AskAsync(() => PollAsync(search.CheckAsync, s_round, cancellationToken));

            // Leader slots and their margins may last longer than one round of polling. While no node votes, keep polling instead of
            // observing the pair again, which would cost time.
            var mayKeepWaiting = pair.Voter is null && search.ReplayedSlot != slotBefore && !asked.IsAfter(began, s_waitTimeout);
            if (obstacle is null || !mayKeepWaiting)
            {
                return (search.Window, obstacle);
            }
        }
    }

    /// <summary>Waits until an identity without a holder can be taken: no machine votes with it, and no leader slot is near.</summary>
    /// <returns>A window or an obstacle. Both are null on a halted cluster, where no leader slot can begin.</returns>
    public async Task<(SlotWindow? Window, string? Obstacle)> AwaitVacancyAsync(
        PairObservation pair,
        string target,
        Vacancy vacancy,
        CancellationToken cancellationToken
    )
    {
        var needsWatch = !vacancy.HasHistory || !vacancy.IsFresh;
        var (window, obstacle) = needsWatch
            ? await AwaitSilenceAndWindowAsync(pair, target, vacancy, cancellationToken)
            : await AwaitWindowAsync(pair, target, isUrgent: true, cancellationToken);

        // The watch can never finish if the Solana cluster cannot advance without this validator's votes. With a current vote history, the
        // target cannot contradict an earlier vote, so the switch continues.
        if (obstacle is not null && vacancy.HasHistory && await pairs.HasClusterStoppedAsync(pair, cancellationToken))
        {
            return (Window: null, Obstacle: null);
        }

        return (window, obstacle);
    }

    private async Task<(SlotWindow? Window, string? Obstacle)> AwaitSilenceAndWindowAsync(
        PairObservation pair,
        string target,
        Vacancy vacancy,
        CancellationToken cancellationToken
    )
    {
        // Fetch the leader schedule first, so that the target can take the identity immediately after the watch for votes ends.
        var outlook = await pairs.FindRpc(pair, target).FindOutlookAsync(pair.Identity!, measures: false, cancellationToken);
        var (slot, stall) = await AwaitSilenceAsync(pair, target, vacancy, cancellationToken);
        if (stall is not null)
        {
            return (Window: null, Obstacle: stall);
        }

        if (outlook is not null && LeaderMargin.Least.FindObstacle(slot, outlook.Schedule) is null)
        {
            return (LeaderMargin.Least.WindowAt(slot, outlook.Schedule), Obstacle: null);
        }

        return await AwaitWindowAsync(pair, target, isUrgent: true, cancellationToken);
    }

    /// <summary>
    /// Watches the vote account to confirm that no machine votes with the identity. The watch is measured in slots, not time, because a
    /// node with a stalled replay never sees votes. Without a vote history, it also waits until every slot that a previous holder could
    /// have voted on is final.
    /// </summary>
    /// <param name="vacancy">Receives the result of a completed watch.</param>
    /// <returns>
    /// The target's replayed slot, and a problem. The problem is null if no machine votes; otherwise it says why that could not be
    /// confirmed.
    /// </returns>
    /// <exception cref="SlipwayException">Unsafe: another machine votes with the identity.</exception>
    private async Task<(long Slot, string? Problem)> AwaitSilenceAsync(
        PairObservation pair,
        string target,
        Vacancy vacancy,
        CancellationToken cancellationToken
    )
    {
        var watch = new SilenceWatch(pairs.FindRpc(pair, target), pair, vacancy.HasHistory) { FirstSlot = FindFirstSlot(vacancy) };
        var began = clock.Now;
        Report(target, "making sure that no other node votes with the identity", s_waitTimeout, detail: null);
        while (true)
        {
            var slotBefore = watch.ReplayedSlot;
            var (problem, asked) = await clock.AskAsync(() => WatchOneRoundAsync(watch, cancellationToken));
            if (problem is null)
            {
                vacancy.NoteProvenSilence(watch.FirstSlot);
                return (watch.ReplayedSlot, null);
            }

            if (!watch.HasAdvancedSince(slotBefore))
            {
                var stall = $"its replay does not advance, so it cannot see whether the identity votes elsewhere: {problem}";
                return (watch.ReplayedSlot, stall);
            }

            if (asked.IsAfter(began, s_waitTimeout))
            {
                throw SwitchFailures.NothingFinal(pair.Name, target, problem);
            }
        }
    }

    /// <returns>Null if the watch is complete; otherwise what it still waits for.</returns>
    private Task<string?> WatchOneRoundAsync(SilenceWatch watch, CancellationToken cancellationToken) =>
        WatchSlotsAsync(watch.CheckAsync, hasStarted: () => watch.FirstSlot is not null, s_round, cancellationToken);

    /// <summary>
    /// Returns the slot from which to watch for votes: the first slot of an earlier completed watch, or else the newest slot read after the
    /// last holder was terminated. Null if there is neither.
    /// </summary>
    private static long? FindFirstSlot(Vacancy vacancy)
    {
        if (vacancy.SilentSince is { } slot)
        {
            return slot;
        }

        return vacancy.Baseline is { } baseline ? NewestSlot(baseline) : null;
    }

    /// <summary>Checks whether a member sees votes that are too new to be a previous holder's last votes.</summary>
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

    /// <summary>Refuses to restart a holder that still votes although its RPC hangs, because the restart costs minutes of votes.</summary>
    public async Task ThrowIfVotingAsync(PairObservation pair, PairMember silent, PairMember? other, CancellationToken cancellationToken)
    {
        if (other?.Identity is null || !await pairs.HasCaughtUpAsync(pair, other.Node, cancellationToken))
        {
            SwitchFailures.ThrowIfOnlyUnreachable(silent);
            return;
        }

        if (await SeesVotesAsync(pair, other.Node, cancellationToken))
        {
            throw SwitchFailures.SilentButVoting(pair.Name, silent, other.Node);
        }
    }

    /// <summary>
    /// Checks whether an unresponsive holder still votes. Unlike <see cref="SeesVotesAsync"/>, it returns immediately if the last vote is
    /// old.
    /// </summary>
    /// <returns>Null if the observing node gives no clear result in time.</returns>
    public async Task<bool?> KeepsVotingAsync(PairObservation pair, string witness, CancellationToken cancellationToken)
    {
        long? firstSlot = null;
        await foreach (var _ in clock.Time.AttemptsAsync(s_firstVoteTimeout, s_poll, cancellationToken))
        {
            var votes = await pairs.FindRpc(pair, witness).FindVotesAsync(pair.VoteAccount!, cancellationToken);
            if (votes is null)
            {
                continue;
            }

            if (votes.SlotsSinceVote > CatchUp.MaxSlotsMissed)
            {
                return false;
            }

            firstSlot ??= NewestSlot(votes);
            if (HasVotedSince(votes, firstSlot.Value))
            {
                return true;
            }
        }

        return null;
    }

    /// <summary>
    /// Waits until the holder votes and its replay advances. Both are needed, because a stalled holder still sends skip votes.
    /// </summary>
    /// <param name="failsFast">True for a short wait, because another member could take over or an operator must be alerted.</param>
    public async Task AwaitVotesAsync(PairObservation pair, string holder, bool failsFast, CancellationToken cancellationToken)
    {
        var watch = new FirstVoteWatch(pairs.FindRpc(pair, holder), kubernetes, pair);
        var limit = failsFast ? s_firstVoteTimeout : s_waitTimeout;
        Report(holder, "waiting until the cluster counts its votes", limit, detail: null);
        var problem = await WatchSlotsAsync(watch.CheckAsync, hasStarted: () => watch.FirstSlot is not null, limit, cancellationToken);
        if (problem is not null)
        {
            throw SwitchFailures.NoVotes(pair, holder, problem, watch.IsStalled);
        }

        if (!watch.HasStake)
        {
            log.Notice(
                $"the vote account of {pair.Name} has no stake in this epoch, or no ticket, so no vote was waited for",
                warning: true
            );
        }
    }

    public void Report(string node, string state, TimeSpan limit, string? detail) =>
        log.Report(new NodeProgress(node, state, detail) { Time = clock.Time.GetUtcNow(), Timeout = limit });

    private static long NewestSlot(VoteProgress votes) => Math.Max(votes.Slot, votes.Newest);

    /// <summary>Checks for a vote that is too new to have been in flight at the given slot.</summary>
    private static bool HasVotedSince(VoteProgress votes, long slot) => votes.LastVote > slot + CatchUp.LateVoteSlots;

    /// <summary>Polls until the watch knows its starting slot, and then with a fresh time limit until the watch is complete.</summary>
    /// <inheritdoc cref="PollAsync"/>
    private async Task<string?> WatchSlotsAsync(
        Func<CancellationToken, Task<string?>> watch,
        Func<bool> hasStarted,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        if (await PollAsync(StartAsync, limit, cancellationToken) is { } noResponse)
        {
            return noResponse;
        }

        return await PollAsync(watch, limit, cancellationToken);

        async Task<string?> StartAsync(CancellationToken token)
        {
            var problem = await watch(token);
            return hasStarted() ? null : problem;
        }
    }

    /// <returns>Null on success; otherwise the last reason to keep waiting.</returns>
    private Task<string?> PollAsync(Func<CancellationToken, Task<string?>> ask, TimeSpan limit, CancellationToken cancellationToken) =>
        clock.Time.AttemptsAsync(limit, s_poll, cancellationToken).UntilAsync(ask, cancellationToken);

    /// <summary>The state of one search for slots that are far enough from the identity's leader slots.</summary>
    private sealed class WindowSearch(PairAccess pairs, PairObservation pair, string target, LeaderMargin initialMargin)
    {
        private readonly ValidatorRpc _rpc = pairs.FindRpc(pair, target);
        private LeaderMargin _margin = initialMargin;

        /// <summary>The target's slot at its last response; 0 before the first.</summary>
        public long ReplayedSlot { get; private set; }

        public SlotWindow? Window { get; private set; }

        /// <returns>Null once <see cref="Window"/> is set; otherwise why there is no window yet.</returns>
        /// <exception cref="SlipwayException">The leader schedule has no gap that is long enough.</exception>
        public async Task<string?> CheckAsync(CancellationToken cancellationToken)
        {
            var outlook = await _rpc.FindOutlookAsync(pair.Identity!, measures: false, cancellationToken);
            if (outlook is not { Slot: var slot, Schedule: var schedule })
            {
                return "its validator does not tell the leader schedule";
            }

            ReplayedSlot = slot;
            if (_margin.FindObstacle(slot, schedule) is not { } obstacle)
            {
                Window = _margin.WindowAt(slot, schedule);
                return null;
            }

            // Use the shorter margin for a holder that is starting or far behind, because it produces no blocks that a longer wait would
            // save.
            if (_margin == LeaderMargin.Full && await IsFarBehindAsync(pair.Voter?.Node ?? target, slot, cancellationToken))
            {
                _margin = LeaderMargin.Least;
            }

            if (!_margin.HasGap(slot, schedule))
            {
                throw SwitchFailures.NoGap(pair.Name, target, _margin);
            }

            return obstacle;
        }

        private async Task<bool> IsFarBehindAsync(string node, long slot, CancellationToken cancellationToken)
        {
            var replayed = await pairs.FindRpc(pair, node).AskSlotAsync(cancellationToken);
            return slot - replayed > QuietSlots;
        }
    }

    /// <summary>The state of one watch for votes by an identity that has no holder.</summary>
    private sealed class SilenceWatch(ValidatorRpc rpc, PairObservation pair, bool hasHistory)
    {
        /// <summary>The slot at which the watch starts. Unless the caller sets it, it is null until the first response.</summary>
        public long? FirstSlot { get; set; }

        /// <summary>The watching node's slot at its last response; 0 before the first.</summary>
        public long ReplayedSlot { get; private set; }

        /// <summary>Checks whether the replay has passed both the given slot and the start of the watch.</summary>
        public bool HasAdvancedSince(long slot) => ReplayedSlot > Math.Max(slot, FirstSlot ?? 0);

        /// <returns>Null if the watch is complete; otherwise what it still waits for.</returns>
        /// <exception cref="SlipwayException">Another validator votes with the identity.</exception>
        public async Task<string?> CheckAsync(CancellationToken cancellationToken)
        {
            if (await rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken) is not { } votes)
            {
                return "its validator does not tell its slots and the last vote";
            }

            FirstSlot ??= NewestSlot(votes);
            ReplayedSlot = votes.Slot;
            var firstSlot = FirstSlot.Value;
            if (HasVotedSince(votes, firstSlot))
            {
                throw SwitchFailures.VotesElsewhere(pair, votes.LastVote);
            }

            if (votes.Slot < firstSlot + WatchedSlots)
            {
                return $"it has not replayed slot {firstSlot + WatchedSlots}";
            }

            if (!hasHistory && votes.Final <= firstSlot + QuietSlots)
            {
                return $"slot {firstSlot + QuietSlots + 1} is not final yet";
            }

            return null;
        }
    }

    /// <summary>The state of one wait for the first vote of a new holder.</summary>
    private sealed class FirstVoteWatch(ValidatorRpc rpc, ICluster kubernetes, PairObservation pair)
    {
        /// <summary>The slot at which the watch starts; null until the first response.</summary>
        public long? FirstSlot { get; private set; }

        /// <summary>False if the last response showed a vote account without stake, for which no vote is expected.</summary>
        public bool HasStake { get; private set; } = true;

        /// <summary>True if the last response showed that the holder's replay has hardly advanced since the watch started.</summary>
        public bool IsStalled { get; private set; }

        /// <returns>Null if the holder votes or has no stake; otherwise what the watch still waits for.</returns>
        public async Task<string?> CheckAsync(CancellationToken cancellationToken)
        {
            if (await rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken) is not { } votes)
            {
                // Throws if the Kubernetes API is down, so that the holder is not blamed for that.
                await kubernetes.NodesAsync(cancellationToken);
                return "its validator does not tell the last vote";
            }

            FirstSlot ??= NewestSlot(votes);
            var firstSlot = FirstSlot.Value;
            HasStake = votes.HasStake;
            IsStalled = votes.Slot <= firstSlot + CatchUp.LateVoteSlots;
            if (!HasStake)
            {
                return null;
            }

            if (IsStalled)
            {
                return $"its replay is stalled at slot {votes.Slot}";
            }

            return HasVotedSince(votes, firstSlot) ? null : $"the last vote is for slot {votes.LastVote}, and it is at slot {votes.Slot}";
        }
    }
}

/// <summary>The known facts about an identity that no member holds.</summary>
/// <param name="IsFresh">True if this run has just seen the holder give up the identity.</param>
/// <param name="Baseline">The chain's progress, read after the last holder was terminated; null to read it now.</param>
internal sealed record Vacancy(bool HasHistory, bool IsFresh = false, VoteProgress? Baseline = null)
{
    /// <summary>The slot since which a completed watch saw no vote. The next watch continues from this slot.</summary>
    public long? SilentSince { get; private set; }

    /// <param name="firstSlot">The slot at which a completed watch started; null if there was no such watch.</param>
    public void NoteProvenSilence(long? firstSlot) => SilentSince = firstSlot;
}
