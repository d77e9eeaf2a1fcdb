using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Slipway.Xdp;
using Slipway.Xdp.Attaching;

namespace Slipway.Agent.Configuration;

/// <summary>Reads interfaces, ports and addresses.</summary>
internal static partial class ConfigReader
{
    private const int LongestInterfaceName = 15;

    private static bool TryInterface(ConfigValue value, [MaybeNullWhen(false)] out InterfaceConfig result)
    {
        result = ConfigSection.Read<InterfaceConfig?>(value, null, section =>
        {
            section.RequireOneOf("name", "mac");
            return new InterfaceConfig
            {
                Name = section.Value<string?>("name", null, TryInterfaceName),
                Mac = section.Value<string?>("mac", null, TryMac),
                Slot = section.Choice("slot", SlotPolicy.Own),
            };
        });
        return result is not null;
    }

    private static bool TryInterfaceName(ConfigValue value, out string? result)
    {
        result = value.Text;
        return (
                result.Length is > 0 and <= LongestInterfaceName
                && result is not ("." or "..")
                && result.All(letter => letter is > ' ' and <= '~' and not ('/' or ':'))
            ) || value.Refuse($"the name of an interface: 1 to {LongestInterfaceName} ASCII characters without space, slash or colon");
    }

    private static bool TryMac(ConfigValue value, out string? result)
    {
        result = value.Text.Replace('-', ':').ToLowerInvariant();
        return (result.Length == 17 && PhysicalAddress.TryParse(result, out _)) || value.Refuse("a MAC address such as 52:54:00:12:34:56");
    }

    private static bool TryPort(ConfigValue value, [MaybeNullWhen(false)] out PortConfig result)
    {
        result = ConfigSection.Read<PortConfig?>(value, null, section =>
        {
            section.Require("ports", "role");
            var ports = section.Value<PortRange?>("ports", null, TryPorts);
            var role = section.Choice("role", PortRole.None, PortConfig.Roles);
            if (ports is null || role == PortRole.None)
            {
                return null;
            }

            if (PortConfig.ProtocolOf(role) is { } protocol && protocol != ports.Protocol)
            {
                section.Report($"{EnumNames.Format(role)} does not speak {EnumNames.Format(ports.Protocol)}", EnumNames.Format(protocol));
            }

            return new PortConfig { Ports = ports, Role = role };
        });
        return result is not null;
    }

    private static bool TryPorts(ConfigValue value, [MaybeNullWhen(false)] out PortRange result) =>
        PortRange.TryParse(value.Text, out result) || value.Refuse("ports and a protocol, such as \"8001/udp\" or \"8899-8900/tcp\"");

    private static bool TryAddress(ConfigValue value, [MaybeNullWhen(false)] out IPAddress result) =>
        Addresses.TryParse(value.Text, out result) || value.Refuse("an IPv4 or IPv6 address");

    private static bool TryNetwork(ConfigValue value, out IPNetwork result)
    {
        result = default;
        var parts = value.Text.Split('/');
        if (!Addresses.TryParse(parts[0], out var address) || parts.Length > 2)
        {
            return value.Refuse("an address or a network such as 192.0.2.0/24");
        }

        var longest = address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128;
        if (
            !byte.TryParse(parts.ElementAtOrDefault(1) ?? $"{longest}", NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            || length > longest
        )
        {
            return value.Refuse("an address or a network such as 192.0.2.0/24");
        }

        var first = Addresses.Masked(address, length);
        result = new IPNetwork(first, length);
        if (!first.Equals(address))
        {
            value.Report($"found {value.Found}, whose address has bits beyond the prefix", $"\"{result}\"");
        }

        return true;
    }
}
