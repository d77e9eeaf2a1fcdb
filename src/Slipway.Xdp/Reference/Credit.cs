namespace Slipway.Xdp.Reference;

/// <summary>Packets of a peer that a CPU may pass without charging the shared bucket: struct slw_credit.</summary>
/// <param name="Bucket">Entry of slw_sources.</param>
/// <param name="Units">Remaining credit, in 1/4096 packets.</param>
internal readonly record struct Credit(ulong Bucket, uint Units)
{
    /// <summary>Credits that a CPU can hold, by the low bits of the bucket. A newer one replaces the older.</summary>
    public const int Places = 128;

    private const int DebtShift = 3;
    private const uint Longest = 64 * Limit.UnitsPerPacket;

    /// <summary>Whole packets, in units: an eighth of the debt at most, and what bursts and other CPUs leave.</summary>
    /// <param name="debt">The bucket's, with the packet's own cost; not above the burst.</param>
    /// <param name="burst">Bucket capacity.</param>
    /// <param name="creditShift">The maximum credit of one CPU: burst >> creditShift.</param>
    public static uint Ahead(ulong debt, uint burst, int creditShift)
    {
        var units = Math.Min(Math.Min(debt >> DebtShift, burst >> creditShift), Math.Min(burst - debt, Longest));
        return (uint)units / Limit.UnitsPerPacket * Limit.UnitsPerPacket;
    }
}
