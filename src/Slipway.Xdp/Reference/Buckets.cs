namespace Slipway.Xdp.Reference;

/// <summary>
/// Rate limit state of one CPU: the program's slw_sources, slw_reserves, .data.totals and its slw_credits. Other CPUs have
/// credits of their own.
/// </summary>
public sealed class Buckets
{
    /// <summary>SLW_CREDITS of bpf/solana_xdp.h.</summary>
    internal const uint Credits = 16384;

    /// <summary>SLW_RESERVE_NUMBERS.</summary>
    internal const int ReserveNumbers = 8192;

    /// <summary>SLW_BATCH, SLW_BATCH_PEERS, SLW_RESERVE_SERVICES and SLW_HEARD_SETS of bpf/solana_xdp.h.</summary>
    private const uint Batch = 32,
        BatchPeers = 4096,
        ReserveServices = 32,
        HeardSets = 8192;

    /// <summary>How many owners a place of 16 bits tells apart.</summary>
    private const uint Owners = 65536 / Batch;

    private readonly Dictionary<ulong, Bucket> _sources = [];
    private readonly Dictionary<(int Number, uint Service), Bucket> _reserves = [];
    private readonly Dictionary<(Service Lane, PeerGroup), Bucket> _totals = [];
    private readonly Dictionary<ulong, (ulong Owner, ulong Packets)> _credits = [];
    private readonly Dictionary<ulong, ushort[]> _heard = [];

    /// <summary>Takes room for a packet from its source's bucket and from its group's.</summary>
    /// <param name="tables">For the sources that share a bucket, and the maximum credit.</param>
    /// <param name="source">The packet's.</param>
    /// <param name="role">Role of the port that it is for.</param>
    /// <param name="group">Group of its source.</param>
    /// <param name="limits">With the source's weight in them.</param>
    /// <param name="packets">The cost in packets.</param>
    /// <param name="tick">The clock, in jiffies; counts modulo 2^32.</param>
    /// <returns>Which limit it is over; null when there was room in all.</returns>
    public Reason? TakeTokens(
        FilterTables tables,
        PacketAddress source,
        PortRole role,
        PeerGroup group,
        LimitPair limits,
        uint packets,
        uint tick
    ) => TakeTokens(tables, source, new Service(role), group, limits, packets, tick);

    internal Reason? TakeTokens(
        FilterTables tables,
        PacketAddress source,
        Service service,
        PeerGroup group,
        LimitPair limits,
        uint packets,
        uint tick
    )
    {
        var index = tables.Hash.Bucket(source, service, group);
        var lane = service.UdpPort is { } port && tables.PortsApart.Contains(port) ? service : new Service(service.Role);
        if (group == PeerGroup.Unknown)
        {
            return ChargeStranger(index, tables.Hash.Near(source), lane, limits, packets * Limit.UnitsPerPacket, tick);
        }

        // Credit from an earlier batch is spent first: from this CPU's slot, then from the sender's bucket.
        var key = tables.Hash.Key(source, service);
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
        if (!TryCharge((lane, group), limits.Total, batch, tick))
        {
            if (!TryReserve(tables.Find(source), service, limits, cost, tick))
            {
                return Reason.ClassLimit;
            }

            batch = cost;
        }

        if (limits.Source != Limit.None)
        {
            // The program keeps the bucket's credit in the lowest bits of the debt.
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

    /// <summary>Moves the credit of a slot's previous owner to that owner's bucket, up to the amount that a bucket can store.</summary>
    private void ReturnEvictedCredit(FilterTables tables, ulong place, (ulong Owner, ulong Packets) credit)
    {
        var index = ((credit.Owner * Credits + place) & tables.Hash.SourceMask) + tables.Hash.SourceMask + 1;
        var bucket = _sources.GetValueOrDefault(index);
        _sources[index] = bucket with { Credit = Math.Min(bucket.Credit + credit.Packets, Batch - 1) };
    }

    /// <summary>Takes room for a packet from the quarantine's cap; false when there is none.</summary>
    internal bool TryQuarantine(FilterTables tables, uint tick)
    {
        var cap = tables.Limits.GetValueOrDefault((PortRole.None, PeerGroup.Unknown)).Total;
        return TryCharge((new Service(PortRole.None), PeerGroup.Unknown), cap, Limit.UnitsPerPacket, tick);
    }

    private Reason? ChargeStranger(ulong index, ulong near, Service lane, LimitPair limits, uint cost, uint tick)
    {
        if (limits.Newcomers != Limit.None && !IsHeardOrAdmitted(near, lane, limits.Newcomers, cost, tick))
        {
            return Reason.ClassLimit;
        }

        var debt = _sources.GetValueOrDefault(index).DebtAt(tick, limits.Source) + cost;
        if (limits.Source != Limit.None && debt > limits.Source.Burst)
        {
            var firstHalf = limits.Total with { Burst = limits.Total.Burst / 2 };
            return limits.IsSourceSoft && TryCharge((lane, PeerGroup.Unknown), firstHalf, cost, tick) ? null : Reason.SourceLimit;
        }

        if (!TryCharge((lane, PeerGroup.Unknown), limits.Total, cost, tick))
        {
            return Reason.ClassLimit;
        }

        if (limits.Source != Limit.None)
        {
            _sources[index] = new Bucket(tick, debt);
        }

        return null;
    }

    private bool IsHeardOrAdmitted(ulong near, Service lane, Limit newcomers, uint cost, uint tick)
    {
        var set = (near >> 16) % HeardSets;
        var tag = (ushort)(near >> 48 | 1);
        var tags = _heard.GetValueOrDefault(set) ?? new ushort[4];
        var place = Array.IndexOf(tags, tag);
        if (place < 0 && !TryCharge((lane, PeerGroup.Special), newcomers, cost, tick))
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

    /// <summary>In whole packets.</summary>
    /// <param name="debt">That of the source's bucket.</param>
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

    private bool TryReserve(PeerMeta peer, Service service, LimitPair limits, uint cost, uint tick)
    {
        var all = limits.Reserves;
        var least = limits.LeastReserve;
        var reserve = new Limit(Math.Max(PartOf(all.Drain), least.Drain), Math.Max(PartOf(all.Burst), least.Burst));
        return peer.Part > 0 && TryCharge(_reserves, (peer.Number, service.Number % ReserveServices), reserve, cost, tick);

        uint PartOf(ulong whole) => (uint)(whole * peer.Part * peer.Part >> 16);
    }

    private bool TryCharge((Service, PeerGroup) total, Limit limit, ulong cost, uint tick) =>
        limit == Limit.None || TryCharge(_totals, total, limit, cost, tick);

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
    /// <param name="Debt">In 1/4096 packets, at that tick.</param>
    /// <param name="Credit">Packets that a peer has paid for, and that had to leave their place to another's.</param>
    private readonly record struct Bucket(uint Stamp, ulong Debt, ulong Credit = 0)
    {
        public ulong DebtAt(uint tick, Limit limit) => Debt - Math.Min(Debt, (ulong)unchecked(tick - Stamp) * limit.Drain);
    }
}
