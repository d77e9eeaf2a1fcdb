using System.Buffers.Binary;
using System.Net;

namespace Slipway.Agent.Stake;

/// <summary>A gossip address and its stake, packed into 24 bytes because a table may have 100,000 entries.</summary>
/// <param name="High">The first eight bytes of the IPv6 address in network order. IPv4 addresses are mapped to ::ffff:a.b.c.d.</param>
/// <param name="Low">The last eight bytes of the address.</param>
/// <param name="Lamports">The stake, or 0 for a node that has less than the minimum stake.</param>
internal readonly record struct StakedAddress(ulong High, ulong Low, ulong Lamports)
{
    private const int Bytes = 16;

    public IPAddress Address
    {
        get
        {
            Span<byte> bytes = stackalloc byte[Bytes];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, High);
            BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], Low);
            return High == 0 && Low >> 32 == 0xffff ? new IPAddress(bytes[12..]) : new IPAddress(bytes);
        }
    }

    /// <summary>
    /// Hashes all address bits with a per-process seed. The default ulong hash XORs its halves, so a malicious RPC could send colliding
    /// addresses, and filling a dictionary with 100,000 of them takes ten seconds.
    /// </summary>
    public override int GetHashCode() => HashCode.Combine((uint)High, (uint)(High >> 32), (uint)Low, (uint)(Low >> 32));

    public static StakedAddress Create(IPAddress address, ulong lamports)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        address.MapToIPv6().TryWriteBytes(bytes, out _);
        return new StakedAddress(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]), lamports);
    }
}
