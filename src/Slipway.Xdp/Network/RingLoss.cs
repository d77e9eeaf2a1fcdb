namespace Slipway.Xdp.Network;

/// <summary>Counts frames lost to a full receive ring, using the counter in which each driver reports them (as of Linux 6.12).</summary>
internal static class RingLoss
{
    /// <param name="link">The interface's standard counters.</param>
    /// <param name="readCounter">Reads one of the driver's own counters, by its name in <c>ethtool -S</c>.</param>
    public static ulong Count(string driver, NicTraffic link, Func<string, ulong> readCounter) =>
        driver switch
        {
            // Read the driver's own counter. The link's standard rx_dropped also counts frames of unknown protocols, such as LLDP.
            "ice" => readCounter("rx_dropped"),
            "iavf" => readCounter("rx_discards"),
            // When Ethernet flow control is off, these drivers drop frames per queue and do not count them as missed (ixgbe_set_rx_drop_en,
            // igb_setup_srrctl).
            "ixgbe" => link.RxMissed + readCounter("rx_no_dma_resources"),
            "igb" or "igc" => readCounter("rx_fifo_errors"),
            _ => link.RxMissed,
        };
}
