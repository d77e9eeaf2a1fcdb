using Slipway.Xdp.Interop;
using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Maps;

/// <summary>The token buckets of the shared rate limits, which are called pools (slw_totals.pools in bpf/solana_xdp.h).</summary>
internal sealed unsafe class PoolMap(FileDescriptor map) : IDisposable
{
    /// <summary>The size of struct slw_total.</summary>
    private const int PoolBytes = 64;

    private const int MaxAttempts = 16;

    private readonly MappedMemory _memory = MappedMemory.Map(map, PoolId.All.Count * PoolBytes);

    /// <summary>
    /// Lowers a pool's debt, the used part of its burst, to at most this value. The program may update the same bucket concurrently, so
    /// the method gives up after <see cref="MaxAttempts"/> failed compare-and-swap attempts.
    /// </summary>
    public void LowerDebt(PoolId pool, uint debt)
    {
        ref var bucket = ref *(ulong*)(_memory.Pointer + pool.Index * PoolBytes);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var seen = Volatile.Read(ref bucket);
            var lowered = (ulong)debt << 32 | (uint)seen;
            if (seen <= lowered || Interlocked.CompareExchange(ref bucket, lowered, seen) == seen)
            {
                return;
            }
        }
    }

    public void Dispose() => _memory.Dispose();
}
