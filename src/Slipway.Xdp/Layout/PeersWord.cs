namespace Slipway.Xdp.Layout;

/// <summary>
/// slw_config.peers: the location and size of the active peer table. It is a single word, so that tables are swapped atomically.
/// </summary>
/// <param name="Bank">
/// Which of the two copies (banks) of the peer table is active, 0 or 1. The bank is part of the keys in the overflow, prefix and hint maps.
/// </param>
/// <param name="SetsLog2">The base-2 logarithm of the number of sets. A set is a hash bucket with 8 peer slots.</param>
/// <param name="First">The index in the slw_peers map at which the active table's first set (hash bucket) is stored.</param>
internal readonly record struct PeersWord(int Bank, int SetsLog2, uint First)
{
    public const int SetsMinLog2 = 4;
    public const int SetsMaxLog2 = 16;

    public int Sets => 1 << SetsLog2;

    public static PeersWord Read(ulong word) =>
        new((int)(word & 1), System.Numerics.BitOperations.Log2((uint)(word >> 16 & 0xffff) + 1), (uint)(word >> 32));

    public ulong Write() => (ulong)(uint)Bank | (ulong)(uint)(Sets - 1) << 16 | (ulong)First << 32;
}
