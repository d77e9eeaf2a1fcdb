using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;

namespace Slipway.MachineConfig.Formats;

/// <summary>
/// Parses IP addresses strictly. <see cref="IPAddress"/> also accepts <c>10.1</c>, <c>0x0a.0.0.1</c> and <c>010.0.0.1</c>, which other
/// programs reject or interpret differently.
/// </summary>
internal static class IpText
{
    public static bool TryParse(string text, [NotNullWhen(true)] out IPAddress? address)
    {
        address = null;
        if (text.Length > 45 || text.AsSpan().ContainsAny("%[] ") || !IPAddress.TryParse(text, out var parsed))
        {
            return false;
        }

        // The canonical form of an IPv4 address is the only one with four decimal parts without leading zeros.
        var strict = parsed.AddressFamily == AddressFamily.InterNetworkV6 ? text.Contains(':') : parsed.ToString() == text;
        address = strict ? parsed : null;
        return strict;
    }

    /// <summary>Returns the canonical form of an address: lower case, with zeros shortened. Other text is returned in lower case.</summary>
    public static string Canonical(string text) => TryParse(text, out var address) ? address.ToString() : text.ToLowerInvariant();
}
