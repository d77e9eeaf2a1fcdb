using System.Collections.Concurrent;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Holds a node back from going down until the validators that it depends on have caught up and its own has no leader slots for some
/// time, as their RPCs report. A wrong answer costs at most the time that the run waits, or the slots that were to be saved.
/// </summary>
/// <param name="spec">With the nodes that the run leaves out: their validators count too.</param>
internal sealed class ValidatorGate(
    ClusterSpec spec,
    ValidatorRpcFinder clients,
    SwitchBarrier switches,
    TroubleWatch troubles,
    ValidatorRoster roster,
    PairGate pairs,
    SuccessorCheck successors,
    IFacts latest,
    RunLog log,
    RunClock clock
) : IValidatorGate
{
    /// <summary>A start that takes longer than this gets a hint.</summary>
    private static readonly TimeSpan s_usualStart = TimeSpan.FromMinutes(20);

    /// <summary>Nodes that were let through and are not back, and whether their validator is expected to catch up.</summary>
    private readonly Dictionary<string, bool> _away = [];

    /// <summary>These validators of the spec were down before they were let through.</summary>
    private readonly ConcurrentDictionary<string, NodeSpec> _late = [];

    /// <summary>These validators had caught up when they were let through.</summary>
    private readonly ConcurrentBag<string> _wereUp = [];

    private readonly HashSet<string> _hinted = [];

    private readonly Lock _lock = new();

    public static ValidatorGate For(RunContext run, bool wipes = false)
    {
        var clients = ValidatorRpcFinder.For(run);
        var troubles = TroubleWatch.For(run);
        return new(
            run.Desired.Spec,
            clients,
            SwitchBarrier.For(run),
            troubles,
            ValidatorRoster.For(run, clients, troubles),
            PairGate.For(run, wipes),
            SuccessorCheck.For(run),
            run.Facts,
            run.Log,
            run.Clock
        );
    }

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    public async Task<ValidatorRank> RankAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var own = await roster.MayRunAsync(node, cancellationToken)
            ? await roster.AskAsync(node, cancellationToken)
            : ValidatorStatus.Absent;
        if (own.State == ValidatorState.Stopped)
        {
            return ValidatorRank.Stopped;
        }

        var isDelayed =
            spec.Validators.Count > 1
            && (own.IsDown || (FindPartner(node) is { } partner && (await roster.AskAsync(partner, cancellationToken)).IsDown));
        return (isDelayed, await pairs.IsHolderAsync(node, cancellationToken)) switch
        {
            (false, false) => ValidatorRank.Ordinary,
            (false, true) => ValidatorRank.Holder,
            (true, false) => ValidatorRank.Delayed,
            (true, true) => ValidatorRank.DelayedHolder,
        };
    }

    public Task<IAsyncDisposable?> BlockSwitchesAsync(NodeSpec node, CancellationToken cancellationToken) =>
        switches.BlockAsync(node, cancellationToken);

    public async Task CheckReturnAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (latest.Cluster.ApiReady && await roster.MayRunAsync(node, cancellationToken))
        {
            await successors.CheckRebootAsync(node, cancellationToken);
        }
    }

    /// <exception cref="SlipwayException">TimedOut: its turn did not come. Unsafe: it runs and does not answer.</exception>
    public async Task AwaitTurnAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (!await roster.MayRunAsync(node, cancellationToken))
        {
            return;
        }

        await pairs.EnterAsync(node, cancellationToken);
        var turn = new Turn(node, clock.Now);
        Wait? wait = null;
        await clock.RetryUntilAsync(Options.Timeout, FindReasonAsync, OutOfTime, cancellationToken);

        async Task<string?> FindReasonAsync(CancellationToken token)
        {
            wait = await TryLetThroughAsync(turn, token);
            if (wait is not null)
            {
                log.ReportWait(node, "waiting until its validator can restart", Options.Timeout, wait.Reason);
                HintOnce(node, wait.Hint);
            }

            return wait?.Reason;
        }

        SlipwayException OutOfTime(string reason) =>
            wait!.IsForOthers ? GateTexts.HeldByOthers(node, reason, wait.Hint) : GateTexts.NeverIdle(node, Options, reason, wait.Hint);
    }

    /// <exception cref="SlipwayException">TimedOut.</exception>
    public async Task AwaitCaughtUpAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        bool isExpected;
        lock (_lock)
        {
            isExpected = _away.GetValueOrDefault(node.Name);
        }

        if (isExpected && !_late.ContainsKey(node.Name))
        {
            await AwaitUpAsync(node, cancellationToken);
        }

        pairs.Leave(node);
        lock (_lock)
        {
            if (_away.Remove(node.Name))
            {
                roster.NoteReturn(node, isExpected);
            }
        }
    }

    public async Task AwaitLateAsync(CancellationToken cancellationToken)
    {
        foreach (var node in _late.Values.OrderBy(node => node.Name, StringComparer.Ordinal))
        {
            await AwaitUpAsync(node, cancellationToken);
        }
    }

    /// <returns>Null when the node was let through.</returns>
    private async Task<Wait?> TryLetThroughAsync(Turn turn, CancellationToken cancellationToken)
    {
        var node = turn.Node;
        var (role, asked) = await clock.AskAsync(() => switches.CheckRoleAsync(node, cancellationToken));
        if (
            role == PairRole.Holder
            && !Options.SkipCatchUp
            && FindPartner(node) is { } spare
            && await troubles.FindAsync(spare.Name, cancellationToken) is { } trouble
        )
        {
            return WaitForOthers(node, role, asked, [new(spare, ValidatorStatus.Stopped.Reason, trouble)], allowed: 0);
        }

        var own = await roster.AskAsync(node, cancellationToken);
        var isHalted = await IsHaltedAsync(node, own, cancellationToken);

        // Each time: a holder that was starting has the identity only later. Never for a spare, since that could only undo a switch.
        if (role != PairRole.Spare && FindPartner(node) is not null)
        {
            await pairs.HandOverAsync(node, isHalted, cancellationToken);
            role = await switches.CheckRoleAsync(node, cancellationToken);
            if (!isHalted)
            {
                own = await roster.AskAsync(node, cancellationToken);
            }
        }

        var runs = own.State is not (ValidatorState.Absent or ValidatorState.Stopped);
        var needsOthers = runs && !Options.SkipCatchUp;
        var down = needsOthers && !isHalted ? await roster.FindDownAsync(node, _late.Keys, cancellationToken) : [];

        // A holder that is down gets time to start if this run has restarted it, or if the spare could not vote either.
        var awaitsHolder = down.Exists(other => other.Node == FindPartner(node) && (own.IsDown || _late.ContainsKey(other.Node.Name)));
        if (needsOthers && !isHalted && !awaitsHolder && await pairs.RunTrialIfDueAsync(node, cancellationToken))
        {
            // All that was seen before the trial is out of date.
            return await TryLetThroughAsync(turn, cancellationToken);
        }

        var needsWindow = runs && !isHalted && !Options.Skip && MayVote(node, role, own);
        var busy = needsWindow ? await FindWindowAsync(turn, own, cancellationToken) : null;
        if (busy is null)
        {
            turn.Answered = clock.Now;
        }

        // One step, or two nodes that ask side by side would both take the last place.
        lock (_lock)
        {
            var away = _away.Keys.Where(other => other != node.Name && !down.Exists(known => known.Node.Name == other)).ToList();
            down.AddRange(away.Select(other => new DownValidator(node with { Name = other }, "is being restarted")));

            // No --at-once takes both nodes of a pair down.
            var partner = down.FindAll(other => other.Node.Name == FindPartner(node)?.Name);
            var (counted, allowed) = partner.Count > 0 ? (partner, 0) : (down, (clock.Options.AtOnce ?? 1) - 1);
            var wait = needsOthers && counted.Count > allowed ? WaitForOthers(node, role, asked, counted, allowed) : busy;
            if (wait is null)
            {
                LetThrough(node, own);
            }

            return wait;
        }
    }

    /// <summary>Tells whether its Solana cluster stands still. For a validator that cannot tell, the other node does.</summary>
    private async Task<bool> IsHaltedAsync(NodeSpec node, ValidatorStatus own, CancellationToken cancellationToken)
    {
        var seen =
            own is { IsDown: true, Halt: null } && FindPartner(node) is { } other ? await roster.AskAsync(other, cancellationToken) : own;
        if (seen.Halt is not null)
        {
            HintOnce(node, "the Solana cluster stands still, so the run does not wait for its slots");
        }

        return seen.Halt is not null;
    }

    /// <param name="allowed">So many of them may stay down.</param>
    /// <exception cref="SlipwayException">TimedOut: too many will not come back by themselves.</exception>
    private Wait WaitForOthers(NodeSpec node, PairRole role, Asked asked, List<DownValidator> down, int allowed)
    {
        var lasting = down.FindAll(other => other.Trouble is { } trouble && troubles.Lasts(other.Node.Name, trouble, asked));
        var pair = down[0].Node.Name != FindPartner(node)?.Name ? null : spec.ValidatorOn(node.Name);
        var hint = GateTexts.HintForOther(node, down[0].Node.Name, pair, role == PairRole.Holder);
        if (lasting.Count > allowed)
        {
            throw GateTexts.HeldForGood(node, lasting[0].Node.Name, lasting[0].Trouble!, hint);
        }

        var reasons = down.Select(other => $"the validator of {other.Node.Name} {WithCause(other.Reason, other.Trouble)}");
        return new(string.Join("; ", reasons), hint, IsForOthers: true);
    }

    /// <summary>Only a validator that votes has blocks to miss.</summary>
    private bool MayVote(NodeSpec node, PairRole role, ValidatorStatus own)
    {
        var isUnstaked = role == PairRole.Spare || spec.ValidatorOn(node.Name) is { VoteAccount: null };
        var hasClient = node.Client.Votes() || node.Client == ValidatorClient.None;
        return hasClient && (own.IsDelinquent is { } isDelinquent ? !isDelinquent : !isUnstaked);
    }

    /// <returns>Null when the validator is idle for long enough.</returns>
    private async Task<Wait?> FindWindowAsync(Turn turn, ValidatorStatus own, CancellationToken cancellationToken)
    {
        var node = turn.Node;
        if (own.LacksOwnBlock)
        {
            throw GateTexts.NeedsNoRestart(node, GateTexts.Stands(spec.ValidatorOn(node.Name)));
        }

        var rpc = await clients.FindAsync(node, cancellationToken);
        var (busy, asked) = await clock.AskAsync(() => rpc.FindObstacleAsync(Options, cancellationToken));
        if (busy is null)
        {
            return null;
        }

        if (!busy.IsSilence)
        {
            turn.Answered = clock.Now;
        }

        if (asked.IsAfter(turn.Answered, Options.SilenceTimeout))
        {
            throw GateTexts.Silent(node, busy.Reason);
        }

        if (
            !turn.HasCheckedGaps
            && own is { IsDown: false, Identity: { } identity }
            && await rpc.FindOutlookAsync(identity, measures: true, cancellationToken) is { } now
        )
        {
            turn.HasCheckedGaps = true;
            if (RestartWindow.FindShortGap(now.Slot, now.Schedule, now.SlotTime ?? RestartWindow.LongestSlot, Options) is { } longest)
            {
                throw GateTexts.NoGap(node, Options, longest);
            }
        }

        return new(busy.Reason, own.IsDown ? GateTexts.UnwellHint : GateTexts.WindowHint, IsForOthers: false);
    }

    public async Task AwaitUpAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var started = clock.Now;
        await clock.RetryUntilAsync(Options.Timeout, FindReasonAsync, OutOfTime, cancellationToken);
        roster.NoteCaughtUp(node);

        async Task<string?> FindReasonAsync(CancellationToken token)
        {
            var (own, asked) = await clock.AskAsync(() => roster.AskAsync(node, token));
            if (!own.IsDown)
            {
                return null;
            }

            if (troubles.HaltLasts(node.Name, own, asked))
            {
                // Slots passed before the restart, so the change may be the cause. It must not reach the next validator.
                if (_wereUp.Contains(node.Name))
                {
                    throw GateTexts.HaltedMeanwhile(node, own.Reason);
                }

                log.Notice($"{node.Name}: its validator {own.Reason}. It goes on when the cluster does", warning: true);
                return null;
            }

            var trouble = await roster.FindTroubleAsync(node, own, token);
            if (trouble is not null && troubles.Lasts(node.Name, trouble, asked))
            {
                throw GateTexts.StaysDown(node, trouble);
            }

            log.ReportWait(node, "waiting until its validator has caught up", Options.Timeout, $"it {WithCause(own.Reason, trouble)}");
            if (asked.IsAfter(started, s_usualStart))
            {
                HintOnce(node, GateTexts.CatchUpHint);
            }

            return $"the validator of {node.Name} {own.Reason}";
        }

        SlipwayException OutOfTime(string reason) => GateTexts.StaysBehind(node, Options.Timeout, reason);
    }

    private static string WithCause(string reason, Advice? trouble) => trouble is null ? reason : $"{reason}: {trouble.Cause}";

    private NodeSpec? FindPartner(NodeSpec node) =>
        spec.ValidatorOn(node.Name) is { } validator
            ? spec.Nodes.FirstOrDefault(other => other.Name != node.Name && validator.Nodes.Contains(other.Name))
            : null;

    private void LetThrough(NodeSpec node, ValidatorStatus own)
    {
        if (own.State == ValidatorState.Absent || _away.ContainsKey(node.Name))
        {
            return;
        }

        var staysDown = !clock.Options.Drain.Skip && roster.HasForeignCordon(node);
        if (staysDown)
        {
            log.Notice($"{node.Name}: its validator cannot start again until you uncordon the node", warning: true);
        }

        // One that is not in the spec and did not answer before its restart may have no RPC at all.
        var isInSpec = spec.ValidatorOn(node.Name) is not null;
        _away[node.Name] = !Options.SkipCatchUp && !staysDown && (own.State != ValidatorState.Silent || isInSpec);
        if (!own.IsDown)
        {
            _wereUp.Add(node.Name);
        }
        else if (isInSpec && own.Halt is null && _away[node.Name])
        {
            _late[node.Name] = node;
        }

        roster.NoteStop(node, own);
    }

    private void HintOnce(NodeSpec node, NextStep hint)
    {
        lock (_lock)
        {
            if (_hinted.Add($"{node.Name}: {hint}"))
            {
                log.Remark($"{node.Name}: {hint}");
            }
        }
    }

    /// <param name="Hint">The next step for an operator who does not want to wait.</param>
    private sealed record Wait(string Reason, NextStep Hint, bool IsForOthers);

    /// <summary>A turn holds what the gate remembers from one look at a node to the next.</summary>
    private sealed class Turn(NodeSpec node, Moment started)
    {
        public NodeSpec Node => node;

        public Moment Answered { get; set; } = started;

        public bool HasCheckedGaps { get; set; }
    }
}
