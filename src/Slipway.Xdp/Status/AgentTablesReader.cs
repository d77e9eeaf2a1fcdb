using System.Net;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Reference;

namespace Slipway.Xdp.Status;

/// <summary>Converts the agent's tables file for the reference implementation of the filter.</summary>
public static class AgentTablesReader
{
    /// <summary>
    /// Converts the tables. Guard mode is treated as enforce mode, so the verdicts show what the filter does during a flood.
    /// </summary>
    /// <exception cref="FormatException">An address, peer or key is invalid.</exception>
    public static FilterTables Read(AgentTables tables, bool agentIsSilent)
    {
        ArgumentNullException.ThrowIfNull(tables);
        var peers = PlanPeers(tables);
        var roles = PortRoles.Create(tables.Ports);
        return new FilterTables
        {
            Mode = tables.Mode == FilterMode.Guard ? FilterMode.Enforce : tables.Mode,
            Own = tables.OwnAddresses.Select(address => PacketAddress.From(IPAddress.Parse(address))).ToHashSet(),
            UdpRoles = roles.Udp,
            TcpRoles = roles.Tcp,
            Peers = peers.Singles.ToDictionary(pair => ToAddress(pair.Key), pair => ToMeta(pair.Value)),
            Prefixes = [.. peers.Prefixes.Values.Select(ToRule)],
            ShredVersion = (ushort)tables.ShredVersion,
            Identity = tables.Identity is { } identity ? PublicKey(identity) : default,
            AgentIsSilent = agentIsSilent,
        };
    }

    /// <summary>Converts rate limits for a reference filter that runs with buckets and a clock.</summary>
    /// <param name="limits">The rate limits that the agent planned.</param>
    /// <param name="ticksPerSecond">The tick rate of the reference filter's clock.</param>
    public static IReadOnlyDictionary<(PortRole Role, PeerGroup Group), LimitPair> ReadLimits(
        IEnumerable<LimitStatus> limits,
        int ticksPerSecond
    )
    {
        return limits.ToDictionary(
            limit => (limit.Role, limit.Group),
            limit => new LimitPair(ToLimit(limit.SourceRate, limit.SourceBurst), ToLimit(limit.TotalRate, limit.TotalBurst))
            {
                Newcomers = ToLimit(limit.NewcomerRate, limit.NewcomerBurst),
                IsFlat = limit.IsFlat,
                IsSourceSoft = limit.IsSourceSoft,
                ProtectsQuietPorts = limit.ProtectsQuietPorts,
                Reserves = ToLimit(limit.ReservesRate, burst: null),
                LeastReserve = ToLimit(limit.LeastReserveRate, limit.LeastReserveBurst),
            }
        );

        Limit ToLimit(int? rate, int? burst)
        {
            var bucket = rate is { } packets ? BucketLimit.Create(packets, burst ?? packets, ticksPerSecond) : BucketLimit.None;
            return new Limit(bucket.Drain, bucket.Burst);
        }
    }

    private static byte[] PublicKey(string text) =>
        Base58.TryDecode32(text, out var key) ? key : throw new FormatException($"'{text}' is not a key");

    /// <summary>Resolves overlapping entries with the code that fills the real maps.</summary>
    private static PeerPlan PlanPeers(AgentTables tables)
    {
        try
        {
            return PeerPlan.Create(tables.Peers.Select(peer => new Peer(IPNetwork.Parse(peer.Network), peer.Class, peer.Weight)));
        }
        catch (XdpException error)
        {
            throw new FormatException(error.Message, error);
        }
    }

    private static PacketAddress ToAddress(AddressKey key) => new(key.IsIpv4 ? key.Bits & uint.MaxValue : key.Bits, !key.IsIpv4);

    private static PeerMeta ToMeta(Peer peer) => new(peer.Class, peer.Weight) { IsStakedToo = peer.IsStakedToo };

    private static PrefixRule ToRule(Peer peer) =>
        new(PacketAddress.From(peer.Network.BaseAddress), peer.Network.PrefixLength, ToMeta(peer));
}
