using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;

namespace Slipway.Agent.Configuration;

internal static class Addresses
{
    /// <summary>
    /// Parses an address and port. Rejects an IPv6 scope ID ("%1"), because packets carry none and one address would count as several.
    /// </summary>
    public static IPEndPoint? ParseSocket(string? socket) =>
        socket is not null && !socket.Contains('%', StringComparison.Ordinal) && IPEndPoint.TryParse(socket, out var endPoint)
            ? endPoint
            : null;

    /// <summary>
    /// Parses only four decimal octets, or IPv6 without a scope ID. IPAddress.TryParse alone also accepts 1, 0x7f.1 and 010.0.0.1.
    /// </summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out IPAddress? address)
    {
        if (
            IPAddress.TryParse(text, out address)
            && (
                address.AddressFamily == AddressFamily.InterNetworkV6
                    ? !text.AsSpan().ContainsAny('%', '[', ']')
                    : address.ToString() == text
            )
        )
        {
            return true;
        }

        address = null;
        return false;
    }

    /// <summary>Converts an IPv4-mapped IPv6 address to IPv4, which is the form that the filter sees in packets.</summary>
    public static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    public static IPAddress Masked(IPAddress address, int length)
    {
        var bytes = address.GetAddressBytes();
        for (var bit = length; bit < bytes.Length * 8; bit++)
        {
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        }

        return new IPAddress(bytes);
    }

    /// <summary>Whether the address is a valid packet source: not unspecified, loopback, multicast or reserved.</summary>
    public static bool IsSource(IPAddress address)
    {
        var bytes = address.GetAddressBytes();
        return address.AddressFamily == AddressFamily.InterNetwork
            ? bytes[0] is not (0 or 127 or >= 224)
            : bytes[0] != 0xff && bytes.AsSpan(0, 15).ContainsAnyExcept((byte)0);
    }
}
