using System.Buffers.Binary;

namespace Slipway.Xdp.Reference;

/// <summary>
/// The hash that assigns sources to buckets. Its parameters are random for each boot, so an attacker cannot target a peer's bucket.
/// </summary>
/// <param name="Salt">A secret random value that is mixed into each address.</param>
/// <param name="Factor">The secret multiplier, which must be odd.</param>
/// <param name="SourceMask">The number of buckets in each half of the table, which is a power of two, minus one.</param>
public readonly record struct SourceHash(ulong Salt, ulong Factor, ulong SourceMask)
{
    /// <summary>Hashes an IPv4 address, or the /64 prefix of an IPv6 address, because one sender controls a whole /64.</summary>
    public ulong Near(PacketAddress address)
    {
        // The program loads the packet's bytes as little-endian words.
        var word = address.IsIpv6
            ? BinaryPrimitives.ReverseEndianness((ulong)(address.Bits >> 64))
            : BinaryPrimitives.ReverseEndianness((uint)address.Bits);
        var mixed = unchecked((word ^ Salt) * Factor);
        return mixed ^ mixed >> 32;
    }

    /// <summary>Returns a source's bucket index. Peers use their own half of the table, which unknown senders cannot fill.</summary>
    public ulong Bucket(PacketAddress source, PortRole role, PeerGroup group)
    {
        var index = Key(source, role) & SourceMask;
        return group == PeerGroup.Unknown ? index : index + SourceMask + 1;
    }

    /// <summary>Returns the key whose low bits select a source's bucket and credit slot.</summary>
    internal ulong Key(PacketAddress source, PortRole role) => (Near(source) >> 16) + (uint)role;
}
