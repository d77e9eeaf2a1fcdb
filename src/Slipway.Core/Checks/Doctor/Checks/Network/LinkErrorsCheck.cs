namespace Slipway.Core.Doctor.Checks.Network;

/// <summary>No packet is lost between the wire and the kernel.</summary>
internal sealed class LinkErrorsCheck : NodeCheck
{
    /// <summary>Tolerated share of all packets received: a few on a link that once flapped are no news.</summary>
    private const double Tolerable = 1e-5;

    public override string Id => "link.errors";

    public override string Why => "errors mean a bad cable or transceiver; overruns mean a small ring or a busy CPU; both lose packets";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Nics.Count == 0)
        {
            yield return NotApplicable("the node's traffic uses no physical link");
        }

        foreach (var nic in subject.Nics)
        {
            if (subject.Detail.Counters.FirstOrDefault(counter => counter.Link == nic.Name) is not { } counter)
            {
                yield return NotApplicable("the node reports no counters", nic.Name);
                continue;
            }

            var bad = counter.RxErrors + counter.RxFifo + counter.TxErrors;
            var got =
                $"{counter.RxErrors} receive errors, {counter.RxFifo} overruns, {counter.TxErrors} send errors in "
                + $"{counter.RxPackets} packets";
            yield return Result(
                bad <= counter.RxPackets * Tolerable,
                "fewer than 1 in 100000",
                got,
                "errors: replace cable or transceiver; overruns: use larger rings or more queues",
                nic.Name,
                CheckOutcome.Warn
            );
        }
    }
}
