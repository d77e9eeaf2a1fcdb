using Slipway.Core.Timing;

namespace Slipway.Cli.Commands.Network;

/// <summary>Decides when repeated exits of 'kubectl port-forward' need a warning.</summary>
internal sealed class ForwardingOutage(TimeProvider time)
{
    /// <summary>The outage duration that triggers a warning. A shorter outage is normal while a pod is replaced.</summary>
    private static readonly TimeSpan s_warnAfter = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The time that port forwarding must last to end an outage. kubectl reports success even if the pod refuses connections, and then
    /// exits on the first request.
    /// </summary>
    private static readonly TimeSpan s_stableAfter = TimeSpan.FromMinutes(1);

    private Moment? _began;
    private bool _isReported;

    /// <summary>Records that kubectl has just exited. Returns true if a warning is due, which happens once per outage.</summary>
    /// <param name="forwardingSince">When this kubectl process began to forward; null if it never did.</param>
    public bool RecordExit(Moment? forwardingSince)
    {
        var wasStable = forwardingSince is not null && !forwardingSince.IsWithin(s_stableAfter);
        if (_began is null || wasStable)
        {
            _began = new Moment(time);
            _isReported = false;
        }

        if (_isReported || _began.IsWithin(s_warnAfter))
        {
            return false;
        }

        _isReported = true;
        return true;
    }
}
