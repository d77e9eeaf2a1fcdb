using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Watches one vote account for the daemon. It polls the validator's clients, starts a <see cref="FailoverAttempt"/> when the holder
/// appears to have failed, and passes the validator's state to <see cref="ValidatorNotifier"/>. It keeps polling while the daemon acts.
/// </summary>
/// <param name="notify">Sends a notification. It must not block.</param>
internal sealed class VoteWatch(IPowerFence? fence, Action<ValidatorNotification> notify, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The longer polling interval when failover is off. Each poll starts processes on the validator's CPUs, and a notification is less
    /// urgent than a failover.
    /// </summary>
    private static readonly TimeSpan s_intervalWithoutFailover = TimeSpan.FromSeconds(5);

    private readonly VoteTally _tally = new();
    private readonly ValidatorNotifier _news = new(notify, time);
    private readonly ObservationSchedule _schedule = new(time);
    private readonly AttemptBackoff _backoff = new(time);

    /// <summary>False until a poll fails or finds the validator's StatefulSets. No vote is expected before that.</summary>
    private bool _expectsVotes;

    /// <summary>True from the first suspected outage until the validator works again.</summary>
    private bool _isInOutage;

    /// <summary>
    /// True if this daemon, as the leader, has checked the switch history since the last outage and found no unresolved switch.
    /// </summary>
    private bool _isHistoryClosed;

    /// <summary>
    /// The stage of the current failover. Volatile, because a running failover writes this field while the watch reads it.
    /// </summary>
    private volatile FailoverStage _failover;

    /// <summary>
    /// True if the last observation was cancelled because the votes stopped. The next observation is not cancelled, because intermittent
    /// votes could otherwise cancel every one.
    /// </summary>
    private bool _wasObservationAbandoned;

    /// <summary>Lists the latest reports of all nodes, because a node outside the pair may run with the same identity.</summary>
    public Func<IReadOnlyList<ValidatorReport>> ListReports { get; init; } = () => [];

    /// <summary>Lists the installs that wait for 'slipway approve'.</summary>
    public Func<IReadOnlyList<ReinstallRequest>> ListApprovals { get; init; } = () => [];

    /// <summary>Changes when a client stops responding, lags or returns, and when the votes stop or resume.</summary>
    public ClientHealth Health => new(_tally.Pulses.Keys.Count(node => !_tally.Lags(node)), _tally.IsSuspect);

    private HolderRecordRepairer Records => field ??= new(_news.ReportAction);

    /// <summary>True if the last poll showed a new vote, and no stalled holder.</summary>
    private bool IsWorking => _tally.HasNewVote && !_tally.Pulses.Keys.Any(_tally.WasStalledHolder);

    /// <summary>
    /// Polls once and acts on the result. A standby daemon also counts slots and notifies, so that it can act as soon as it becomes the
    /// leader.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the daemon loses its leadership.</param>
    /// <returns>The delay before the next call.</returns>
    /// <exception cref="SlipwayException">A Kubernetes request failed. The next call continues.</exception>
    public async Task<TimeSpan> StepAsync(ValidatorSpec validator, OperationRunner runner, bool leads, CancellationToken cancellationToken)
    {
        var loop = new WatchLoop(token => WatchAsync(validator, runner, leads, token), time);
        var pass = await WatchAsync(validator, runner, leads, cancellationToken);
        if (pass.RepairAsync is { } repairAsync)
        {
            pass = await loop.RunRepairAsync(repairAsync, pass.Pause, cancellationToken);
        }

        if (pass.FailOverAsync is { } failOverAsync)
        {
            await FailOverAsync(failOverAsync, loop, cancellationToken);
            return ClientSlotPoller.FastInterval;
        }

        return pass.Pause;
    }

    /// <inheritdoc cref="ValidatorNotifier.ReportDaemonProblem"/>
    public void ReportDaemonProblem(ValidatorNotification news) => _news.ReportDaemonProblem(news);

    /// <summary>Polls once, and observes the pair if that is due. It changes nothing in the cluster.</summary>
    private async Task<WatchPass> WatchAsync(
        ValidatorSpec validator,
        OperationRunner runner,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var (sets, asked) = await time.AskAsync(() => PollAsync(validator, runner.ReadOnlyContext(), leads, cancellationToken));
        if (_failover == FailoverStage.Announced)
        {
            return new(s_interval);
        }

        if (sets is null or [])
        {
            ReportMissingSets(validator, isApiDown: sets is null, asked);
            return new(UsualInterval(validator));
        }

        return NeedsMorePulses(asked)
            ? new(ClientSlotPoller.FastInterval)
            : await ObserveAndDecideAsync(validator, runner, sets, leads, cancellationToken);
    }

    /// <inheritdoc cref="ClientSlotPoller.RunAsync"/>
    private async Task<List<StatefulSetView>?> PollAsync(
        ValidatorSpec validator,
        RunContext readOnly,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var poll = new ClientSlotPoller(validator, readOnly.Kubernetes, readOnly.Desired.Spec.Policies, _tally, time);
        var began = new Moment(time);
        var sets = await poll.RunAsync(cancellationToken);
        TrackVotes(sets, began);
        TrackOutage(leads);
        return sets;
    }

    private static TimeSpan UsualInterval(ValidatorSpec validator) =>
        validator.Failover == FailoverMode.Off ? s_intervalWithoutFailover : s_interval;

    private void TrackVotes(List<StatefulSetView>? sets, Moment polledAt)
    {
        if (sets is null || sets.Count > 0)
        {
            _expectsVotes = true;
        }

        if (_tally.HasNewVote || !_expectsVotes)
        {
            _schedule.RestartVoteTimeout(polledAt);
        }
    }

    private void TrackOutage(bool leads)
    {
        if (IsWorking && _isInOutage)
        {
            _isInOutage = false;
            _backoff.Reset();
        }
        else if (!IsWorking && _tally.IsSuspect)
        {
            _isInOutage = true;
        }

        if (!leads || _isInOutage)
        {
            _isHistoryClosed = false;
        }
    }

    /// <summary>
    /// Checks whether more polls are needed to decide if there is an outage. The pair is not observed meanwhile, because observing a dead
    /// node takes seconds and would delay counting the missed votes.
    /// </summary>
    private bool NeedsMorePulses(RequestTime asked)
    {
        if (_tally.IsSuspect)
        {
            return false;
        }

        // After a switch, observe the pair first, because operators are waiting for the result.
        if (_tally.IsCounting && !_schedule.IsRequested)
        {
            return true;
        }

        return !IsWorking && !_schedule.IsVoteOverdue(asked);
    }

    /// <summary>Observes the pair if that is due. Then it either plans a failover, or reports the state and plans repairs.</summary>
    private async Task<WatchPass> ObserveAndDecideAsync(
        ValidatorSpec validator,
        OperationRunner runner,
        List<StatefulSetView> sets,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var pass = new WatchPass(UsualInterval(validator));
        var readOnly = runner.ReadOnlyContext();
        var wasBackingOff = _backoff.Current is not null;
        var mayAttempt = leads && validator.Failover != FailoverMode.Off && !wasBackingOff && _failover == FailoverStage.None;
        if (!await IsObservationDueAsync(validator, readOnly, leads, mayAttempt, cancellationToken))
        {
            return pass;
        }

        var pairs = PairAccess.For(readOnly);
        var (pair, asked) = await time.AskAsync(() =>
            WatchLoop.ObserveAsync(
                token => ObserveAsync(validator, pairs, sets, token),
                HasStoppedWorkingAsync,
                pass.Pause,
                time,
                cancellationToken
            )
        );
        _wasObservationAbandoned = pair is null;
        if (pair is null)
        {
            _schedule.RequestObservation();
            return new(ClientSlotPoller.FastInterval);
        }

        _backoff.ResetIfNodeReturned(pair);

        // If the backoff has ended during the observation, mayAttempt is out of date, and the next pass decides again.
        var hasBackoffEnded = _backoff.Current is null && wasBackingOff;
        if (hasBackoffEnded)
        {
            _schedule.RequestObservation();
            return new(ClientSlotPoller.FastInterval);
        }

        var attempt = new FailoverAttempt(validator, runner, pairs, readOnly.Kubernetes, fence, ReportStep);
        var suspectsOutage = _tally.IsSuspect || pair.Voter is { Pod.IsEnding: true };
        if (mayAttempt && suspectsOutage)
        {
            var decision = await attempt.DecideAsync(pair, _tally, cancellationToken);
            if (decision.FailOverAsync is not null)
            {
                return pass with { FailOverAsync = decision.FailOverAsync };
            }

            _backoff.Start(decision);
        }

        await ReportStateAsync(validator, readOnly, pair, asked, leads, cancellationToken);
        return leads ? pass with { RepairAsync = RepairAsync } : pass;

        async Task<bool> HasStoppedWorkingAsync(CancellationToken token)
        {
            // Do not cancel the observation if the validator was already failing, or if the previous observation was cancelled.
            if (!IsWorking || _wasObservationAbandoned)
            {
                return false;
            }

            await PollAsync(validator, readOnly, leads, token);
            return !IsWorking;
        }

        async Task RepairAsync(CancellationToken token)
        {
            await CloseHistoryAsync(validator, attempt, token);
            await Records.RepairAsync(validator, runner, pair, asked, token);
        }
    }

    private void ReportStep(ValidatorNotification step)
    {
        if (_failover == FailoverStage.Waiting)
        {
            _failover = FailoverStage.Announced;
        }

        _news.ReportAction(step);
    }

    private Task<PairObservation> ObserveAsync(
        ValidatorSpec validator,
        PairAccess pairs,
        List<StatefulSetView> sets,
        CancellationToken cancellationToken
    )
    {
        var options = new ObservationOptions
        {
            Sets = sets,
            Suspects = [.. validator.Nodes.Except(_tally.Pulses.Keys)],
            AsksEndingPods = true,
        };
        return pairs.ObserveAsync(validator, options, cancellationToken);
    }

    /// <summary>Checks whether to observe the pair now. If the schedule says so, its next interval starts.</summary>
    private async Task<bool> IsObservationDueAsync(
        ValidatorSpec validator,
        RunContext readOnly,
        bool leads,
        bool mayAttempt,
        CancellationToken cancellationToken
    )
    {
        // An observation that may lead to a failover bypasses the schedule, so it starts no new interval.
        if (mayAttempt && _tally.IsSuspect)
        {
            return true;
        }

        var (term, _) = await readOnly.Kubernetes.ReadTermAsync(validator, cancellationToken);
        var holders = _tally.Pulses.Values.Count(pulse => pulse.IsHolder);
        var triggers = new ObservationTriggers(Health.NodesKeepingUp, _tally.IsSuspect, IsWorking, leads, term, holders);
        return _schedule.TryBegin(triggers, isHealthy: _news.IsCalm);
    }

    private async Task FailOverAsync(
        Func<CancellationToken, Task<AttemptResult>> failOverAsync,
        WatchLoop loop,
        CancellationToken cancellationToken
    )
    {
        AttemptResult result;
        var wasInOutage = _isInOutage;
        _failover = FailoverStage.Waiting;
        try
        {
            result = await loop.RunFailoverAsync(failOverAsync, s_interval, cancellationToken);
        }
        finally
        {
            _failover = FailoverStage.None;
        }

        // Restore the outage flag. If the votes resumed during the failover, the next poll needs that flag to end this attempt's backoff.
        _isInOutage |= wasInOutage;
        _backoff.Start(result);
        if (result.End == AttemptOutcome.Over)
        {
            _schedule.RestartVoteTimeout(new Moment(time));
            _tally.Restart();
        }

        _schedule.RequestObservation();
    }

    private async Task CloseHistoryAsync(ValidatorSpec validator, FailoverAttempt attempt, CancellationToken cancellationToken)
    {
        if (validator.Failover != FailoverMode.On || !IsWorking || _isHistoryClosed)
        {
            return;
        }

        // Copy the values first, because the watch modifies the tally as soon as this method awaits.
        List<string> replaying = [.. _tally.Pulses.Keys.Where(_tally.Replays)];
        var isFirstMessage = !_news.HasReported;
        if (await attempt.HasOpenSwitchAsync(cancellationToken))
        {
            // The switch may stay unresolved, so leave _isHistoryClosed false. The next observation then reads the history again.
            await attempt.CloseIfRecoveredAsync(replaying, isFirstMessage, cancellationToken);
        }
        else
        {
            _isHistoryClosed = true;
        }
    }

    private void ReportMissingSets(ValidatorSpec validator, bool isApiDown, RequestTime asked)
    {
        if (!_schedule.IsVoteOverdue(asked))
        {
            return;
        }

        Advice fault = isApiDown
            ? new("the Kubernetes API does not respond, and without it there is no failover", NextStep.SeeWhy(AdvisedCommand.Status))
            : new("its StatefulSets are gone", NextStep.Run(AdvisedCommand.Up));
        _news.NoteState(ValidatorCondition.ForUnseen(validator.Name, fault), asked, new() { IsInDoubt = true });
    }

    private async Task ReportStateAsync(
        ValidatorSpec validator,
        RunContext readOnly,
        PairObservation pair,
        RequestTime asked,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var lastAttempt = _backoff.Current;
        var reports = await ValidatorSurvey.ReportObservationAsync(readOnly, pair, _tally.StaysAt, cancellationToken);
        var hasUnreachableNode = pair.Members.Any(member => member.IsOutOfReach);
        var condition = DecideCondition(validator, reports, hasUnreachableNode);
        var hasReadySpare = reports.Any(report => report is { Role: ValidatorRoles.Spare, State: ValidatorState.CaughtUp });
        var mayFailOver = validator.Failover != FailoverMode.Off && condition.NeedsSwitch && hasReadySpare;

        // Do not advise a manual switch yet. Only the leader knows whether one is needed, and only after its failover has ended.
        if (mayFailOver && (!leads || _failover != FailoverStage.None))
        {
            condition = condition.WithoutSwitch();
        }

        var context = new NotificationContext
        {
            Attempt = lastAttempt,
            HasNewVote = IsWorking,
            MayCutPower = validator.Failover == FailoverMode.On && fence is not null && hasUnreachableNode,
            IsBeingStarted = await IsBeingStartedAsync(validator, readOnly, pair, cancellationToken),
            IsInDoubt = mayFailOver && leads,
        };
        if (_failover != FailoverStage.Announced)
        {
            _news.NoteState(condition, asked, context);
        }
    }

    private static async Task<bool> IsBeingStartedAsync(
        ValidatorSpec validator,
        RunContext readOnly,
        PairObservation pair,
        CancellationToken cancellationToken
    )
    {
        if (FailoverRule.MayHaveHolder(pair) || FailoverRule.IsStopped(pair))
        {
            return false;
        }

        var last = await new SwitchHistory(readOnly.Kubernetes).FindLastAsync(validator, cancellationToken);
        return FailoverRule.IsBeingStarted(pair, last);
    }

    /// <summary>Computes the validator's condition as 'validator status' does, and adds what only the daemon knows.</summary>
    private ValidatorCondition DecideCondition(ValidatorSpec validator, ValidatorReport[] reports, bool hasUnreachableNode)
    {
        var outsiders = ListReports().Where(other => reports.All(report => report.Node != other.Node));
        var condition = ValidatorRoles.JudgeAll([validator], [.. reports, .. outsiders])[0].Condition!;
        var hasNoStake = _tally.Pulses.Count > 0 && _tally.Pulses.Values.All(pulse => !pulse.HasStake);
        if (hasNoStake && !IsWorking && condition.State != VotingState.RunningTwice)
        {
            var fault = new Advice("its vote account has no stake or is not admitted", NextStep.SeeWhy(AdvisedCommand.Doctor(node: null)));
            return ValidatorCondition.ForUnseen(validator.Name, fault, isOnPurpose: true);
        }

        if (condition is { IsHolderUnseen: true, Explained: [var holder] } && _tally.WasStalledHolder(holder))
        {
            return condition.WithStalledHolder(holder, isLost: hasUnreachableNode);
        }

        return condition.WithApproval(ListApprovals());
    }

    private enum FailoverStage
    {
        None,

        /// <summary>A failover runs, but may still wait for the validator's lock. The watch keeps reporting the state.</summary>
        Waiting,

        /// <summary>The failover has sent a message, and reports the state itself until it ends.</summary>
        Announced,
    }
}

/// <summary>Summarizes the last poll of a validator's clients.</summary>
/// <param name="NodesKeepingUp">The number of clients that respond and do not lag.</param>
/// <param name="IsSuspect">True if the votes have stopped or a client has stalled.</param>
internal sealed record ClientHealth(int NodesKeepingUp, bool IsSuspect);
