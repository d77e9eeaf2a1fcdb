using System.Collections;
using System.Net;
using Slipway.Agent.Stake;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// The filter's peers: the configured networks, then the stake table's addresses in descending order of stake. There may be 100,000, so
/// each is formatted as text only on access.
/// </summary>
internal sealed class PlannedPeers(IReadOnlyList<(IPNetwork Network, PeerClass Class)> networks, IReadOnlyList<StakedAddress> addresses)
    : IReadOnlyList<PeerStatus>
{
    private readonly IReadOnlyList<(IPNetwork Network, PeerClass Class)> _networks = networks;
    private readonly IReadOnlyList<StakedAddress> _addresses = addresses;
    private readonly double _allStake = addresses.Sum(address => (double)address.Lamports);
    private readonly int _named = networks.Count(network => IsWelcome(network.Class));
    private readonly int _unstaked = addresses.Count(address => address.Lamports == 0);

    public int Count => _networks.Count + _addresses.Count;

    public PeerStatus this[int index]
    {
        get
        {
            var lamports = index < _networks.Count ? 0 : _addresses[index - _networks.Count].Lamports;
            var peer = PeerAt(index);
            return new PeerStatus
            {
                Network = peer.Network.ToString(),
                Class = peer.Class,
                Weight = peer.Weight,
                Lamports = lamports,
            };
        }
    }

    /// <summary>Returns the peers in the form that the filter's peer table accepts.</summary>
    public IEnumerable<Peer> ForTable() => Enumerable.Range(0, Count).Select(PeerAt);

    /// <summary>Whether both lists produce the same peer table.</summary>
    public bool IsSameAs(PlannedPeers other) =>
        _networks.SequenceEqual(other._networks)
        && (ReferenceEquals(_addresses, other._addresses) || _addresses.SequenceEqual(other._addresses));

    public IEnumerator<PeerStatus> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static bool IsWelcome(PeerClass peerClass) => peerClass is PeerClass.Operator or PeerClass.Node or PeerClass.Known;

    private Peer PeerAt(int index)
    {
        if (index < _networks.Count)
        {
            var (network, peerClass) = _networks[index];
            return new Peer(network, peerClass) { Part = IsWelcome(peerClass) ? Peer.PartFor(1.0 / _named) : (byte)0 };
        }

        var rank = index - _networks.Count;
        var address = _addresses[rank].Address;
        var lamports = _addresses[rank].Lamports;
        var part = lamports > 0 ? PeerReserves.PartOfStakeholder(rank, lamports / _allStake) : Peer.PartFor(1.0 / _unstaked);
        return Peer.At(address, lamports > 0 ? PeerClass.Staked : PeerClass.Known, FilterPlan.WeightOf(lamports)) with { Part = part };
    }
}
