using Slipway.Xdp.Failures;
using Slipway.Xdp.Layout;
using Slipway.Xdp.Reference;

namespace Slipway.Xdp.Maps;

/// <summary>
/// A peer table in the program's memory layout, ready to be copied into a map. It is a set-associative hash table: the hash selects a set
/// of 8 slots, which are called ways.
/// </summary>
internal sealed class PeerTableImage
{
    public const int Ways = 8;
    public const int HintWords = 1024;

    /// <summary>The target average number of peers per set. At this load, at most about 1% of peers overflow their set.</summary>
    private const int Load = 3;

    /// <summary>
    /// The right shift that takes the top three bits of a hash, which select the slot of a set to try first (SLW_PEER_WAY_SHIFT).
    /// </summary>
    public const int WayShift = 61;

    /// <summary>
    /// The flag on a slot that means that a peer which hashes to this slot is stored elsewhere (SLW_META_DISPLACED). Without the flag, a
    /// lookup stops at this slot.
    /// </summary>
    private const ulong Displaced = 1 << 29;

    /// <summary>The bits of a slot that hold the peer's metadata (SLW_PEER_META_MASK).</summary>
    private const ulong MetaMask = (1 << 30) - 1;

    /// <summary>The prefix length of one address, as <see cref="AddressKey"/> counts it.</summary>
    private const int SingleLength = 128;

    private PeerTableImage(int setsLog2)
    {
        SetsLog2 = setsLog2;
        Slots = new ulong[Ways << setsLog2];
    }

    public int SetsLog2 { get; }

    /// <summary>The table's slots, one set of 8 after another.</summary>
    public ulong[] Slots { get; }

    public List<(AddressKey Address, uint Meta)> Overflow { get; } = [];

    public List<(AddressKey Network, int Length, uint Meta)> Prefixes { get; } = [];

    /// <summary>
    /// Bitmaps, first for IPv4 and then for IPv6, of the address ranges that contain a prefix rule. The index is the first 16 address bits,
    /// or for IPv6 the first 32 bits folded to 16.
    /// </summary>
    public ulong[] Hints { get; } = new ulong[2 * HintWords];

    /// <summary>Builds the smallest table that holds the plan at the target load.</summary>
    /// <exception cref="XdpException">The plan exceeds the given capacity. Nothing was written.</exception>
    public static PeerTableImage Build(PeerPlan plan, PeerHash hash, int mostSets, int mostOverflow, int mostPrefixes)
    {
        if (plan.Prefixes.Count > mostPrefixes)
        {
            throw new XdpException(
                XdpFailureReason.TableFull,
                $"{plan.Prefixes.Count} prefix rules do not fit: there is room for {mostPrefixes}"
            );
        }

        for (var log2 = PeersWord.SetsMinLog2; 1 << log2 <= mostSets; log2++)
        {
            var roomy = plan.Singles.Count <= Load << log2;
            if (!roomy && 1 << log2 < mostSets)
            {
                continue;
            }

            var image = new PeerTableImage(log2);
            image.Fill(plan, hash);
            if (image.Overflow.Count <= mostOverflow)
            {
                return image;
            }
        }

        throw new XdpException(
            XdpFailureReason.TableFull,
            $"{plan.Singles.Count} peers do not fit: there is room for about {mostSets * Load} and the table that is in use stays"
        );
    }

    private void Fill(PeerPlan plan, PeerHash hash)
    {
        var numbers = NumberReserves(plan, hash);
        foreach (var (address, peer) in plan.Singles)
        {
            // Omit peers with a martian (invalid) source address, because the program skips its martian check for listed peers.
            if (peer.Class > PeerClass.Staked || !IsMartian(address))
            {
                Place(hash.Compute(address), address, MetaOf(peer, address, SingleLength));
            }
        }

        foreach (var ((network, length), peer) in plan.Prefixes)
        {
            Prefixes.Add((network, length, MetaOf(peer, network, length)));
            Hint(network, length);
        }

        uint MetaOf(Peer peer, AddressKey address, int length) =>
            peer.ToMeta(numbers.TryGetValue((address, length), out var number) ? number : null);
    }

    /// <summary>
    /// Assigns an index in the reserve table to each address or network that has a share of the reserves, largest share first, until the
    /// table is full. Each takes the first free index at or after its hash. Indexes therefore rarely move when the peer list changes, so a
    /// peer rarely inherits another peer's depleted reserve.
    /// </summary>
    private static Dictionary<(AddressKey, int), int> NumberReserves(PeerPlan plan, PeerHash hash)
    {
        var numbers = new Dictionary<(AddressKey, int), int>();
        var isTaken = new bool[Buckets.ReserveNumbers];
        var entitled = plan
            .Singles.Select(pair => (Address: pair.Key, Length: SingleLength, Peer: pair.Value))
            .Concat(plan.Prefixes.Select(pair => (Address: pair.Key.Network, pair.Key.Length, Peer: pair.Value)))
            .Where(one => one.Peer.Part > 0)
            .OrderByDescending(one => (one.Peer.HasStake, one.Peer.Part));
        foreach (var (address, length, _) in entitled.Take(isTaken.Length))
        {
            var number = (int)(hash.Compute(address) >> 16 & Buckets.ReserveNumbers - 1);
            while (isTaken[number])
            {
                number = (number + 1) % isTaken.Length;
            }

            isTaken[number] = true;
            numbers[(address, length)] = number;
        }

        return numbers;
    }

    private static bool IsMartian(AddressKey address) =>
        address.IsIpv4 ? (uint)address.Bits >> 24 is 0 or 127 or >= 224 : address.Bits >> 120 == 0xff || address.Bits >> 32 == 0;

    private void Place(ulong whole, AddressKey address, uint meta)
    {
        var first = (int)(whole & ((1u << SetsLog2) - 1)) * Ways;
        for (var step = 0; step < Ways; step++)
        {
            var way = first + ((int)(whole >> WayShift) + step) % Ways;
            if (Slots[way] == 0)
            {
                Slots[way] = whole & ~MetaMask | meta;
                return;
            }

            Slots[way] |= step == 0 ? Displaced : 0;
        }

        Overflow.Add((address, meta));
    }

    private void Hint(AddressKey network, int length)
    {
        // The bitmap index has 16 bits for IPv4 and IPv6. An IPv4 prefix shorter than /16 covers several indexes, and an IPv6 prefix
        // shorter than /32 covers all of them.
        var ipv4 = length >= 96 && network.IsIpv4;
        var offset = ipv4 ? 0 : HintWords;
        var bits =
            ipv4 ? Math.Min(length - 96, 16)
            : length >= 32 ? 16
            : 0;
        var index = ipv4 ? (int)((uint)network.Bits >> 16) : (int)((ushort)(network.Bits >> 112) ^ (ushort)(network.Bits >> 96));
        var first = bits == 0 ? 0 : index >> (16 - bits) << (16 - bits);
        for (var i = first; i < first + (1 << (16 - bits)); i++)
        {
            Hints[offset + (i >> 6)] |= 1ul << (i & 63);
        }
    }
}
