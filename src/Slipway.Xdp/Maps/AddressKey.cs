using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Slipway.Xdp.Maps;

/// <summary>An address as the program's tables hold it: 16 bytes in network order, IPv4 as ::ffff:a.b.c.d.</summary>
internal readonly record struct AddressKey(UInt128 Bits)
{
    private const int MappedPrefix = 96;

    public bool IsIpv4 => Bits >> 32 == 0xffff;

    public static AddressKey From(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes.Clear();
        if (address.AddressFamily == AddressFamily.InterNetwork)
        {
            bytes[10] = bytes[11] = 0xff;
            address.TryWriteBytes(bytes[12..], out _);
        }
        else
        {
            address.TryWriteBytes(bytes, out _);
        }

        return new AddressKey(BinaryPrimitives.ReadUInt128BigEndian(bytes));
    }

    /// <summary>Returns the prefix length in the 128-bit address space.</summary>
    public static int LengthOf(IPNetwork network) =>
        network.PrefixLength + (network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? MappedPrefix : 0);

    /// <summary>Returns the address with all bits after the first <paramref name="length"/> cleared.</summary>
    public AddressKey Masked(int length) => length == 0 ? default : new AddressKey(Bits & (UInt128.MaxValue << (128 - length)));

    /// <summary>
    /// Hashes all bits with a per-process seed. With UInt128's own hash, an attacker could spoof addresses that all collide.
    /// </summary>
    public override int GetHashCode() => HashCode.Combine((uint)Bits, (uint)(Bits >> 32), (uint)(Bits >> 64), (uint)(Bits >> 96));

    public void Write(Span<byte> bytes) => BinaryPrimitives.WriteUInt128BigEndian(bytes, Bits);
}
