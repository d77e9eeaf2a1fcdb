using Slipway.Core.Timing;

namespace Slipway.Core.Failover.Effects;

/// <summary>Decides when <see cref="VoteWatch"/> observes the whole validator pair, which costs more than its regular polls.</summary>
internal sealed class ObservationSchedule(TimeProvider time)
{
    /// <summary>
    /// The time without a vote after which the pair is observed, even if no client reports slots. That observation is used only to notify
    /// operators.
    /// </summary>
    private static readonly TimeSpan s_voteTimeout = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan s_healthyInterval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_unhealthyInterval = TimeSpan.FromSeconds(5);

    private Moment _voteExpectedSince = new(time);
    private Observation? _last;

    /// <summary>True before the first observation, and after <see cref="RequestObservation"/>.</summary>
    public bool IsRequested => _last is null;

    public void RequestObservation() => _last = null;

    public void RestartVoteTimeout(Moment start) => _voteExpectedSince = start;

    public bool IsVoteOverdue(RequestTime asked) => asked.IsAfter(_voteExpectedSince, s_voteTimeout);

    /// <summary>Starts a new interval if a trigger has changed or the last interval has passed.</summary>
    /// <returns>True if the caller should observe the pair now.</returns>
    public bool TryBegin(ObservationTriggers triggers, bool isHealthy)
    {
        var interval = isHealthy ? s_healthyInterval : s_unhealthyInterval;
        if (_last is not null && _last.Triggers == triggers && _last.At.IsWithin(interval))
        {
            return false;
        }

        _last = new(new Moment(time), triggers);
        return true;
    }

    private sealed record Observation(Moment At, ObservationTriggers Triggers);
}

/// <summary>Values that are cheap to read. A change in any of them triggers a full observation of the validator pair.</summary>
internal sealed record ObservationTriggers(int NodesKeepingUp, bool IsSuspect, bool IsWorking, bool IsLeader, long Term, int Holders);
