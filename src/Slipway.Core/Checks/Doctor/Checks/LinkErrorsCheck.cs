using System.Globalization;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>
/// Warns if a NIC's errors, overruns and drops exceed 1 in 100,000 received packets. Which counters indicate packet loss depends on the
/// NIC's driver.
/// </summary>
internal static class LinkErrorsCheck
{
    private const string Uptime = "/proc/uptime";

    /// <summary>The tolerated ratio of lost packets to received packets. A few errors are normal on a link that has flapped.</summary>
    private const double TolerableErrors = 1e-5;

    /// <summary>
    /// The drops per second that are ignored, because the drop counter also counts frames of unknown protocols. A switch sends STP every 2
    /// s, and LLDP every 30 s.
    /// </summary>
    private const double StrayFramesPerSecond = 1;

    public static Check Definition { get; } =
        new(
            "link.errors",
            "errors mean a bad cable or transceiver; overruns and drops mean a small ring or a busy CPU; all of them lose packets",
            subject => subject.PerNic(Judge),
            files: _ => [Uptime]
        );

    private static Verdict Judge(NodeSubject subject, LinkObservation nic)
    {
        if (subject.Detail.Counters.FirstOrDefault(counter => counter.Link == nic.Name) is not { } counter)
        {
            return NotApplicable("the node reports no counters", nic.Name);
        }

        var place = NicDriver.Find(nic.Driver)?.FullRing;
        var seconds = double.TryParse(subject.File(Uptime).Text?.Split(' ')[0], CultureInfo.InvariantCulture, out var uptime) ? uptime : 0;
        var dropped = place is LossCounter.Fifo or LossCounter.HostOnly ? 0 : counter.RxDropped - (seconds * StrayFramesPerSecond);

        // Some drivers count the same packet as both an overrun and a drop.
        var lost = counter.RxErrors + counter.TxErrors + Math.Max(counter.RxFifo, dropped);
        var unseen = place is LossCounter.EthtoolOnly or LossCounter.HostOnly ? $"; a full ring of {nic.Driver} is not visible" : "";
        return PassIf(
            lost <= counter.RxPackets * TolerableErrors,
            "fewer than 1 in 100000",
            $"{counter.RxErrors} receive errors, {counter.RxFifo} overruns, {counter.RxDropped} dropped, {counter.TxErrors} send errors "
                + $"in {counter.RxPackets} packets{unseen}",
            "errors: replace cable or transceiver; overruns and drops: raise nic.rxRing or nic.queues, unless the switch sends frames of "
                + "other VLANs or protocols, which also count as dropped",
            nic.Name,
            Outcome.Warning
        );
    }
}
