using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>Sums of one filter's counters.</summary>
internal readonly record struct Traffic(ulong Packets, ulong Dropped, ulong WouldDrop, ulong Quarantined)
{
    public static Traffic Read(AgentStatus status) =>
        new(Sum(status, null), Sum(status, Verdict.Drop), Sum(status, Verdict.WouldDrop), Sum(status, Verdict.Quarantine));

    /// <summary>
    /// Returns the increase since an earlier reading. If a filter reload has reset the counters, returns the current values.
    /// </summary>
    public Traffic Since(Traffic before) =>
        before.Packets > Packets
            ? this
            : new(
                Packets - before.Packets,
                Difference(Dropped, before.Dropped),
                Difference(WouldDrop, before.WouldDrop),
                Difference(Quarantined, before.Quarantined)
            );

    private static ulong Difference(ulong now, ulong before) => now > before ? now - before : 0;

    private static ulong Sum(AgentStatus status, Verdict? verdict) =>
        status
            .Counters.Where(cell => verdict is null || cell.Verdict == verdict)
            .Aggregate(0UL, (sum, cell) => unchecked(sum + cell.Packets));
}
