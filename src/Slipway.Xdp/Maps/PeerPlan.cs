using Slipway.Xdp.Failures;

namespace Slipway.Xdp.Maps;

/// <summary>A list of peers with conflicts resolved, so that each address and each network has one entry.</summary>
internal sealed class PeerPlan
{
    private PeerPlan(IReadOnlyDictionary<AddressKey, Peer> singles, IReadOnlyDictionary<(AddressKey Network, int Length), Peer> prefixes)
    {
        Singles = singles;
        Prefixes = prefixes;
    }

    public IReadOnlyDictionary<AddressKey, Peer> Singles { get; }

    public IReadOnlyDictionary<(AddressKey Network, int Length), Peer> Prefixes { get; }

    public static PeerPlan Create(IEnumerable<Peer> peers)
    {
        var singles = new Dictionary<AddressKey, Peer>();
        var prefixes = new Dictionary<(AddressKey, int), Peer>();
        foreach (var peer in peers)
        {
            Check(peer);
            var key = AddressKey.From(peer.Network.BaseAddress);
            if (peer.IsSingle)
            {
                singles[key] = singles.TryGetValue(key, out var known) ? PeerRanks.Stronger(known, peer) : peer;
            }
            else
            {
                var length = AddressKey.LengthOf(peer.Network);
                var network = (key.Masked(length), length);
                prefixes[network] = prefixes.TryGetValue(network, out var known) ? PeerRanks.Stronger(known, peer) : peer;
            }
        }

        Shield(singles, prefixes);
        return new PeerPlan(singles, prefixes);
    }

    /// <summary>
    /// Applies the class of operator and node networks to the individually listed addresses inside them. The program checks prefixes only
    /// for unlisted addresses, so those addresses would otherwise lose their exemption.
    /// </summary>
    private static void Shield(Dictionary<AddressKey, Peer> singles, Dictionary<(AddressKey Network, int Length), Peer> prefixes)
    {
        var shelters = prefixes.Where(rule => rule.Value.Class is PeerClass.Operator or PeerClass.Node).ToDictionary();
        var lengths = shelters.Keys.Select(network => network.Length).Distinct().ToList();
        foreach (var address in lengths.Count == 0 ? [] : singles.Keys.ToList())
        {
            foreach (var length in lengths)
            {
                if (shelters.TryGetValue((address.Masked(length), length), out var shelter))
                {
                    // Do not copy the network's reserve to each address, or the total of all reserves would be unbounded.
                    singles[address] = PeerRanks.Stronger(singles[address], shelter with { Part = 0 });
                }
            }
        }
    }

    private static void Check(Peer peer)
    {
        if (peer.Class is PeerClass.Unknown or > PeerClass.Node || peer.Weight is < 0 or > 7)
        {
            throw new XdpException(
                XdpFailureReason.BadValue,
                $"{peer.Network} cannot be listed as {peer.Class} with weight {peer.Weight}: a class other than unknown and a "
                    + "weight of 0 to 7 are needed"
            );
        }
    }
}
