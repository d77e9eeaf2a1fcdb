namespace Slipway.Xdp.Network;

/// <summary>Counts the frames that found a NIC's receive ring full, where its driver counts them (read in Linux 6.12).</summary>
internal static class RingLoss
{
    /// <param name="link">The interface's standard counters.</param>
    /// <param name="readCounter">Reads one of the driver's own counters, by its name in <c>ethtool -S</c>.</param>
    public static ulong Count(string driver, NicTraffic link, Func<string, ulong> readCounter) =>
        driver switch
        {
            // These also add it to the link's rx_dropped, but so does the kernel for each frame of an unknown protocol, such as LLDP.
            "ice" => readCounter("rx_dropped"),
            "iavf" => readCounter("rx_discards"),
            // Without pause frames each queue drops for itself, which these do not call missed (ixgbe_set_rx_drop_en, igb_setup_srrctl).
            "ixgbe" => link.RxMissed + readCounter("rx_no_dma_resources"),
            "igb" or "igc" => readCounter("rx_fifo_errors"),
            _ => link.RxMissed,
        };
}
