using Slipway.Core.Timing;

namespace Slipway.Core.Failover.Effects;

/// <summary>Delays the next failover attempt, depending on how the last attempt ended.</summary>
internal sealed class AttemptBackoff(TimeProvider time)
{
    /// <summary>The delay after a failed attempt, as text for notifications.</summary>
    public const string RetryIntervalText = "every minute";

    private const int RetryIntervalSeconds = 60;

    private Attempt? _last;
    private int _unreachableNodes;

    /// <summary>The result of the last attempt while its backoff lasts; null when another attempt may start.</summary>
    public AttemptResult? Current => _last is not null && _last.EndedAt.IsWithin(_last.Delay) ? _last.Result : null;

    public void Start(AttemptResult result)
    {
        var seconds = result.End switch
        {
            AttemptOutcome.Failed => RetryIntervalSeconds,

            // Wait 15 s after the second aborted attempt in a row, which leaves time to notify the operators.
            AttemptOutcome.BrokenOff when _last?.Result.End == AttemptOutcome.BrokenOff => 15,
            AttemptOutcome.Declined or AttemptOutcome.Reported => 5,
            _ => 0,
        };
        _last = new(result, new Moment(time), TimeSpan.FromSeconds(seconds));
    }

    public void Reset() => _last = null;

    /// <summary>Ends the backoff when a node becomes reachable again, because a failover then no longer depends on fencing it.</summary>
    public void ResetIfNodeReturned(PairObservation pair)
    {
        var unreachableNodes = pair.Members.Count(member => member.IsOutOfReach);
        if (unreachableNodes < _unreachableNodes)
        {
            Reset();
        }

        _unreachableNodes = unreachableNodes;
    }

    private sealed record Attempt(AttemptResult Result, Moment EndedAt, TimeSpan Delay);
}
