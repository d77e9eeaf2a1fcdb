using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Formats;

/// <summary>Text formats for the addresses of networks and machines.</summary>
internal static class AddressFormats
{
    private const string IpCharacters = "[0-9A-Fa-f:.]";

    public static TextFormat Ip { get; } =
        new("an IP address", "an IPv4 or IPv6 address", $"^{IpCharacters}{{2,45}}$", "10.0.0.1")
        {
            Accepts = text => IpText.TryParse(text, out _),
            Hint = AddressHint,
        };

    public static TextFormat Gateway { get; } =
        new(Ip.Name, Ip.Expected, Ip.Pattern, Ip.Example)
        {
            Accepts = Ip.Accepts,
            Hint = text => GatewaysHint(text.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)) ?? AddressHint(text),
            ListHint = GatewaysHint,
        };

    public static TextFormat Ipv6 { get; } =
        new("an IPv6 address", "an IPv6 address", $"^{IpCharacters}{{2,45}}$", "fe80::1")
        {
            Accepts = text => text.Contains(':', StringComparison.Ordinal) && IpText.TryParse(text, out _),
            Hint = text => IpText.TryParse(text, out _) ? "write an IPv4 gateway under 'gateway'" : AddressHint(text),
        };

    /// <summary>
    /// An IP address or DNS name. Text with only digits and dots is never a DNS name, so <c>10.0.0.256</c> is a mistyped address.
    /// </summary>
    public static TextFormat Host { get; } =
        new("an IP address or DNS name", "an IP address or DNS name, without a port", "^[0-9A-Za-z:.-]{1,253}$", "10.0.0.11")
        {
            Accepts = text =>
                IpText.TryParse(text, out _) || (NameFormats.DnsDomain.IsValid(text.ToLowerInvariant()) && !LooksLikeAddress(text)),
            Hint = text =>
                text.Contains("://", StringComparison.Ordinal) ? "use only the host, without scheme and path"
                : text.Count(c => c == ':') == 1 || text.Contains("]:", StringComparison.Ordinal) ? "set the port with 'port'"
                : AddressHint(text),
        };

    public static TextFormat Network { get; } =
        new("a network", "a CIDR with zero host bits, such as 10.244.0.0/16", $"^{IpCharacters}{{2,45}}/[0-9]{{1,3}}$", "10.244.0.0/16")
        {
            Accepts = text => Cidr.TryParse(text, out var cidr) && !cidr.HasHostBits,
            Hint = text => Cidr.TryParse(text, out var cidr) && cidr.HasHostBits ? $"the network is {cidr.Network}" : NetworkHint(text),
        };

    /// <summary>A CIDR, or a single address.</summary>
    public static TextFormat NetworkOrAddress { get; } =
        new(
            "a network or an address",
            "a CIDR with zero host bits, such as 203.0.113.0/24, or the address of one machine",
            $"^{IpCharacters}{{2,45}}(/[0-9]{{1,3}})?$",
            "203.0.113.0/24"
        )
        {
            Accepts = text => IpText.TryParse(text, out var address) ? !MayLackPrefix(address) : Network.IsValid(text),
            Normalize = text => IpText.TryParse(text, out var address) ? $"{Cidr.Host(address)}" : text,
            Hint = Network.Hint,
        };

    /// <summary>A namespace or a network. The two are unambiguous, because only a network contains '.' or ':'.</summary>
    public static TextFormat NamespaceOrNetwork { get; } =
        new(
            "a namespace or a network",
            "the name of a namespace, a CIDR with zero host bits, or an address",
            $"^({IpCharacters}{{2,45}}(/[0-9]{{1,3}})?|[a-z0-9]([-a-z0-9]{{0,61}}[a-z0-9])?)$",
            "ingress-nginx"
        )
        {
            Accepts = text => NameFormats.DnsLabel.IsValid(text) || NetworkOrAddress.IsValid(text),
            Normalize = NetworkOrAddress.Normalize,
            Hint = text => Network.Hint(text) ?? (text.Contains('/', StringComparison.Ordinal) ? null : NameFormats.DnsLabel.Hint(text)),
        };

    public static TextFormat Interface { get; } =
        new(
            "an address with prefix",
            "an address with the prefix length of its network, such as 10.0.0.11/24",
            $"^{IpCharacters}{{2,45}}/[0-9]{{1,3}}$",
            "10.0.0.11/24"
        )
        {
            Accepts = text => Cidr.TryParse(text, out _),
            Hint = CidrHint,
        };

    public static TextFormat Mac { get; } =
        new("a MAC address", "six pairs of hex digits with colons", "^[0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){5}$", "52:54:00:aa:bb:cc")
        {
            Accepts = text => text.Any(c => c is not ('0' or ':')) && !text.All(c => c is 'f' or 'F' or ':'),
            Hint = MacHint,
        };

    public static TextFormat Uuid { get; } =
        new(
            "a UUID",
            "hex digits in groups of 8-4-4-4-12",
            "^[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}$",
            "4c4c4544-0042-3510-8053-b4c04f4d5331"
        )
        {
            // Firmware without a UUID reports all zeros or all ones, which identifies no machine.
            Accepts = text => text.Any(c => c is not ('0' or '-')) && !text.All(c => c is 'f' or 'F' or '-'),
        };

    public static bool LooksLikeAddress(string text) => text.All(c => char.IsAsciiDigit(c) || c == '.');

    private static string? GatewaysHint(IReadOnlyList<string> gateways) =>
        gateways.OrderBy(Ipv6.IsValid).ToList() is [var first, var second]
        && Ip.IsValid(first)
        && !Ipv6.IsValid(first)
        && Ipv6.IsValid(second)
            ? $"the IPv6 gateway has its own key: write gateway: {first} and gateway6: \"{second}\""
            : null;

    private static string? CidrHint(string text)
    {
        if (IpText.TryParse(text, out var address))
        {
            var prefix = text.Contains(':', StringComparison.Ordinal) ? 64 : 24;
            return $"add the prefix length, such as {address}/{prefix}";
        }

        if (LenientValueParser.FindNetwork(text) is { } meant)
        {
            return $"write {meant}";
        }

        return text.Equals("dhcp", StringComparison.OrdinalIgnoreCase) ? "remove 'addresses': a link without them uses DHCP" : null;
    }

    private static string? MacHint(string text)
    {
        var mac = LenientValueParser.FindMac(text);
        return Mac.IsValid(mac) ? $"write '{mac}'" : null;
    }

    /// <summary>Suggests a valid network. An address that does not look like the start of a network gets a single-address prefix.</summary>
    private static string? NetworkHint(string text)
    {
        if (!IpText.TryParse(text, out var address))
        {
            return LenientValueParser.FindNetwork(text) is { } meant ? $"write {meant.Network}" : null;
        }

        if (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        {
            return $"for all addresses, write {address}/0";
        }

        return MayLackPrefix(address) ? CidrHint(text) : $"add the prefix length, such as {Cidr.Host(address)}";
    }

    /// <summary>
    /// True if the address ends in zeros and so probably names a network. Treating it as a single host would lock out the rest of that
    /// network.
    /// </summary>
    private static bool MayLackPrefix(IPAddress address) =>
        address.GetAddressBytes() is [_, _, _, 0] or [_, _, _, _, _, _, _, _, 0, 0, 0, 0, 0, 0, 0, 0];

    private static string? AddressHint(string text)
    {
        if (text.Contains('/', StringComparison.Ordinal))
        {
            return "use only the address, without a prefix length";
        }

        if (text is ['[', .., ']'] && IpText.TryParse(text[1..^1], out var bare))
        {
            return $"write \"{bare}\", without brackets";
        }

        if (text.Split('%') is [var address, _] && IpText.TryParse(address, out _))
        {
            return $"write {address}";
        }

        if (!LooksLikeAddress(text))
        {
            return null;
        }

        var parts = text.Split('.');
        var hasLeadingZeros = parts.Length == 4 && parts.Any(part => part.Length > 1 && part[0] == '0');
        return hasLeadingZeros ? "write the parts without leading zeros" : "four numbers from 0 to 255 with dots";
    }
}
