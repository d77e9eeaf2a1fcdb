using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Maps;

/// <summary>The per-source token buckets. The first half belongs to unknown senders (bpf/README.md, Limits).</summary>
/// <param name="buckets">The number of buckets in each half.</param>
internal sealed unsafe class SourceMap(FileDescriptor map, uint buckets)
{
    /// <summary>The number of buckets to sample (32 KiB). A secret salt spreads sources evenly, so any subset is representative.</summary>
    private const uint Sampled = 4096;

    /// <summary>Returns the fraction, 0 to 1, of unknown senders' buckets that were charged in the last second.</summary>
    /// <param name="tick">The current or a recent kernel tick.</param>
    public double Pressure(uint tick)
    {
        var looked = Math.Min(buckets, Sampled);
        using var memory = MappedMemory.Map(map, looked * sizeof(ulong), writable: false);
        var words = (ulong*)memory.Pointer;
        var charged = 0;
        for (var at = 0; at < looked; at++)
        {
            var bucket = Volatile.Read(ref words[at]);
            // Compare as signed, because a bucket's timestamp may be newer than the given tick. A zero bucket was never charged.
            if (bucket != 0 && unchecked((int)(tick - (uint)bucket)) < KernelTicks.PerSecond)
            {
                charged++;
            }
        }

        return (double)charged / looked;
    }
}
