using System.Numerics;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Layout;

namespace Slipway.Xdp.Loading;

/// <summary>
/// The sizes of the filter's tables, whose kernel memory is allocated up front. The defaults hold 100,000 peers in 11 MB.
/// </summary>
public sealed record FilterSizes
{
    public static FilterSizes Default { get; } = new();

    /// <summary>
    /// The number of sets in each of the two copies of the peer table. A set is a hash bucket of 64 bytes that holds 8 peers. Must be a
    /// power of two from 16 to 65536.
    /// </summary>
    public int PeerSets { get; init; } = 1 << 15;

    /// <summary>
    /// The number of peers that can be stored outside their full hash bucket (set), in each of the two copies of the peer table.
    /// </summary>
    public int Overflow { get; init; } = 1 << 13;

    /// <summary>The maximum number of network prefix rules in each of the two copies of the peer table.</summary>
    public int Prefixes { get; init; } = 1 << 12;

    /// <summary>The number of token buckets for unknown senders; peers get the same number. A power of two; 8 bytes each.</summary>
    public int SourceBuckets { get; init; } = 1 << 16;

    /// <summary>The size in bytes of the ring buffer for samples of dropped packets: a power of two, at least a page.</summary>
    public int EventBytes { get; init; } = 1 << 18;

    internal void Check()
    {
        Require(
            IsPower(PeerSets) && PeerSets is >= 1 << PeersWord.SetsMinLog2 and <= 1 << PeersWord.SetsMaxLog2,
            $"peer sets must be a power of two from 16 to 65536, not {PeerSets}"
        );
        Require(
            IsPower(SourceBuckets) && SourceBuckets is >= 16 and <= 1 << 24,
            $"source buckets must be a power of two from 16 to 2^24, not {SourceBuckets}"
        );
        Require(
            IsPower(EventBytes) && EventBytes is >= 4096 and <= 1 << 28,
            $"the ring of events must be a power of two from 4096 to 2^28 bytes, not {EventBytes}"
        );
        Require(Overflow is >= 1 and <= 1 << 20, $"overflow entries must be 1 to 2^20, not {Overflow}");
        Require(Prefixes is >= 1 and <= 1 << 20, $"prefix rules must be 1 to 2^20, not {Prefixes}");
    }

    /// <summary>Returns max_entries for each map whose size is set at load time.</summary>
    internal IReadOnlyDictionary<string, uint> MaxEntries(int possibleCpus)
    {
        var entries = new Dictionary<string, uint>(StringComparer.Ordinal)
        {
            [MapNames.Peers] = 2 * (uint)PeerSets,
            [MapNames.Overflow] = 2 * (uint)Overflow,
            [MapNames.Cidrs] = 2 * (uint)Prefixes,
            [MapNames.Sources] = 2 * (uint)SourceBuckets,
            [MapNames.Events] = (uint)EventBytes,
        };
        foreach (var variant in ProgramNames.XdpVariants)
        {
            entries[ProgramNames.QuarantineMap(variant)] = (uint)possibleCpus;
        }

        return entries;
    }

    private static bool IsPower(int value) => value > 0 && BitOperations.IsPow2(value);

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new XdpException(XdpFailureReason.BadValue, message);
        }
    }
}
