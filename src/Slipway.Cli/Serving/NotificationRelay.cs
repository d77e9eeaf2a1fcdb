using Slipway.Core.Failover;
using Slipway.Core.Timing;

namespace Slipway.Cli.Serving;

/// <summary>
/// Deduplicates a validator's notifications across daemons that observe the same events: the leader sends them, and a standby does not. A
/// daemon that cannot read the Lease also sends them, because there may be no leader.
/// </summary>
/// <param name="takeover">The maximum time that a standby needs to take over from a dead leader.</param>
internal sealed class NotificationRelay(Action<ValidatorNotification> send, TimeSpan takeover, TimeProvider time)
{
    private (ValidatorNotification News, Moment Since)? _held;

    /// <summary>
    /// True if this daemon reported a fault while it could not read the Lease. The leader may not have seen that fault, so this daemon must
    /// also report the recovery.
    /// </summary>
    private bool _owesEnd;

    public void Pass(ValidatorNotification news, DaemonRole role)
    {
        var endsFault = news.Kind is ValidatorNotificationKind.ResumedVoting or ValidatorNotificationKind.WellAgain;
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
        else if (
            news.Kind
            is ValidatorNotificationKind.StoppedVoting
                or ValidatorNotificationKind.NeedsPerson
                or ValidatorNotificationKind.CannotFailOver
        )
        {
            _owesEnd = role == DaemonRole.CutOff;
        }

        send(news);
    }

    /// <summary>
    /// Sends the last notification that this daemon suppressed as a standby, if it is recent enough that the leader may have died before
    /// sending it.
    /// </summary>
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

    /// <summary>The daemon cannot read the Lease, so it does not know whether there is a leader.</summary>
    CutOff,
}
