using Slipway.Core.Timing;
using Slipway.Core.Validators;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Tells people each change of one validator's state, and each deed of the daemon. It alone remembers what was told. The state follows
/// every failover, so the last message always has the command that is right now.
/// </summary>
internal sealed class VoteNews(Action<ValidatorNews> tell, TimeProvider time)
{
    /// <summary>A message may have been lost in the very outage that it told of.</summary>
    private static readonly TimeSpan s_reminder = TimeSpan.FromMinutes(30);

    /// <summary>One look may fall into a switch, or just before a client has caught up.</summary>
    private static readonly TimeSpan s_lasting = TimeSpan.FromSeconds(10);

    /// <summary>The watch has waited 12 seconds before, so people hear half a minute after the last vote.</summary>
    private static readonly TimeSpan s_doubt = TimeSpan.FromSeconds(18);

    /// <summary>A holder that has just started is behind for a while, and needs nobody.</summary>
    private static readonly TimeSpan s_catchingUp = TimeSpan.FromMinutes(1);

    /// <summary>The announcements of a failover that has not ended. An attempt that fails every minute does not repeat them.</summary>
    private readonly HashSet<ValidatorNews> _announced = [];

    /// <summary>Null after a deed, which has outdated it.</summary>
    private Gist? _told = Gist.Well;
    private Moment? _toldAt;
    private (Gist Gist, Moment Since)? _seen;

    /// <summary>People have heard that the votes stopped, and not yet that they are back.</summary>
    private bool _owesResumption;

    /// <summary>The validator is well, and people know that.</summary>
    public bool IsCalm => _told == Gist.Well && _seen?.Gist == Gist.Well;

    public bool HasTold => _toldAt is not null;

    /// <summary>Tells of a trouble of the daemon itself. A state that has a command is told again after it.</summary>
    public void TellAside(ValidatorNews news)
    {
        if (_told != Gist.Well)
        {
            _told = null;
        }

        tell(news);
    }

    public void TellDeed(ValidatorNews deed)
    {
        if (deed.Kind is not (NewsKind.FailingOver or NewsKind.CuttingPower))
        {
            _announced.Clear();
        }
        else if (!_announced.Add(deed))
        {
            return;
        }

        _told = null;
        _seen = null;
        _owesResumption |= deed.Kind != NewsKind.Mended;
        tell(deed);
    }

    /// <summary>Tells the state once it has lasted, unless it is the one that was told last.</summary>
    public void NoteState(ValidatorCondition condition, Asked asked, NewsContext context)
    {
        if (condition.Votes && !context.HasNewVote)
        {
            return;
        }

        var remark = condition.Fault is null ? null : context.Attempt?.Remark;
        var gist = condition.Fault is { } fault
            ? new Gist(ChooseKind(condition, context), condition.State, fault.Step.Command, HasRemark: remark is not null)
            : Gist.Well;
        if (_seen?.Gist != gist)
        {
            _seen = (gist, new Moment(time));
        }

        var resumes = condition.Votes && !condition.IsAtRisk && _owesResumption;

        // The end of a remark is no news.
        var isSame =
            gist == _told
            || (_told is { HasRemark: true } && !gist.HasRemark && (gist.State, gist.Command) == (_told.State, _told.Command));
        var isKnown = isSame && !resumes && (gist == Gist.Well || condition.IsOnPurpose || _toldAt!.IsWithin(s_reminder));
        if (isKnown || !asked.IsAfter(_seen!.Value.Since, FindDelay(condition, context, resumes)))
        {
            return;
        }

        _told = gist;
        _toldAt = new Moment(time);
        _owesResumption = !resumes && (_owesResumption || condition.State == VotingState.Silent);
        if (resumes || context.Attempt?.End is not (AttemptEnd.Failed or AttemptEnd.BrokenOff))
        {
            _announced.Clear();
        }

        var name = condition.Name;
        var warning =
            condition.IsHolderUnseen && context.MayCutPower ? "If its votes stop now, a failover cuts the power of that machine." : null;
        var news = new ValidatorNews(
            resumes ? NewsKind.ResumedVoting : gist.Kind,
            name,
            Describe(condition, gist.Kind, resumes, remark ?? warning)
        );
        tell(condition.Fault is null ? news : news.With(condition.Fault.Step));
    }

    private static NewsKind ChooseKind(ValidatorCondition condition, NewsContext context) =>
        condition switch
        {
            _ when context.Attempt?.End == AttemptEnd.Reported => NewsKind.WouldFailOver,
            { State: VotingState.VotingWithoutSpare, IsAtRisk: false } => NewsKind.CannotFailOver,
            { State: VotingState.Silent, NeedsSwitch: false } when context.Attempt?.Remark is null => NewsKind.StoppedVoting,
            _ => NewsKind.NeedsPerson,
        };

    private static string Describe(ValidatorCondition condition, NewsKind kind, bool resumes, string? remark)
    {
        var name = condition.Name;
        string?[] sentences =
        [
            kind switch
            {
                _ when resumes => $"{name} votes again.",
                NewsKind.WellAgain => $"{name} is well again: {condition.StateText}.",
                NewsKind.NeedsPerson => $"{name} needs a person.",
                _ => null,
            },
            condition.Fault is { } fault ? $"{condition.Title}: {fault.Cause}." : null,
            remark,
        ];
        return string.Join(' ', sentences.OfType<string>());
    }

    private TimeSpan FindDelay(ValidatorCondition condition, NewsContext context, bool resumes) =>
        condition.State switch
        {
            VotingState.RunningTwice => TimeSpan.Zero,
            VotingState.Silent when context.Attempt?.Remark is not null => _told?.State == VotingState.Silent ? s_lasting : TimeSpan.Zero,
            VotingState.Silent when context.HasNewVote => s_catchingUp,
            VotingState.Silent when context.IsInDoubt => s_doubt,
            VotingState.Silent when _told?.State != VotingState.Silent => TimeSpan.Zero,
            _ when (resumes || condition.Fault is null) && !condition.IsHolderUnseen => TimeSpan.Zero,
            _ => s_lasting,
        };

    /// <summary>The part of a state whose change is news. A cause changes with every slot.</summary>
    private sealed record Gist(NewsKind Kind, VotingState? State = null, AdvisedCommand? Command = null, bool HasRemark = false)
    {
        public static Gist Well { get; } = new(NewsKind.WellAgain);
    }
}

/// <summary>What the daemon knows beside the state of a validator.</summary>
internal sealed record NewsContext
{
    /// <summary>The last attempt at a failover, while it still counts.</summary>
    public AttemptResult? Attempt { get; init; }

    public bool HasNewVote { get; init; }

    /// <summary>A node is out of reach, and a failover would run the fence for it.</summary>
    public bool MayCutPower { get; init; }

    /// <summary>The state may pass without a person: a failover is about to begin, or the daemon has only lost sight of the pair.</summary>
    public bool IsInDoubt { get; init; }
}
