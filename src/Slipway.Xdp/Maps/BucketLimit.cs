using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Maps;

/// <summary>A token bucket's rate and capacity, in units of 1/4096 packet (bpf/README.md, "Limits").</summary>
/// <param name="Drain">The tokens that the bucket regains per kernel tick. With 0, a used burst never recovers.</param>
/// <param name="Burst">Bucket capacity. With drain and burst 0 there is no limit.</param>
public readonly record struct BucketLimit(uint Drain, uint Burst)
{
    private const uint UnitsPerPacket = 4096;

    /// <summary>No limit.</summary>
    public static BucketLimit None => default;

    /// <summary>The limit as the 64-bit word that the program reads: the burst in the high half, and the drain in the low half.</summary>
    internal ulong Packed => (ulong)Burst << 32 | Drain;

    /// <summary>
    /// Creates a limit from a sustained rate and a burst size. The rate is rounded up; the burst and the packets per tick are capped at
    /// about a million.
    /// </summary>
    public static BucketLimit Create(long packetsPerSecond, long burst) => Create(packetsPerSecond, burst, KernelTicks.PerSecond);

    internal static BucketLimit Create(long packetsPerSecond, long burst, int ticksPerSecond)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(packetsPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(burst);
        const long most = uint.MaxValue / UnitsPerPacket;
        var perTick = (Math.Min(packetsPerSecond, most * ticksPerSecond) * UnitsPerPacket + ticksPerSecond - 1) / ticksPerSecond;
        // Allow at least one packet. Blocking a sender completely is the job of the Banned class, not of a rate limit.
        return new BucketLimit((uint)perTick, (uint)(Math.Clamp(burst, 1, most) * UnitsPerPacket));
    }
}
