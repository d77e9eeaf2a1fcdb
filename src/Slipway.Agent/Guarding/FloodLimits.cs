using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>Computes the rate limits of a flooded pool. Everything that lets packets bypass the pool's rate shrinks with it.</summary>
internal static class FloodLimits
{
    /// <summary>A burst holds the packets of 1/16 s, so that each pulse of a flood fits into the validator's socket.</summary>
    private const int BurstsPerSecond = 16;

    /// <summary>A sender with a soft limit may send this many packets per second before it goes last.</summary>
    private const int OrdinarySender = 2048;

    /// <summary>The smallest burst: Alpenglow repeats up to 20 votes at once (STANDSTILL_REFRESH_BATCH_SIZE).</summary>
    private const int MinBurst = 20;

    /// <param name="share">The factor for the pool's rate.</param>
    /// <param name="hasFastSender">True if a sender has stayed far above its own limit. All senders then lose their headroom.</param>
    public static LimitStatus Create(LimitStatus usual, double share, bool hasFastSender)
    {
        var total = Scale(usual.TotalRate, share);
        var reserves = usual.ReservesRate is null ? (int?)null : PeerReserves.SumBeside(total!.Value);
        var least = usual.LeastReserveRate is { } rate ? Math.Clamp(Scale(rate, share)!.Value, PeerReserves.Votes, rate) : (int?)null;
        var source =
            usual is { IsSourceSoft: true, SourceRate: { } soft } ? Math.Min(soft, OrdinarySender)
            : hasFastSender ? Scale(usual.SourceRate, 1.0 / LimitTable.Headroom)
            : usual.SourceRate;
        return usual with
        {
            TotalRate = total,
            TotalBurst = ShrinkBurst(usual.TotalBurst, total),
            SourceRate = source,
            SourceBurst = source == usual.SourceRate ? usual.SourceBurst : ShrinkBurst(usual.SourceBurst, source),
            ReservesRate = reserves,
            ReservesBurst = ShrinkBurst(reserves, reserves),
            LeastReserveRate = least,
            LeastReserveBurst = ShrinkBurst(usual.LeastReserveBurst, least),
        };
    }

    private static int? Scale(int? rate, double factor) => rate is { } usual ? int.CreateSaturating(Math.Ceiling(usual * factor)) : null;

    private static int? ShrinkBurst(int? burst, int? rate) =>
        rate is { } perSecond ? Math.Min(burst ?? perSecond, Math.Max(perSecond / BurstsPerSecond, MinBurst)) : null;
}
