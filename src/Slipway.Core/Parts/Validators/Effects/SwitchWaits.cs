using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators.Effects;

/// <summary>What a switch of identity waits for between its steps. Changes nothing.</summary>
internal sealed class SwitchWaits(PairAccess pairs, ICluster kubernetes, RunLog log, RunClock clock)
{
    /// <summary>A vote of a former holder for a later slot than this, counted from when it was gone, is another holder's.</summary>
    private const int LateVoteSlots = 8;

    /// <summary>Votes show in the vote account up to 8 slots late, and a slot takes up to 400 ms.</summary>
    private static readonly TimeSpan s_watch = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    /// <summary>A pod has 10 minutes to end.</summary>
    private static readonly TimeSpan s_end = TimeSpan.FromMinutes(12);

    /// <summary>While an identity has no holder, each second of waiting costs votes.</summary>
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(500);

    public static SwitchWaits For(RunContext run) => new(PairAccess.For(run), run.Kubernetes, run.Log, run.Clock);

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    /// <summary>
    /// Returns when the target has caught up and the holder is between its leader slots, or when members are to be fenced.
    /// </summary>
    /// <param name="mayFence">Members that need not answer.</param>
    /// <param name="fenced">Members that have no identity, whether they answer or not.</param>
    /// <param name="anyHolder">True also returns when another member turns out to have the identity.</param>
    public async Task<PairObservation> AwaitMomentAsync(
        ValidatorSpec validator,
        string target,
        IEnumerable<string> mayFence,
        IReadOnlyList<string> fenced,
        bool anyHolder,
        CancellationToken cancellationToken
    )
    {
        PairObservation? pair = null;
        await clock.RetryUntilAsync(
            Options.Timeout,
            async token =>
            {
                var reason = await FindReasonAsync(pair = await pairs.ObserveAsync(validator, token), token);
                if (reason is not null)
                {
                    Report(target, $"waiting to take the identity of {validator.Name}", Options.Timeout, reason);
                }

                return reason;
            },
            reason => new SlipwayException(FailureReason.TimedOut, $"the identity of {validator.Name} was not given to {target}")
            {
                Node = target,
                Expected = "a validator that has caught up, and a moment between leader slots",
                Found = reason,
                Hint = "'slipway validator status' shows the validators; the same command goes on waiting",
            },
            cancellationToken
        );
        return pair!;

        async Task<string?> FindReasonAsync(PairObservation now, CancellationToken token)
        {
            var unseen = Handover.Find(now).Unseen.Where(member => !fenced.Contains(member.Node)).ToList();
            if (unseen.Find(member => !mayFence.Contains(member.Node)) is { } silent)
            {
                return $"the validator of {silent.Node} does not answer: {silent.Problem ?? "it may be starting"}";
            }

            if (
                (now.Voter is { } voter && (anyHolder || voter.Node == target))
                || unseen.Exists(member => member.Node == target && member.Record?.State != HolderRecord.Spare)
            )
            {
                return null;
            }

            if (now.On(target) is not { Identity: not null } taker)
            {
                return $"its validator does not answer: {now.On(target)?.Problem ?? "it may be starting"}";
            }

            var rpc = await pairs.RpcAsync(target, token);

            // By getHealth alone it may be 128 slots behind, more than any margin of a switch. A small cluster may have stopped because a
            // switch was interrupted; with the current vote history that one can be finished.
            var status = await rpc.AskStatusAsync(token);
            var isReady =
                status.State == ValidatorState.CaughtUp
                    ? status.SlotsBehind is not null || Options.Skip
                    : status.WaitsForCluster && now.Voter is null && Handover.Find(now).Source is not null;
            if (!isReady)
            {
                return $"its validator {status.Reason}";
            }

            if (now.Identity is null)
            {
                return await rpc.FindVoteAccountAsync(now.VoteAccount, taker.Identity, token) is { Identity: null }
                    ? throw new SlipwayException(
                        FailureReason.BadInput,
                        $"the Solana cluster of {now.Name} has no vote account {now.VoteAccount}"
                    )
                    {
                        Hint = "check voteAccount and cluster in the spec; 'solana create-vote-account' makes a new one",
                    }
                    : "its validator does not tell the identity of the vote account";
            }

            if (!SpecValidators.ObeysRecord(taker.Pod?["spec"]) && Handover.Find(now).Source != taker)
            {
                throw new SlipwayException(FailureReason.Unsafe, $"the validator of {target} still runs as 'validator manifest' made it")
                {
                    Hint = $"first run: slipway validator restart {target}",
                };
            }

            return now.Voter is null || Options.Skip ? null
                : await rpc.FindOutlookAsync(now.Identity, measures: false, token) is { } outlook
                    ? Handover.FindLeaderSlots(outlook.Slot, outlook.Schedule)
                : "its validator does not tell the leader schedule";
        }
    }

    /// <summary>
    /// Watches the vote account while no member has the identity. Without a vote history it returns only when all slots are final that a
    /// former holder could have voted on.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: somebody votes with the identity.</exception>
    public async Task AwaitSilenceAsync(PairObservation pair, string target, bool hasHistory, CancellationToken cancellationToken)
    {
        var rpc = await pairs.RpcAsync(target, cancellationToken);
        var (since, first) = (0L, (long?)null);
        Report(target, "making sure that nobody else votes with the identity", s_patience, null);
        var problem = await PollAsync(
            async token =>
            {
                // Judged first: an answer that comes late says nothing of the time that it was on its way.
                var hasWatched = first is not null && clock.Time.GetElapsedTime(since) >= s_watch;
                if (await rpc.FindVotesAsync(pair.VoteAccount!, token) is not { } votes)
                {
                    return "its validator does not tell its slots and the last vote";
                }

                (since, first) = first is null ? (clock.Time.GetTimestamp(), Math.Max(votes.Slot, votes.Newest)) : (since, first);
                return votes.LastVote > first + LateVoteSlots ? throw VotesElsewhere(pair, votes.LastVote)
                    : !hasWatched ? "it has not watched for long enough"
                    : hasHistory || votes.Final > first + Handover.QuietSlots ? null
                    : $"slot {first + Handover.QuietSlots + 1} is not final yet";
            },
            s_patience,
            cancellationToken
        );
        if (problem is not null)
        {
            throw new SlipwayException(FailureReason.TimedOut, $"the identity of {pair.Name} was not given to {target}, and has no holder")
            {
                Node = target,
                Expected = "a Solana cluster that finalizes slots without this validator",
                Found = problem,
                Hint = $"run 'slipway validator switch {pair.Name} --to {target}' when it does",
            };
        }
    }

    /// <exception cref="SlipwayException">TimedOut, unless the vote account has no stake and so need not vote.</exception>
    public async Task AwaitVotesAsync(PairObservation pair, string holder, CancellationToken cancellationToken)
    {
        var rpc = await pairs.RpcAsync(holder, cancellationToken);
        var (first, hasStake) = ((long?)null, true);
        Report(holder, "waiting until the cluster counts its votes", s_patience, null);
        var problem = await PollAsync(
            async token =>
            {
                var votes = await rpc.FindVotesAsync(pair.VoteAccount!, token);
                (first, hasStake) = (first ?? votes?.Slot, votes?.HasStake ?? true);
                return votes is null ? "its validator does not tell the last vote"
                    : votes.LastVote > first + LateVoteSlots || !hasStake ? null
                    : $"the last vote is for slot {votes.LastVote}, and the cluster is at {votes.Slot}";
            },
            s_patience,
            cancellationToken
        );
        if (problem is not null)
        {
            throw new SlipwayException(FailureReason.TimedOut, $"{holder} has the identity of {pair.Name}, but was not seen to vote")
            {
                Node = holder,
                Expected = $"new votes in the vote account {pair.VoteAccount}",
                Found = problem,
                Hint = $"read its log, and check the balance of the vote account; 'slipway validator switch {pair.Name}' moves it back",
            };
        }

        if (!hasStake)
        {
            log.Notice(
                $"the vote account of {pair.Name} has no stake in this epoch, or no ticket, so no vote was waited for",
                warning: true
            );
        }
    }

    /// <summary>Kubernetes forgets a pod of a StatefulSet only when its kubelet has ended it, or when its Node was deleted.</summary>
    public async Task AwaitEndAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        Report(member.Node, "waiting until its validator has stopped", s_end, null);
        var uid = (string?)member.Pod?["metadata"]?["uid"];
        var problem = await PollAsync(
            async token =>
            {
                var isGone =
                    uid is null
                    || (string?)(await kubernetes.GetAsync(DeployedValidator.PodOf(member.Set), token))?["metadata"]?["uid"] != uid;
                return (await kubernetes.NodesAsync(token)).Any(node => node.Name == member.Node && node.Ready)
                    ? (isGone ? null : "its pod has not ended")
                    : throw NotSwitchedOff(pair.Name, member.Node);
            },
            s_end,
            cancellationToken
        );
        if (problem is not null)
        {
            throw NotSwitchedOff(pair.Name, member.Node, problem);
        }
    }

    public static SlipwayException NotSwitchedOff(string validator, string node, string? found = null) =>
        new(FailureReason.Unsafe, $"{node} may still run with the identity of {validator}, and cannot be made to let go")
        {
            Node = node,
            Expected = "a holder that answers, or one that is switched off",
            Found = found ?? $"Kubernetes does not hear from {node}",
            Hint =
                $"switch its machine off, at the console or at the hoster; then run: slipway validator switch {validator} --switched-off",
        };

    private static SlipwayException VotesElsewhere(PairObservation pair, long slot) =>
        new(FailureReason.Unsafe, $"the identity of {pair.Name} votes somewhere else")
        {
            Expected = $"no new votes in the vote account {pair.VoteAccount}",
            Found = $"a vote for slot {slot}",
            Hint = "stop that validator, make sure that it does not start again with this identity, and run the same command again",
        };

    /// <returns>Null when it is done; else the last reason.</returns>
    private Task<string?> PollAsync(Func<CancellationToken, Task<string?>> ask, TimeSpan limit, CancellationToken cancellationToken) =>
        Polling.UntilAsync(clock.Time, limit, ask, token => Task.Delay(s_poll, clock.Time, token), cancellationToken);

    private void Report(string node, string state, TimeSpan limit, string? detail) =>
        log.Report(new NodeProgress(node, state, detail) { Time = clock.Time.GetUtcNow(), Timeout = limit });
}
