using System.Net;
using Slipway.Xdp;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>Converts the agent's tables file for the reference implementation of the filter.</summary>
internal static class AgentTablesReader
{
    /// <exception cref="FormatException">An address or port is invalid.</exception>
    public static FilterTables Read(AgentTables tables, bool agentIsSilent)
    {
        var (peers, prefixes) = (new Dictionary<PacketAddress, PeerMeta>(), new List<PrefixRule>());
        foreach (var peer in tables.Peers)
        {
            var network = IPNetwork.Parse(peer.Network);
            var (address, meta) = (PacketAddress.From(network.BaseAddress), new PeerMeta(peer.Class, peer.Weight));
            if (network.PrefixLength == address.Width)
            {
                // The agent lists operators and cluster nodes first; the first entry of an address wins.
                peers.TryAdd(address, meta);
            }
            else
            {
                prefixes.Add(new PrefixRule(address, network.PrefixLength, meta));
            }
        }

        return new FilterTables
        {
            Mode = tables.Mode,
            Own = tables.OwnAddresses.Select(address => PacketAddress.From(IPAddress.Parse(address))).ToHashSet(),
            UdpRoles = Roles(tables, "udp"),
            TcpRoles = Roles(tables, "tcp"),
            Peers = peers,
            Prefixes = prefixes,
            ShredVersion = (ushort)tables.ShredVersion,
            Identity = tables.Identity is { } identity ? PublicKey(identity) : default,
            AgentIsSilent = agentIsSilent,
        };
    }

    private static byte[] PublicKey(string text) =>
        Base58.TryDecode32(text, out var key) ? key : throw new FormatException($"'{text}' is not a key");

    private static Dictionary<ushort, PortRole> Roles(AgentTables tables, string protocol)
    {
        var roles = new Dictionary<ushort, PortRole>();
        foreach (var range in tables.Ports.Where(range => range.Protocol == protocol))
        {
            for (var port = Math.Max(range.First, 0); port <= Math.Min(range.Last, ushort.MaxValue); port++)
            {
                // Ports learnt from the node take precedence over configured ones.
                roles.TryAdd((ushort)port, range.Role);
            }
        }

        return roles;
    }
}
