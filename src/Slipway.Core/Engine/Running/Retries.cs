namespace Slipway.Core.Running;

/// <summary>
/// How long to wait between two looks at the same thing: short at first, since much is ready at once, then longer up to
/// <see cref="RunOptions.PollInterval"/>, since the rest takes minutes; and what has taken long already is asked about less
/// often still, since a look at 500 nodes is no small thing.
/// </summary>
internal sealed class Backoff
{
    /// <summary>A pause may grow beyond the interval, up to this part of the time that the wait has taken so far.</summary>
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
    /// Creates the pauses for a look at the whole cluster. They grow to ten intervals, which by default gives 22 looks in five minutes.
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

/// <summary>Which failures pass by themselves while machines install, reboot and join.</summary>
internal static class TransientFailures
{
    public static bool IsTransient(FailureReason reason) =>
        reason
            is FailureReason.Unreachable
                or FailureReason.TimedOut
                or FailureReason.NotYet
                or FailureReason.MaintenanceMode
                // A node changes from its own certificate to the cluster's while it takes its config.
                or FailureReason.UntrustedPeer
                // A kind that a CRD is yet to define, a node that is yet to register.
                or FailureReason.NotFound;

    /// <summary>The failure reason for a timed-out wait: if the last answer was a refusal, that is the cause.</summary>
    /// <param name="last">Why the last look found nothing; null when it found something unfinished.</param>
    public static FailureReason OutOfTime(FailureReason? last) =>
        last is FailureReason.UntrustedPeer or FailureReason.PermissionDenied or FailureReason.WrongNode
            ? last.Value
            : FailureReason.TimedOut;
}

/// <summary>Retries a request that must not take effect twice: after a lost answer, the node is asked whether it arrived.</summary>
internal static class Resend
{
    /// <summary>A connection that breaks this often is not going to carry the request.</summary>
    public const int Attempts = 3;

    /// <param name="hasArrived">Checks on the node, after each lost attempt but the last.</param>
    /// <param name="giveUp">Gives the run's failure from that of the last attempt.</param>
    /// <param name="alsoLost">One more reason that counts as a lost connection.</param>
    /// <returns>True when the request arrived but its answer was lost; false when the node answered.</returns>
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
