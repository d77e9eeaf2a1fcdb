using Slipway.Core.Timing;
using Slipway.Core.Validators;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Notifies operators of each change in a validator's state, and of each action of the daemon. Only this class remembers what was sent. The
/// state is reported again after every failover, so the last message always has the current advice.
/// </summary>
internal sealed class ValidatorNotifier(Action<ValidatorNotification> notify, TimeProvider time)
{
    /// <summary>How often a fault is reported again. The outage may have prevented the first message from being delivered.</summary>
    private static readonly TimeSpan s_reminderInterval = TimeSpan.FromMinutes(30);

    /// <summary>
    /// How long a state must last before it is reported. A single observation may fall during a switch, or just before a client has caught
    /// up.
    /// </summary>
    private static readonly TimeSpan s_debounce = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The notification delay for an outage that may not need an operator. Together with the 12 s vote timeout of ObservationSchedule,
    /// operators are notified 30 s after the last vote.
    /// </summary>
    private static readonly TimeSpan s_inDoubtDelay = TimeSpan.FromSeconds(18);

    /// <summary>
    /// The delay for a holder that is catching up. A holder that has just started lags for a while and needs no operator.
    /// </summary>
    private static readonly TimeSpan s_catchUpDelay = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The notification delay for a validator that is being started. A start first checks that no other machine votes, which takes time. An
    /// interrupted start never assigns the identity, so it must be reported eventually.
    /// </summary>
    private static readonly TimeSpan s_startDelay = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Guards the fields below, because a running failover or repair reports its steps concurrently with the watch's state reports.
    /// </summary>
    private readonly Lock _lock = new();

    /// <summary>The announcements of the current failover, so that its retries do not repeat them every minute.</summary>
    private readonly HashSet<ValidatorNotification> _announced = [];

    /// <summary>The last reported state; null if a later message has superseded it.</summary>
    private Summary? _reported = Summary.Healthy;
    private Moment? _reportedAt;
    private TimedSummary? _observed;

    /// <summary>True if operators were notified that the votes stopped, but not yet that they resumed.</summary>
    private bool _hasReportedOutage;

    /// <summary>True if the validator is healthy, and the last message also reported it as healthy.</summary>
    public bool IsCalm => _reported == Summary.Healthy && _observed?.Summary == Summary.Healthy;

    public bool HasReported => _reportedAt is not null;

    /// <summary>Reports a problem of the daemon itself. Any current fault of the validator is reported again afterwards.</summary>
    public void ReportDaemonProblem(ValidatorNotification news)
    {
        using var scope = _lock.EnterScope();
        if (_reported != Summary.Healthy)
        {
            _reported = null;
        }

        notify(news);
    }

    public void ReportAction(ValidatorNotification action)
    {
        using var scope = _lock.EnterScope();
        var isAdvanceNotice = action.Kind is ValidatorNotificationKind.FailingOver or ValidatorNotificationKind.CuttingPower;
        if (!isAdvanceNotice)
        {
            _announced.Clear();
        }
        else if (!_announced.Add(action))
        {
            return;
        }

        _reported = null;
        _observed = null;
        _hasReportedOutage |= action.Kind != ValidatorNotificationKind.Mended;
        notify(action);
    }

    /// <summary>Reports the state once it has lasted long enough, unless operators already know it.</summary>
    public void NoteState(ValidatorCondition condition, RequestTime asked, NotificationContext context)
    {
        using var scope = _lock.EnterScope();
        if (condition.Votes && !context.HasNewVote)
        {
            return;
        }

        var summary = Summarize(condition, context);
        if (_observed is null || _observed.Summary != summary)
        {
            _observed = new(summary, new Moment(time));
        }

        var resumes = condition.Votes && !condition.IsAtRisk && _hasReportedOutage;
        var isNews = resumes || !WasReported(summary) || IsReminderDue(summary, condition);
        if (isNews && asked.IsAfter(_observed.Since, FindDelay(condition, context, resumes)))
        {
            RememberReport(summary, condition, context, resumes);
            notify(CreateMessage(condition, context, summary.Kind, resumes));
        }
    }

    private static Summary Summarize(ValidatorCondition condition, NotificationContext context)
    {
        if (condition.Fault is not { } fault)
        {
            return Summary.Healthy;
        }

        return new(ChooseKind(condition, context), condition.State, fault.Step.Command, HasRemark: context.Attempt?.Remark is not null);
    }

    private bool WasReported(Summary summary)
    {
        // Do not send a message only because the remark about the last attempt has expired.
        if (_reported is { HasRemark: true } && !summary.HasRemark)
        {
            return summary.State == _reported.State && summary.Command == _reported.Command;
        }

        return summary == _reported;
    }

    private bool IsReminderDue(Summary summary, ValidatorCondition condition) =>
        summary != Summary.Healthy && !condition.IsOnPurpose && !_reportedAt!.IsWithin(s_reminderInterval);

    private void RememberReport(Summary summary, ValidatorCondition condition, NotificationContext context, bool resumes)
    {
        _reported = summary;
        _reportedAt = new Moment(time);
        if (resumes)
        {
            _hasReportedOutage = false;
        }
        else if (condition.State == VotingState.Silent)
        {
            _hasReportedOutage = true;
        }

        var willRetry = context.Attempt?.End is AttemptOutcome.Failed or AttemptOutcome.BrokenOff;
        if (resumes || !willRetry)
        {
            _announced.Clear();
        }
    }

    private static ValidatorNotificationKind ChooseKind(ValidatorCondition condition, NotificationContext context) =>
        condition switch
        {
            _ when context.Attempt?.End == AttemptOutcome.Reported => ValidatorNotificationKind.WouldFailOver,
            { State: VotingState.VotingWithoutSpare, IsAtRisk: false } => ValidatorNotificationKind.CannotFailOver,
            { State: VotingState.Silent, NeedsSwitch: false } when context.Attempt?.Remark is null =>
                ValidatorNotificationKind.StoppedVoting,
            _ => ValidatorNotificationKind.NeedsPerson,
        };

    private static ValidatorNotification CreateMessage(
        ValidatorCondition condition,
        NotificationContext context,
        ValidatorNotificationKind kind,
        bool resumes
    )
    {
        if (resumes)
        {
            kind = ValidatorNotificationKind.ResumedVoting;
        }

        var name = condition.Name;
        var headline = kind switch
        {
            ValidatorNotificationKind.ResumedVoting => $"{name} has resumed voting.",
            ValidatorNotificationKind.WellAgain => $"{name} has recovered: {condition.StateText}.",
            ValidatorNotificationKind.NeedsPerson => $"{name} needs an operator.",
            _ => null,
        };
        if (condition.Fault is not { } fault)
        {
            return new(kind, name, headline!);
        }

        var remark = context.Attempt?.Remark;
        if (remark is null && condition.IsHolderUnseen && context.MayCutPower)
        {
            remark = "If its votes stop now, a failover cuts the power of that machine.";
        }

        string?[] sentences = [headline, $"{condition.Title}: {fault.Cause}.", remark];
        return new ValidatorNotification(kind, name, string.Join(' ', sentences.OfType<string>())).With(fault.Step);
    }

    /// <summary>Decides how long a state must last before it is reported.</summary>
    private TimeSpan FindDelay(ValidatorCondition condition, NotificationContext context, bool resumes)
    {
        if (condition.State == VotingState.RunningTwice)
        {
            return TimeSpan.Zero;
        }

        if (condition.State == VotingState.Silent)
        {
            return FindOutageDelay(context);
        }

        var isGoodNews = resumes || condition.Fault is null;
        return isGoodNews && !condition.IsHolderUnseen ? TimeSpan.Zero : s_debounce;
    }

    private TimeSpan FindOutageDelay(NotificationContext context)
    {
        if (context.IsBeingStarted)
        {
            return s_startDelay;
        }

        var mayPassByItself = context.Attempt?.Remark is null;
        if (mayPassByItself && context.HasNewVote)
        {
            return s_catchUpDelay;
        }

        if (mayPassByItself && context.IsInDoubt)
        {
            return s_inDoubtDelay;
        }

        var isFirstReport = _reported?.State != VotingState.Silent;
        return isFirstReport ? TimeSpan.Zero : s_debounce;
    }

    private sealed record TimedSummary(Summary Summary, Moment Since);

    /// <summary>The parts of a state whose change triggers a message. It omits the cause, which changes with every slot.</summary>
    private sealed record Summary(
        ValidatorNotificationKind Kind,
        VotingState? State = null,
        AdvisedCommand? Command = null,
        bool HasRemark = false
    )
    {
        public static Summary Healthy { get; } = new(ValidatorNotificationKind.WellAgain);
    }
}

/// <summary>What the daemon knows in addition to the validator's state.</summary>
internal sealed record NotificationContext
{
    /// <summary>The last failover attempt, while its backoff lasts.</summary>
    public AttemptResult? Attempt { get; init; }

    public bool HasNewVote { get; init; }

    /// <summary>True if a node is unreachable, and a failover would fence it.</summary>
    public bool MayCutPower { get; init; }

    /// <summary>True if the pair has no holder yet, because an operator's command is starting the validator.</summary>
    public bool IsBeingStarted { get; init; }

    /// <summary>
    /// True if an operator may not be needed: a failover is about to begin, or the only known problem is that the daemon cannot observe the
    /// pair.
    /// </summary>
    public bool IsInDoubt { get; init; }
}
