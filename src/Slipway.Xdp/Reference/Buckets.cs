using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Reference;

/// <summary>
/// The reference implementation of the rate limit state, as one CPU sees it: the program's slw_sources, slw_reserves and .data.totals, and
/// that CPU's slw_credits. A bucket's debt is the used part of its burst. Credit is tokens that a CPU has prepaid for a peer. A pool is the
/// rate limit that a group shares.
/// </summary>
public sealed class Buckets
{
    /// <summary>The number of slots in which a CPU stores prepaid tokens (SLW_CREDITS in bpf/solana_xdp.h).</summary>
    internal const uint Credits = 16384;

    /// <summary>The maximum number of peers that have a reserve (SLW_RESERVE_NUMBERS).</summary>
    internal const int ReserveNumbers = 8192;

    /// <summary>
    /// Constants from bpf/solana_xdp.h. Batch is the most packets for which a peer takes tokens in advance (SLW_BATCH). The others are the
    /// number of batches that a shared rate limit's burst must hold (SLW_BATCH_PEERS), its number of per-port buckets (SLW_PORT_BUCKETS),
    /// and the number of sets in the table of recently seen unknown senders (SLW_HEARD_SETS).
    /// </summary>
    private const uint Batch = 32,
        BatchPeers = 4096,
        PortBuckets = 64,
        HeardSets = 65536;

    /// <summary>
    /// The index of the rate limit that first-time senders share (SLW_NEWCOMERS). It reuses the index of the Special group, which has no
    /// shared rate limit.
    /// </summary>
    private const PeerGroup Newcomers = PeerGroup.Special;

    /// <summary>
    /// The number of peers that a slot for prepaid tokens can distinguish. A slot has 16 bits: 5 for the packet count and 11 for the peer.
    /// </summary>
    private const uint Owners = 65536 / Batch;

    private readonly Dictionary<ulong, Bucket> _sources = [];
    private readonly Dictionary<(int Number, PortRole Role), Bucket> _reserves = [];
    private readonly Dictionary<PoolId, Bucket> _totals = [];
    private readonly Dictionary<PoolId, Bucket> _quiet = [];
    private readonly Dictionary<(PoolId Pool, uint Port), Bucket> _ports = [];
    private readonly Dictionary<ulong, (ulong Owner, ulong Packets)> _credits = [];
    private readonly Dictionary<ulong, ushort[]> _heard = [];

    /// <summary>Takes tokens for a packet from its source's bucket and its group's bucket.</summary>
    /// <param name="tables">Provides the hash that selects the bucket, and the maximum credit.</param>
    /// <param name="source">The packet's source address.</param>
    /// <param name="role">The role of the destination port.</param>
    /// <param name="group">The source's group.</param>
    /// <param name="limits">The rate limits, already scaled by the source's weight.</param>
    /// <param name="packets">The cost in packets.</param>
    /// <param name="tick">The clock, in jiffies; counts modulo 2^32.</param>
    /// <returns>The limit that the packet exceeds, or null if it is within all limits.</returns>
    public Reason? TakeTokens(
        FilterTables tables,
        PacketAddress source,
        PortRole role,
        PeerGroup group,
        LimitPair limits,
        uint packets,
        uint tick
    ) => TakeTokens(tables, source, new PacketDestination(role), group, limits, packets, tick);

    internal Reason? TakeTokens(
        FilterTables tables,
        PacketAddress source,
        PacketDestination service,
        PeerGroup group,
        LimitPair limits,
        uint packets,
        uint tick
    )
    {
        var index = tables.Hash.Bucket(source, service.Role, group);
        if (group == PeerGroup.Unknown)
        {
            return ChargeStranger(index, tables.Hash.Near(source), service, limits, packets * Limit.UnitsPerPacket, tick);
        }

        // Credit from an earlier batch is spent first: from this CPU's slot, then from the sender's bucket.
        var key = tables.Hash.Key(source, service.Role);
        var place = key % Credits;
        var owner = key / Credits % Owners;
        var credit = _credits.GetValueOrDefault(place);
        if (credit.Owner == owner && credit.Packets >= packets)
        {
            _credits[place] = (owner, credit.Packets - packets);
            return null;
        }

        var bucket = _sources.GetValueOrDefault(index);
        if (bucket.Credit >= packets)
        {
            _sources[index] = bucket with { Credit = bucket.Credit - packets };
            return null;
        }

        if (limits.Source == Limit.None && limits.Total == Limit.None)
        {
            return null;
        }

        var cost = packets * Limit.UnitsPerPacket;
        var debt = bucket.DebtAt(tick, limits.Source);
        if (limits.Source != Limit.None && debt + cost > limits.Source.Burst)
        {
            return Reason.SourceLimit;
        }

        // A whole batch is charged at once; what this packet does not use becomes credit.
        var batch = Math.Max(LargestBatch(limits, debt, tables.CreditShift), cost);
        var pool = new PoolId(service.Role, group);
        if (!TryCharge(pool, limits.Total, batch, tick))
        {
            var isQuiet = limits.ProtectsQuietPorts && TryQuietPort(pool, service.UdpPort, limits.Total, cost, tick);
            if (!isQuiet && !TryReserve(tables.Find(source), service.Role, limits, cost, tick))
            {
                return Reason.ClassLimit;
            }

            Overdraw(pool, limits.Total, cost);
            batch = cost;
        }

        if (limits.Source != Limit.None)
        {
            // Round the debt down to a multiple of Batch, because the BPF program uses the debt's lowest bits to store prepaid tokens.
            _sources[index] = new Bucket(tick, (debt + batch) / Batch * Batch, bucket.Credit);
        }

        var rest = batch / Limit.UnitsPerPacket - packets;
        if (rest == 0)
        {
            return null;
        }

        _credits[place] = (owner, credit.Owner == owner ? credit.Packets + rest : rest);
        if (credit.Owner != owner)
        {
            ReturnEvictedCredit(tables, place, credit);
        }

        return null;
    }

    /// <summary>
    /// Moves the prepaid tokens of a peer that is evicted from a per-CPU slot back to that peer's bucket, up to the amount that a bucket
    /// can store.
    /// </summary>
    private void ReturnEvictedCredit(FilterTables tables, ulong place, (ulong Owner, ulong Packets) credit)
    {
        var index = ((credit.Owner * Credits + place) & tables.Hash.SourceMask) + tables.Hash.SourceMask + 1;
        var bucket = _sources.GetValueOrDefault(index);
        _sources[index] = bucket with { Credit = Math.Min(bucket.Credit + credit.Packets, Batch - 1) };
    }

    /// <summary>Takes a token from the quarantine's rate limit. Returns false if the limit is exhausted.</summary>
    internal bool TryQuarantine(FilterTables tables, uint tick)
    {
        var cap = tables.Limits.GetValueOrDefault((PortRole.None, PeerGroup.Unknown)).Total;
        return TryCharge(new PoolId(PortRole.None, PeerGroup.Unknown), cap, Limit.UnitsPerPacket, tick);
    }

    private Reason? ChargeStranger(ulong index, ulong near, PacketDestination service, LimitPair limits, uint cost, uint tick)
    {
        if (limits.Newcomers != Limit.None && !IsHeardOrAdmitted(near, service, limits, cost, tick))
        {
            return Reason.ClassLimit;
        }

        var debt = _sources.GetValueOrDefault(index).DebtAt(tick, limits.Source) + cost;
        if (limits.Source != Limit.None && debt > limits.Source.Burst)
        {
            var firstHalf = limits with { Total = limits.Total with { Burst = limits.Total.Burst / 2 } };
            return limits.IsSourceSoft && TryUnknownPool(service, PeerGroup.Unknown, firstHalf, cost, tick) ? null : Reason.SourceLimit;
        }

        if (!TryUnknownPool(service, PeerGroup.Unknown, limits, cost, tick))
        {
            return Reason.ClassLimit;
        }

        if (limits.Source != Limit.None)
        {
            _sources[index] = new Bucket(tick, debt);
        }

        return null;
    }

    private bool TryUnknownPool(PacketDestination service, PeerGroup group, LimitPair limits, uint cost, uint tick)
    {
        var pool = new PoolId(service.Role, group);
        if (TryCharge(pool, limits.Total, cost, tick))
        {
            return true;
        }

        if (!limits.ProtectsQuietPorts || !TryQuietPort(pool, service.UdpPort, limits.Total, cost, tick))
        {
            return false;
        }

        Overdraw(pool, limits.Total, cost);
        return true;
    }

    /// <summary>
    /// Tries to admit a packet although the shared rate limit is exhausted, so that a flood on one port does not block the role's other
    /// ports. Succeeds only while such extra traffic is low, both on this port and on all the role's ports together.
    /// </summary>
    private bool TryQuietPort(PoolId pool, ushort udpPort, Limit total, uint cost, uint tick)
    {
        // The extra traffic may use a quarter of the shared rate and a sixteenth of its burst (SLW_QUIET_LIMIT).
        var limit = new Limit(total.Drain / 4, total.Burst / 16);
        return ChargeAndCheckQuiet(_ports, (pool, udpPort % PortBuckets), limit, cost, tick)
            && ChargeAndCheckQuiet(_quiet, pool, limit, cost, tick);
    }

    private static bool ChargeAndCheckQuiet<TKey>(Dictionary<TKey, Bucket> buckets, TKey key, Limit limit, uint cost, uint tick)
        where TKey : notnull => TryCharge(buckets, key, limit, cost, tick) && buckets[key].Debt <= limit.Burst / 2;

    /// <summary>
    /// Charges an exhausted shared rate limit for a packet that passes anyway. Charging stops once twice the burst is used.
    /// </summary>
    private void Overdraw(PoolId pool, Limit total, uint cost)
    {
        var bucket = _totals.GetValueOrDefault(pool);
        if (bucket.Debt < 2UL * total.Burst)
        {
            _totals[pool] = bucket with { Debt = bucket.Debt + cost };
        }
    }

    private bool IsHeardOrAdmitted(ulong near, PacketDestination service, LimitPair limits, uint cost, uint tick)
    {
        var set = (near >> 16) % HeardSets;
        var tag = (ushort)(near >> 48 | 1);
        var tags = _heard.GetValueOrDefault(set) ?? new ushort[4];
        var place = Array.IndexOf(tags, tag);
        if (place < 0 && !TryUnknownPool(service, Newcomers, limits with { Total = limits.Newcomers }, cost, tick))
        {
            return false;
        }

        _heard[set] = place switch
        {
            < 0 => [tags[0], tags[1], tag, tags[2]],
            0 or 1 => tags,
            _ => [tag, tags[0], tags[1], tags[2]],
        };

        return true;
    }

    /// <summary>Returns the largest batch that may be charged at once, rounded down to whole packets.</summary>
    /// <param name="debt">The used part of the burst in the source's bucket.</param>
    private static ulong LargestBatch(LimitPair limits, ulong debt, int creditShift)
    {
        var (cap, pool) = limits;
        ulong batch = Batch * Limit.UnitsPerPacket;
        if (cap != Limit.None)
        {
            batch = Math.Min(batch, Math.Min(cap.Burst - debt, cap.Burst >> creditShift));
        }

        if (pool != Limit.None)
        {
            batch = Math.Min(batch, pool.Burst / BatchPeers);
        }

        return batch / Limit.UnitsPerPacket * Limit.UnitsPerPacket;
    }

    private bool TryReserve(PeerMeta peer, PortRole role, LimitPair limits, uint cost, uint tick)
    {
        var all = limits.Reserves;
        var least = limits.LeastReserve;
        var reserve = new Limit(Math.Max(PartOf(all.Drain), least.Drain), Math.Max(PartOf(all.Burst), least.Burst));
        return peer.Part > 0 && TryCharge(_reserves, (peer.Number, role), reserve, cost, tick);

        uint PartOf(ulong whole) => (uint)(whole * peer.Part * peer.Part >> 16);
    }

    private bool TryCharge(PoolId pool, Limit limit, ulong cost, uint tick) =>
        limit == Limit.None || TryCharge(_totals, pool, limit, cost, tick);

    private static bool TryCharge<TKey>(Dictionary<TKey, Bucket> buckets, TKey key, Limit limit, ulong cost, uint tick)
        where TKey : notnull
    {
        var debt = buckets.GetValueOrDefault(key).DebtAt(tick, limit) + cost;
        if (debt > limit.Burst)
        {
            return false;
        }

        buckets[key] = new Bucket(tick, debt);
        return true;
    }

    /// <param name="Stamp">The tick of its last charge.</param>
    /// <param name="Debt">The used part of the burst at that tick, in units of 1/4096 packet.</param>
    /// <param name="Credit">Prepaid packets that were evicted from a credit slot by another peer.</param>
    private readonly record struct Bucket(uint Stamp, ulong Debt, ulong Credit = 0)
    {
        public ulong DebtAt(uint tick, Limit limit) => Debt - Math.Min(Debt, (ulong)unchecked(tick - Stamp) * limit.Drain);
    }
}

/// <summary>The destination of a packet, as the rate limits see it.</summary>
/// <param name="UdpPort">0 for TCP and for non-initial fragments.</param>
internal readonly record struct PacketDestination(PortRole Role, ushort UdpPort = 0);
