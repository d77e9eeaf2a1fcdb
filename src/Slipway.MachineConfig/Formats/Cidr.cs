using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;

namespace Slipway.MachineConfig.Formats;

/// <summary>An IPv4 or IPv6 address with a prefix length, such as <c>10.0.0.11/24</c>. The host bits need not be zero.</summary>
internal sealed record Cidr(IPAddress Address, int Prefix)
{
    public bool IsIpv6 => Address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6;

    public int Bits => IsIpv6 ? 128 : 32;

    /// <summary>The same prefix with the host bits zero.</summary>
    public Cidr Network => this with { Address = new IPNetwork(Address, Prefix).BaseAddress };

    public bool HasHostBits => this != Network;

    /// <summary>False for loopback and link-local addresses, which are not reachable from other networks.</summary>
    public bool IsGlobal => !IPAddress.IsLoopback(Address) && !Address.IsIPv6LinkLocal && Address.GetAddressBytes() is not [169, 254, _, _];

    /// <summary>True inside the ranges of RFC 1918, RFC 6598 and RFC 4193, which the Internet does not route.</summary>
    public bool IsPrivate =>
        Address.GetAddressBytes() switch
        {
            [10, _, _, _] => Prefix >= 8,
            [172, >= 16 and < 32, _, _] => Prefix >= 12,
            [192, 168, _, _] => Prefix >= 16,
            [100, >= 64 and < 128, _, _] => Prefix >= 10,
            _ => Address.IsIPv6UniqueLocal && Prefix >= 7,
        };

    /// <summary>Returns the range that contains only this address.</summary>
    public static Cidr Host(IPAddress address) => new(address, address.GetAddressBytes().Length * 8);

    public static bool TryParse(string text, [NotNullWhen(true)] out Cidr? cidr)
    {
        cidr = null;
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        if (slash < 0 || !IpText.TryParse(text[..slash], out var address))
        {
            return false;
        }

        var digits = text[(slash + 1)..];
        var candidate = new Cidr(address, 0);
        if (
            !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var prefix)
            || prefix > candidate.Bits
            || prefix.ToString(CultureInfo.InvariantCulture) != digits
        )
        {
            return false;
        }

        cidr = candidate with { Prefix = prefix };
        return true;
    }

    public bool Contains(IPAddress address) => Contains(new Cidr(address, address.AddressFamily == Address.AddressFamily ? Bits : 0));

    /// <summary>True when this range contains every address of <paramref name="other"/>.</summary>
    public bool Contains(Cidr other) =>
        IsIpv6 == other.IsIpv6 && Prefix <= other.Prefix && (other with { Prefix = Prefix }).Network == Network;

    public bool Overlaps(Cidr other) => Contains(other) || other.Contains(this);

    public override string ToString() => $"{Address}/{Prefix.ToString(CultureInfo.InvariantCulture)}";
}
