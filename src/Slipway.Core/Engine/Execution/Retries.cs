namespace Slipway.Core.Running;

/// <summary>
/// Computes the delay between two polls. It starts short, because many conditions are met at once, and grows to
/// <see cref="RunOptions.PollInterval"/>, because the rest take minutes. Very long waits poll even less often, because polling 500 nodes is
/// expensive.
/// </summary>
internal sealed class Backoff
{
    /// <summary>In a long wait, the delay may grow beyond the poll interval, up to 5% of the time waited so far.</summary>
    private const double Lateness = 0.05;

    private readonly TimeProvider _time;
    private readonly TimeSpan _interval;
    private TimeSpan _next;
    private TimeSpan _waited;

    public Backoff(TimeProvider time, RunOptions options)
        : this(time, first: TimeSpan.FromMilliseconds(100), options.PollInterval) { }

    private Backoff(TimeProvider time, TimeSpan first, TimeSpan interval)
    {
        _time = time;
        _next = first;
        _interval = interval;
    }

    /// <summary>
    /// Creates the backoff for polling the whole cluster. Its delays grow to ten intervals, which by default gives 22 polls in five
    /// minutes.
    /// </summary>
    public static Backoff ForCostly(TimeProvider time, RunOptions options) =>
        new(time, first: options.PollInterval / 2, interval: options.PollInterval * 10);

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(_next, _time, cancellationToken);
        _waited += _next;
        var most = _waited * Lateness > _interval ? _waited * Lateness : _interval;
        _next = _next * 1.5 < most ? _next * 1.5 : most;
    }
}

/// <summary>Identifies the failures that resolve by themselves while machines install, reboot and join.</summary>
internal static class TransientFailures
{
    public static bool IsTransient(FailureReason reason) =>
        reason
            is FailureReason.Unreachable
                or FailureReason.TimedOut
                or FailureReason.NotYet
                or FailureReason.MaintenanceMode
                // A node switches from its own certificate to the cluster's while it applies its config.
                or FailureReason.UntrustedPeer
                // A CRD may not be installed yet, or a node may not have registered yet.
                or FailureReason.NotFound;

    /// <summary>
    /// Returns the failure reason for a wait that timed out. If the last poll found an untrusted certificate, denied permission or the
    /// wrong node, that reason is returned instead of TimedOut.
    /// </summary>
    /// <param name="last">Why the last poll failed; null if it succeeded but the condition was not met yet.</param>
    public static FailureReason OutOfTime(FailureReason? last) =>
        last is FailureReason.UntrustedPeer or FailureReason.PermissionDenied or FailureReason.WrongNode
            ? last.Value
            : FailureReason.TimedOut;
}

/// <summary>
/// Retries a request that must not take effect twice. After a lost response, it first checks whether the node received the request.
/// </summary>
internal static class Resend
{
    /// <summary>The maximum number of attempts. A connection that fails this often is unlikely to succeed.</summary>
    public const int Attempts = 3;

    /// <param name="hasArrived">Checks whether the node received the request. Called after each failed attempt except the last.</param>
    /// <param name="giveUp">Converts the last attempt's error into the error to throw.</param>
    /// <param name="alsoLost">An additional failure reason that counts as a lost connection.</param>
    /// <returns>True if the request arrived but its response was lost; false if the node responded.</returns>
    public static async Task<bool> UntilArrivedAsync(
        Func<Task> send,
        Func<SlipwayException, Task<bool>> hasArrived,
        Func<SlipwayException, SlipwayException> giveUp,
        FailureReason? alsoLost = null
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await send();
                return false;
            }
            catch (SlipwayException error)
                when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut || error.Reason == alsoLost)
            {
                if (attempt == Attempts)
                {
                    throw giveUp(error);
                }

                if (await hasArrived(error))
                {
                    return true;
                }
            }
        }
    }
}
