using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Xdp;

namespace Slipway.Agent.Stake;

/// <summary>
/// Joins vote accounts (stake) to gossip (addresses) by the node's identity. Several vote accounts of one node, and several
/// nodes at one address, add up. Invalid entries are skipped; with too many of them the answer is refused.
/// </summary>
internal sealed class StakeJoin(string? identity, long minimumSol)
{
    /// <summary>In percent. Of the main cluster's stake all but a few hundredths has an address.</summary>
    private const int MinLocated = 75;

    public const ulong LamportsPerSol = 1_000_000_000;

    private readonly Dictionary<string, ulong> _stakes = new(StringComparer.Ordinal);
    private readonly Dictionary<IPAddress, ulong> _lamports = [];
    private UInt128 _all;
    private UInt128 _located;
    private int _entries;
    private int _odd;
    private OwnContact? _own;

    public void Add(VoteAccount vote)
    {
        _entries++;
        if (vote is not { NodePubkey: { } node, ActivatedStake: { } stake } || !IsKey(node))
        {
            _odd++;
            return;
        }

        _stakes[node] = Sum(_stakes.GetValueOrDefault(node), stake);
        _all += stake;
    }

    /// <summary>All votes come before the first node.</summary>
    public void Add(ClusterNode node)
    {
        _entries++;
        if (node?.Pubkey is not { } key || !IsKey(key))
        {
            _odd++;
            return;
        }

        if (key == identity)
        {
            _own = Contact(key, node);
        }

        // Gossip and TVU are where a node sends from; they are one address, save for a node behind odd routing.
        var stake = _stakes.Remove(key, out var held) ? held : 0;
        var places = new[] { node.Gossip, node.Tvu }.Select(AddressOf).OfType<IPAddress>().Distinct().ToList();
        _located += places.Count > 0 ? stake : 0;
        foreach (var address in places)
        {
            _lamports[address] = Sum(_lamports.GetValueOrDefault(address), stake);
        }

        // An entry without any address is a node that hides, not an error.
        _odd += places.Count == 0 && (node.Gossip ?? node.Tvu) is not null ? 1 : 0;
    }

    /// <exception cref="StakeException">Over a tenth of the entries are invalid, nobody has stake, or gossip is incomplete.</exception>
    public StakeTable Table(DateTimeOffset takenAt, string source)
    {
        if (_odd * 10 > _entries)
        {
            throw new StakeException($"{_odd} of the answer's {_entries} entries are invalid");
        }

        var least = (ulong)minimumSol * LamportsPerSol;
        var table = new StakeTable
        {
            TakenAt = takenAt,
            Source = source,
            Stakes = StakeTable.Sorted(_lamports.Select(entry => StakedAddress.Create(entry.Key, entry.Value >= least ? entry.Value : 0))),
            Own = _own,
            IsCurrent = true,
            Odd = _odd,
        };
        return table.Staked == 0 ? throw new StakeException("no node in the answer has both stake and an address: has that RPC caught up?")
            : _located * 100 < _all * MinLocated
                ? throw new StakeException(
                    $"only {(int)(_located * 100 / _all)} % of the stake has an address in its gossip: has that RPC caught up?"
                )
            : table;
    }

    private static OwnContact Contact(string key, ClusterNode node)
    {
        (string? Socket, TransportProtocol Protocol, PortRole Role)[] sockets =
        [
            (node.Gossip, TransportProtocol.Udp, PortRole.Gossip),
            (node.Tvu, TransportProtocol.Udp, PortRole.Tvu),
            (node.Tpu, TransportProtocol.Udp, PortRole.Tpu),
            (node.TpuForwards, TransportProtocol.Udp, PortRole.Tpu),
            (node.TpuQuic, TransportProtocol.Udp, PortRole.TpuQuic),
            (node.TpuForwardsQuic, TransportProtocol.Udp, PortRole.TpuQuic),
            (node.TpuVote, TransportProtocol.Udp, PortRole.Vote),
            (node.ServeRepair, TransportProtocol.Udp, PortRole.ServeRepair),
            (node.Rpc, TransportProtocol.Tcp, PortRole.Rpc),
            (node.Pubsub, TransportProtocol.Tcp, PortRole.Rpc),
        ];
        var ports =
            from socket in sockets
            let place = ParseSocket(socket.Socket)
            where place?.Port > 0
            select new LearntPort(Addresses.Plain(place.Address), socket.Protocol, (ushort)place.Port, socket.Role);
        return new OwnContact(
            key,
            node.ShredVersion ?? 0,
            // A port with two roles is not learnt: no check fits both.
            [
                .. ports
                    .GroupBy(port => (port.Address, port.Protocol, port.Port))
                    .Where(roles => roles.Distinct().Count() == 1)
                    .Select(roles => roles.First()),
            ]
        );
    }

    private static bool IsKey(string text) => text.Length is >= 32 and <= 44 && text.All(char.IsAsciiLetterOrDigit);

    /// <summary>Refuses a scope ("%1"): packets carry none, so one address would count as several.</summary>
    private static IPEndPoint? ParseSocket(string? socket) =>
        socket is not null && !socket.Contains('%', StringComparison.Ordinal) && IPEndPoint.TryParse(socket, out var endPoint)
            ? endPoint
            : null;

    private static IPAddress? AddressOf(string? socket)
    {
        var address = ParseSocket(socket) is { } endPoint ? Addresses.Plain(endPoint.Address) : null;
        return address is not null && Addresses.IsSource(address) ? address : null;
    }

    /// <summary>Stops at the largest number instead of overflowing to a small one.</summary>
    private static ulong Sum(ulong one, ulong other) => one > ulong.MaxValue - other ? ulong.MaxValue : one + other;
}
