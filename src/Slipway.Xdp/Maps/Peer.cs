using System.Net;

namespace Slipway.Xdp.Maps;

/// <summary>The filter's entry for a source.</summary>
/// <param name="Network">One address (a full-length prefix), or a network.</param>
/// <param name="Class">The source's class, which must not be Unknown.</param>
/// <param name="Weight">How many times a staked peer's per-source limit is doubled, from 0 to 7.</param>
public readonly record struct Peer(IPNetwork Network, PeerClass Class, int Weight = 0)
{
    /// <summary>A peer with one address.</summary>
    public static Peer At(IPAddress address, PeerClass peerClass, int weight = 0)
    {
        ArgumentNullException.ThrowIfNull(address);
        return new Peer(new IPNetwork(address, address.GetAddressBytes().Length * 8), peerClass, weight);
    }

    internal bool IsSingle => Network.PrefixLength == Network.BaseAddress.GetAddressBytes().Length * 8;

    /// <summary>The peer's share of its group's reserves, encoded as 256 * sqrt(share); 0 for no reserve.</summary>
    internal byte Part { get; init; }

    /// <summary>True if this operator or node address also belongs to a staked validator.</summary>
    internal bool IsStakedToo { get; init; }

    internal bool HasStake => Class == PeerClass.Staked || IsStakedToo;

    /// <summary>Encodes the peer as the program's metadata word (SLW_META_* in bpf/solana_xdp.h).</summary>
    /// <param name="number">The index of the peer's reserve; null for none.</param>
    internal uint ToMeta(int? number) =>
        (uint)((int)Class | Weight << 4 | (IsStakedToo ? 0x80 : 0) | (number is { } own ? Part << 8 | own << 16 : 0));

    /// <summary>Encodes a fraction as a <see cref="Part"/>, rounding down.</summary>
    internal static byte PartFor(double fraction) => (byte)Math.Min(256 * Math.Sqrt(fraction), byte.MaxValue);
}
