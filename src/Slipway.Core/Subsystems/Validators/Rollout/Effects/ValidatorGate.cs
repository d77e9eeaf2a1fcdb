using System.Collections.Concurrent;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Delays taking a node down until the validators that it depends on have caught up, and the node's validator has a gap without leader
/// slots. RPC responses are trusted, because a wrong response can only cause a longer wait or missed leader slots.
/// </summary>
/// <param name="spec">Includes the nodes that the run skips, because their validators count too.</param>
internal sealed class ValidatorGate(
    ClusterSpec spec,
    ValidatorRpcFinder clients,
    SwitchBarrier switches,
    LastingFaultDetector troubles,
    ValidatorRoster roster,
    PairGate pairs,
    NextPodCheck successors,
    PostponedUpdates postponed,
    IFacts latest,
    RunLog log,
    RunClock clock
) : IValidatorGate
{
    /// <summary>If a validator takes longer than this to catch up after its start, the run shows the operator a hint.</summary>
    private static readonly TimeSpan s_usualStart = TimeSpan.FromMinutes(20);

    /// <summary>The nodes that passed the gate and are not back yet, each with whether its validator is expected to catch up.</summary>
    private readonly Dictionary<string, bool> _restarting = [];

    /// <summary>The spec's validators that were already down when they passed the gate. The run waits for them last.</summary>
    private readonly ConcurrentDictionary<string, NodeSpec> _wereDown = [];

    /// <summary>The nodes whose validator had caught up when they passed the gate.</summary>
    private readonly ConcurrentBag<string> _wereUp = [];

    private readonly HashSet<string> _hinted = [];

    private readonly Lock _lock = new();

    public static ValidatorGate For(RunContext run, bool wipes = false)
    {
        var clients = ValidatorRpcFinder.For(run);
        var troubles = LastingFaultDetector.For(run);
        return new(
            run.Desired.Spec,
            clients,
            SwitchBarrier.For(run),
            troubles,
            ValidatorRoster.For(run, clients, troubles),
            PairGate.For(run, wipes),
            NextPodCheck.For(run),
            run.Postponed,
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

    /// <summary>Waits until the node's validator may stop, and then makes the postponed update of its StatefulSet.</summary>
    /// <exception cref="SlipwayException">TimedOut: no safe moment came. Unsafe: the validator is running but does not respond.</exception>
    public async Task AwaitTurnAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (await roster.MayRunAsync(node, cancellationToken))
        {
            await AwaitSafeMomentAsync(node, cancellationToken);
        }

        if (postponed.Find(node.Name) is not null)
        {
            // Block switches, so that the node cannot become the holder between the trial and the update.
            await using var block = await switches.BlockAsync(node, cancellationToken);
            await postponed.ApplyAsync(node.Name, cancellationToken);
        }
    }

    private async Task AwaitSafeMomentAsync(NodeSpec node, CancellationToken cancellationToken)
    {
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
            wait!.IsForOthers
                ? ValidatorGateMessages.HeldByOthers(node, reason, wait.Hint)
                : ValidatorGateMessages.NeverIdle(node, Options, reason, wait.Hint);
    }

    /// <exception cref="SlipwayException">TimedOut: the validator did not catch up in time.</exception>
    public async Task AwaitCaughtUpAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        bool isExpected;
        lock (_lock)
        {
            isExpected = _restarting.GetValueOrDefault(node.Name);
        }

        if (isExpected && !_wereDown.ContainsKey(node.Name))
        {
            await AwaitUpAsync(node, cancellationToken);
        }

        pairs.Leave(node);
        lock (_lock)
        {
            if (_restarting.Remove(node.Name))
            {
                roster.NoteReturn(node, isExpected);
            }
        }
    }

    public async Task AwaitLateAsync(CancellationToken cancellationToken)
    {
        foreach (var node in _wereDown.Values.OrderBy(node => node.Name, StringComparer.Ordinal))
        {
            await AwaitUpAsync(node, cancellationToken);
        }
    }

    /// <summary>Checks once whether the node may go down, after moving the staked identity away from it.</summary>
    /// <returns>The reason to wait, or null if the node passed the gate.</returns>
    private async Task<Wait?> TryLetThroughAsync(Turn turn, CancellationToken cancellationToken)
    {
        var node = turn.Node;
        var (role, asked) = await clock.AskAsync(() => switches.CheckRoleAsync(node, cancellationToken));
        if (role == PairRole.Holder && await FindBrokenSpareAsync(node, cancellationToken) is { } spare)
        {
            return WaitForOthers(node, role, asked, [spare], allowed: 0);
        }

        var candidate = await ObserveAndHandOverAsync(node, role, cancellationToken);
        List<DownValidator> down = [];
        if (DependsOnOthers(candidate) && !candidate.IsChainHalted)
        {
            down = await roster.FindDownAsync(node, _wereDown.Keys, cancellationToken);
            if (!ShouldAwaitHolderStart(candidate, down) && await pairs.RunTrialIfDueAsync(node, cancellationToken))
            {
                // The trial of the new settings has outdated all observations, so start over.
                return await TryLetThroughAsync(turn, cancellationToken);
            }
        }

        var windowWait = NeedsRestartWindow(candidate) ? await CheckRestartWindowAsync(turn, candidate.Status, cancellationToken) : null;
        if (windowWait is null)
        {
            turn.LastResponse = clock.Now;
        }

        // Count and admit atomically, or two concurrent nodes could both take the last place that --at-once allows.
        lock (_lock)
        {
            var wait = CheckDownLimit(candidate, asked, down) ?? windowWait;
            if (wait is null)
            {
                LetThrough(node, candidate.Status);
            }

            return wait;
        }
    }

    /// <summary>Finds the holder's spare if that spare cannot start, so that no identity switch waits for it.</summary>
    private async Task<DownValidator?> FindBrokenSpareAsync(NodeSpec holder, CancellationToken cancellationToken)
    {
        if (Options.SkipCatchUp || FindPartner(holder) is not { } spare)
        {
            return null;
        }

        var trouble = await troubles.FindAsync(spare.Name, cancellationToken);
        return trouble is null ? null : new(spare, ValidatorStatus.Stopped.Reason, trouble);
    }

    /// <summary>
    /// Observes the node and moves the identity away from it. This runs on every attempt, because a holder that is still starting loads the
    /// identity only later.
    /// </summary>
    private async Task<Candidate> ObserveAndHandOverAsync(NodeSpec node, PairRole role, CancellationToken cancellationToken)
    {
        var status = await roster.AskAsync(node, cancellationToken);
        var isHalted = await IsHaltedAsync(node, status, cancellationToken);

        // Never hand over from a spare: that could only undo a concurrent switch.
        if (role != PairRole.Spare && FindPartner(node) is not null)
        {
            await pairs.HandOverAsync(node, isHalted, cancellationToken);
            role = await switches.CheckRoleAsync(node, cancellationToken);
            if (!isHalted)
            {
                status = await roster.AskAsync(node, cancellationToken);
            }
        }

        return new(node, role, status, isHalted);
    }

    private bool DependsOnOthers(Candidate candidate) => candidate.IsRunning && !Options.SkipCatchUp;

    private bool NeedsRestartWindow(Candidate candidate) =>
        candidate.IsRunning && !candidate.IsChainHalted && !Options.Skip && MayVote(candidate);

    /// <summary>
    /// True if the pair's holder is down and the run must wait for it to start. That applies if the spare is down too, or if the holder was
    /// already down when this run restarted it.
    /// </summary>
    private bool ShouldAwaitHolderStart(Candidate spare, List<DownValidator> down)
    {
        var holder = down.Find(other => other.Node == FindPartner(spare.Node));
        return holder is not null && (spare.Status.IsDown || _wereDown.ContainsKey(holder.Node.Name));
    }

    /// <summary>Checks whether too many other validators are down or being restarted. The caller holds the lock.</summary>
    private Wait? CheckDownLimit(Candidate candidate, RequestTime asked, List<DownValidator> seenDown)
    {
        if (!DependsOnOthers(candidate))
        {
            return null;
        }

        var node = candidate.Node;
        var restarting = _restarting
            .Keys.Where(other => other != node.Name && !seenDown.Exists(known => known.Node.Name == other))
            .Select(other => new DownValidator(node with { Name = other }, "is being restarted"));
        List<DownValidator> down = [.. seenDown, .. restarting];

        // Both nodes of a pair never go down together, whatever --at-once allows.
        var partner = down.FindAll(other => other.Node.Name == FindPartner(node)?.Name);
        if (partner.Count > 0)
        {
            return WaitForOthers(node, candidate.Role, asked, partner, allowed: 0);
        }

        var allowed = (clock.Options.AtOnce ?? 1) - 1;
        return down.Count > allowed ? WaitForOthers(node, candidate.Role, asked, down, allowed) : null;
    }

    /// <summary>Checks whether the Solana cluster has halted. If the node's validator is down, its partner is asked.</summary>
    private async Task<bool> IsHaltedAsync(NodeSpec node, ValidatorStatus own, CancellationToken cancellationToken)
    {
        var seen =
            own is { IsDown: true, Halt: null } && FindPartner(node) is { } other ? await roster.AskAsync(other, cancellationToken) : own;
        if (seen.Halt is not null)
        {
            HintOnce(node, "the Solana cluster has halted, so the run does not wait for its slots");
        }

        return seen.Halt is not null;
    }

    /// <param name="allowed">The number of other validators that may be down.</param>
    /// <exception cref="SlipwayException">TimedOut: too many validators are down and will not recover by themselves.</exception>
    private Wait WaitForOthers(NodeSpec node, PairRole role, RequestTime asked, List<DownValidator> down, int allowed)
    {
        var lasting = down.FindAll(other => other.Trouble is { } trouble && troubles.Lasts(other.Node.Name, trouble, asked));
        var pair = down[0].Node.Name != FindPartner(node)?.Name ? null : spec.ValidatorOn(node.Name);
        var hint = ValidatorGateMessages.HintForOther(node, down[0].Node.Name, pair, role == PairRole.Holder);
        if (lasting.Count > allowed)
        {
            throw ValidatorGateMessages.HeldForGood(node, lasting[0].Node.Name, lasting[0].Trouble!, hint);
        }

        var reasons = down.Select(other => $"the validator of {other.Node.Name} {WithCause(other.Reason, other.Trouble)}");
        return new(string.Join("; ", reasons), hint, IsForOthers: true);
    }

    /// <summary>True if the node's validator may be voting. Only such a validator can miss leader slots.</summary>
    private bool MayVote(Candidate candidate)
    {
        var node = candidate.Node;
        if (!node.Client.Votes() && node.Client != ValidatorClient.None)
        {
            return false;
        }

        if (candidate.Status.IsDelinquent is { } isDelinquent)
        {
            return !isDelinquent;
        }

        var isUnstaked = candidate.Role == PairRole.Spare || spec.ValidatorOn(node.Name) is { VoteAccount: null };
        return !isUnstaked;
    }

    /// <returns>The reason to wait; null if the gap before the validator's next leader slot is long enough.</returns>
    private async Task<Wait?> CheckRestartWindowAsync(Turn turn, ValidatorStatus own, CancellationToken cancellationToken)
    {
        var node = turn.Node;
        if (own.LacksOwnBlock)
        {
            throw ValidatorGateMessages.NeedsNoRestart(node, ValidatorGateMessages.Stands(spec.ValidatorOn(node.Name)));
        }

        if (own.QueryAdvice is { } advice)
        {
            throw ValidatorGateMessages.CannotBeQueried(node, own.Reason, advice);
        }

        var rpc = await clients.FindAsync(node, cancellationToken);
        var build = ClientBuild.ForClient(node.Client);
        if (await rpc.FindMissingMethodsAsync(build.MissingRpcMethods, cancellationToken) is [_, ..] missing)
        {
            throw ValidatorGateMessages.LacksMethods(node, build, missing);
        }

        var (busy, asked) = await clock.AskAsync(() => rpc.FindObstacleAsync(Options, cancellationToken));
        if (busy is null)
        {
            return null;
        }

        if (!busy.IsSilence)
        {
            turn.LastResponse = clock.Now;
        }

        if (asked.IsAfter(turn.LastResponse, Options.SilenceTimeout))
        {
            throw ValidatorGateMessages.Silent(node, busy.Reason);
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
                throw ValidatorGateMessages.NoGap(node, Options, longest);
            }
        }

        return new(busy.Reason, own.IsDown ? ValidatorGateMessages.UnwellHint : ValidatorGateMessages.WindowHint, IsForOthers: false);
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
                // The chain advanced before this restart, so the change may have caused the halt. Stop before it reaches the next
                // validator.
                if (_wereUp.Contains(node.Name))
                {
                    throw ValidatorGateMessages.HaltedMeanwhile(node, own.Reason);
                }

                log.Notice($"{node.Name}: its validator {own.Reason}. It goes on when the cluster does", warning: true);
                return null;
            }

            var trouble = await roster.FindTroubleAsync(node, own, token);
            if (trouble is not null && troubles.Lasts(node.Name, trouble, asked))
            {
                throw ValidatorGateMessages.StaysDown(node, trouble);
            }

            log.ReportWait(node, "waiting until its validator has caught up", Options.Timeout, $"it {WithCause(own.Reason, trouble)}");
            if (asked.IsAfter(started, s_usualStart))
            {
                HintOnce(node, ValidatorGateMessages.CatchUpHint);
            }

            return $"the validator of {node.Name} {own.Reason}";
        }

        SlipwayException OutOfTime(string reason) => ValidatorGateMessages.StaysBehind(node, Options.Timeout, reason);
    }

    private static string WithCause(string reason, Advice? trouble) => trouble is null ? reason : $"{reason}: {trouble.Cause}";

    private NodeSpec? FindPartner(NodeSpec node) =>
        spec.ValidatorOn(node.Name) is { } validator
            ? spec.Nodes.FirstOrDefault(other => other.Name != node.Name && validator.Nodes.Contains(other.Name))
            : null;

    private void LetThrough(NodeSpec node, ValidatorStatus own)
    {
        if (own.State == ValidatorState.Absent || _restarting.ContainsKey(node.Name))
        {
            return;
        }

        var staysDown = !clock.Options.Drain.Skip && roster.HasForeignCordon(node);
        if (staysDown)
        {
            log.Notice($"{node.Name}: its validator cannot start again until you uncordon the node", warning: true);
        }

        // A validator that is not in the spec and did not respond before its restart may have no RPC at all.
        var isInSpec = spec.ValidatorOn(node.Name) is not null;
        _restarting[node.Name] = !Options.SkipCatchUp && !staysDown && (own.State != ValidatorState.Silent || isInSpec);
        if (!own.IsDown)
        {
            _wereUp.Add(node.Name);
        }
        else if (isInSpec && own.Halt is null && _restarting[node.Name])
        {
            _wereDown[node.Name] = node;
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

    /// <summary>The state of a node that is about to go down, as observed in one attempt.</summary>
    private sealed record Candidate(NodeSpec Node, PairRole Role, ValidatorStatus Status, bool IsChainHalted)
    {
        public bool IsRunning => Status.State is not (ValidatorState.Absent or ValidatorState.Stopped);
    }

    /// <param name="Hint">The next step for an operator who does not want to wait.</param>
    private sealed record Wait(string Reason, NextStep Hint, bool IsForOthers);

    /// <summary>The state that the gate keeps between attempts for one node.</summary>
    private sealed class Turn(NodeSpec node, Moment started)
    {
        public NodeSpec Node => node;

        public Moment LastResponse { get; set; } = started;

        public bool HasCheckedGaps { get; set; }
    }
}
