using Slipway.Core.Failover;
using Slipway.Core.Timing;

namespace Slipway.Cli.Serving;

/// <summary>
/// This class lets one of several daemons send the news of a validator, which all of them see. Where a daemon cannot know that another
/// has sent a message, it sends it too.
/// </summary>
/// <param name="takeover">A standby leads at most this long after its leader has died.</param>
internal sealed class NewsRelay(Action<ValidatorNews> send, TimeSpan takeover, TimeProvider time)
{
    private (ValidatorNews News, Moment Since)? _held;

    /// <summary>
    /// True if this daemon reported a fault while it was cut off. The leader may not have seen that fault, and would not report its end.
    /// </summary>
    private bool _owesEnd;

    public void Pass(ValidatorNews news, DaemonRole role)
    {
        var endsFault = news.Kind is NewsKind.ResumedVoting or NewsKind.WellAgain;
        var mustReportRecovery = _owesEnd && endsFault;
        var leavesNewsToLeader = role == DaemonRole.Standby && !mustReportRecovery;
        if (leavesNewsToLeader)
        {
            _held = (news, new Moment(time));
            return;
        }

        _held = null;
        if (endsFault)
        {
            _owesEnd = false;
        }
        else if (news.Kind is NewsKind.StoppedVoting or NewsKind.NeedsPerson or NewsKind.CannotFailOver)
        {
            _owesEnd = role == DaemonRole.CutOff;
        }

        send(news);
    }

    /// <summary>This call sends the last news if it was left to a leader that may have been dead already.</summary>
    public void CatchUp(DaemonRole role)
    {
        if (role != DaemonRole.Standby && _held is { } held && held.Since.IsWithin(takeover))
        {
            Pass(held.News, role);
        }
    }
}

internal enum DaemonRole
{
    Leader,

    Standby,

    /// <summary>The daemon cannot read the Lease, so it does not know whether anybody leads.</summary>
    CutOff,
}
