namespace Slipway.Xdp.Reference;

/// <summary>A token bucket's rate and capacity, in units of 1/4096 packet. With a drain of 0, one burst passes and then nothing.</summary>
/// <param name="Drain">The tokens that the bucket regains per kernel tick (jiffy).</param>
/// <param name="Burst">Bucket capacity.</param>
public readonly record struct Limit(uint Drain, uint Burst)
{
    /// <summary>The cost of one packet in bucket units.</summary>
    public const uint UnitsPerPacket = 4096;

    /// <summary>Drain and burst 0: everything passes.</summary>
    public static Limit None => default;

    /// <summary>Creates a limit that admits this many packets in total and never recovers.</summary>
    public static Limit Packets(uint packets) => new(0, packets * UnitsPerPacket);

    /// <summary>Doubles a staked peer's limit for each step of weight, up to the 32-bit maximum.</summary>
    public Limit Weighted(int weight) => new(Shifted(Drain, weight), Shifted(Burst, weight));

    private static uint Shifted(uint value, int weight) => (uint)Math.Min((ulong)value << weight, uint.MaxValue);
}
