using System.Net;

namespace Slipway.Xdp.Maps;

/// <summary>The filter's entry for a source.</summary>
/// <param name="Network">One address (a full-length prefix), or a network.</param>
/// <param name="Class">The source's class; not unknown.</param>
/// <param name="Weight">0 to 7: how often a stakeholder's own limit is doubled.</param>
public readonly record struct Peer(IPNetwork Network, PeerClass Class, int Weight = 0)
{
    /// <summary>A peer with one address.</summary>
    public static Peer At(IPAddress address, PeerClass peerClass, int weight = 0)
    {
        ArgumentNullException.ThrowIfNull(address);
        return new Peer(new IPNetwork(address, address.GetAddressBytes().Length * 8), peerClass, weight);
    }

    internal bool IsSingle => Network.PrefixLength == Network.BaseAddress.GetAddressBytes().Length * 8;

    /// <summary>Its part of its group's reserves is the square of so many 256ths; 0 for no reserve.</summary>
    internal byte Part { get; init; }

    /// <summary>An operator's or a node's address is a stakeholder's too.</summary>
    internal bool IsStakedToo { get; init; }

    internal bool HasStake => Class == PeerClass.Staked || IsStakedToo;

    /// <summary>The word that the program keeps (SLW_META_* of bpf/solana_xdp.h).</summary>
    /// <param name="number">That of its reserve; null for none.</param>
    internal uint ToMeta(int? number) =>
        (uint)((int)Class | Weight << 4 | (IsStakedToo ? 0x80 : 0) | (number is { } own ? Part << 8 | own << 16 : 0));

    /// <summary>The largest <see cref="Part"/> that is no more than this fraction.</summary>
    internal static byte PartFor(double fraction) => (byte)Math.Min(256 * Math.Sqrt(fraction), byte.MaxValue);
}
