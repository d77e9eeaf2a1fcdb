using Slipway.Core.Reporting;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Compares the nodes' clocks with this machine's. Certificates are issued here and validated on the nodes, so a node with too much clock
/// skew rejects Slipway as soon as it has its config. etcd also waits for time sync.
/// </summary>
internal sealed class ClockComparison(ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock) : IPreflightCheck
{
    /// <summary>The tolerated clock skew, which exceeds the latency of an API call plus an NTP query.</summary>
    private static readonly TimeSpan s_tolerable = TimeSpan.FromSeconds(30);

    /// <summary>The clock skew at which a blank machine fails the check. Slipway backdates its client certificates by this much.</summary>
    private static readonly TimeSpan s_tooFar = TimeSpan.FromHours(1);

    public static ClockComparison For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <exception cref="SlipwayException">A preflight failure, because a blank machine would reject Slipway's certificate.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await Parallel.ForEachAsync(desired.ActiveNodes, clock.Parallel(cancellationToken), async (node, token) =>
        {
            if (latest.Nodes.GetValueOrDefault(node.Name) is not { Mode: not NodeMode.Unreachable } seen)
            {
                return;
            }

            if (seen.IsRehearsed && desired.Spec.Endpoint.IsLoopback && clock.Time == TimeProvider.System)
            {
                // Simulated machines in another process use their own simulated clock.
                return;
            }

            if (await OffsetAsync(node, token) is not { } offset)
            {
                log.Notice(
                    $"{node.Name}: could not check its clock; if it is wrong by an hour, the node will reject Slipway's certificates",
                    warning: true
                );
            }
            else if (offset.Duration() > s_tolerable)
            {
                Compare(node, seen, offset);
            }
        });
    }

    private void Compare(NodeSpec node, NodeObservation seen, TimeSpan offset)
    {
        var found = $"{DurationText.Format(offset.Duration())} {(offset > TimeSpan.Zero ? "ahead of" : "behind")} this machine's";
        var hint =
            "check this machine's clock, and correct the clock in the node's firmware. To let the node synchronize its clock, "
            + NtpAdvice.Describe(seen.Talos, desired.Spec.TalosOf(node));
        if (seen.Mode == NodeMode.Maintenance && offset.Duration() >= s_tooFar)
        {
            throw new SlipwayException(
                FailureReason.Preflight,
                $"{node.Name} ({node.Address}): its clock is {found}; it would reject Slipway's certificates"
            )
            {
                Node = node.Name,
                Expected = "clocks that differ by less than an hour",
                Found = found,
                Hint = hint,
            };
        }

        log.Notice($"{node.Name}: its clock is {found}; {hint}", warning: true);
    }

    /// <summary>
    /// Returns the node's clock offset; null if the node does not report its time. The offset is zero if the reading falls within the
    /// duration of the call.
    /// </summary>
    private async Task<TimeSpan?> OffsetAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var before = clock.Time.GetUtcNow();
            var reading = await fleet.Node(node).ClockAsync(cancellationToken);
            var after = clock.Time.GetUtcNow();
            return reading is null ? null
                : reading.Earliest > after ? reading.Earliest - after
                : reading.Latest < before ? reading.Latest - before
                : TimeSpan.Zero;
        }
        catch (SlipwayException)
        {
            // If the node has become unreachable, the phase that needs it reports the failure.
            return null;
        }
    }
}
