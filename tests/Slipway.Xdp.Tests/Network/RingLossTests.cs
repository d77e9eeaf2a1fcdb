using Slipway.Xdp.Network;

namespace Slipway.Xdp.Tests.Network;

public sealed class RingLossTests
{
    /// <summary>In each row the rings lost 7 frames, and the kernel dropped 100 of unknown protocols.</summary>
    [Theory]
    [InlineData("mlx5_core", 7, 100, "rx_out_of_buffer", 7)]
    [InlineData("i40e", 7, 100, "rx_missed_errors", 7)]
    [InlineData("bnxt_en", 7, 100, "[0]: rx_discards", 7)]
    [InlineData("ice", 0, 107, "rx_dropped", 7)]
    [InlineData("iavf", 0, 107, "rx_discards", 7)]
    [InlineData("ixgbe", 2, 100, "rx_no_dma_resources", 5)]
    [InlineData("igb", 2, 100, "rx_fifo_errors", 7)]
    [InlineData("igc", 2, 100, "rx_fifo_errors", 7)]
    public void A_full_ring_is_read_where_the_driver_counts_it(string driver, ulong missed, ulong dropped, string counter, ulong value)
    {
        var own = new Dictionary<string, ulong> { [counter] = value };
        var link = new NicTraffic
        {
            RxPackets = 1000,
            TxPackets = 0,
            RxBytes = 64000,
            TxBytes = 0,
            RxErrors = 3,
            TxErrors = 0,
            RxDropped = dropped,
            TxDropped = 0,
            RxMissed = missed,
        };

        Assert.Equal(7UL, RingLoss.Count(driver, link, name => own[name]));
    }
}
