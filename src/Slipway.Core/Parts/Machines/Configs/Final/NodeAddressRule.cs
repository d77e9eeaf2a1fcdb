using System.Net;
using System.Net.Sockets;
using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Since Talos 1.12 a single link or DHCP document ends the default DHCP on all links (Talos: pkg/machinery/config/container/container.go,
/// RunDefaultDHCPOperators). In every version an item of machine.network.interfaces ends it on the links that it selects (Talos:
/// controllers/network/operator_config.go). A blank node takes the config and never answers again.
/// </summary>
internal sealed class NodeAddressRule : IFinalConfigRule
{
    private static readonly string[] s_dhcp = ["DHCPv4Config", "DHCPv6Config"];

    private static readonly string[] s_links =
    [
        "LinkConfig",
        "VLANConfig",
        "BondConfig",
        "BridgeConfig",
        "DummyLinkConfig",
        "WireguardConfig",
        "VethConfig",
        "VRFConfig",
    ];

    /// <summary>Links without a cable: an address on one reaches nobody.</summary>
    private static readonly string[] s_inner = ["DummyLinkConfig", "WireguardConfig", "VethConfig", "VRFConfig"];

    public void Check(ValidationContext config, RenderRequest request)
    {
        var own = request.Node.Address;
        if (FindCause(config) is not { } cause || AsksForAddress(config, own))
        {
            return;
        }

        var addresses = StaticAddresses(config);
        // A name, or an address on this machine as a rehearsal gives them, is on no link of the config.
        if (
            addresses.Contains(own) || (addresses.Count > 0 && (!IPAddress.TryParse(own, out var address) || IPAddress.IsLoopback(address)))
        )
        {
            return;
        }

        var hint = $"set the node's interface in the spec, or {cause.Fix}";
        if (addresses.Count == 0 && cause.HitsAllLinks)
        {
            config.Error(
                cause.At,
                cause.Path,
                $"{cause.Message}, and no link has an address: {request.Node.Name} would become unreachable",
                "DHCP or an address on a link with a cable",
                hint
            );
        }
        else
        {
            // Behind a NAT the node has another address than the one that it is reached at. Or another link still has DHCP.
            config.Warning(
                cause.At,
                cause.Path,
                $"{cause.Message}, and no link has the address {own}: {request.Node.Name} may become unreachable",
                hint: hint
            );
        }
    }

    /// <summary>The addresses, without prefix length, that the config gives to links with a cable.</summary>
    public static IReadOnlyList<string> StaticAddresses(ValidationContext config) =>
        [
            .. config
                .Documents.Where(document => s_links.Contains(document.Kind) && !s_inner.Contains(document.Kind) && document.Name != "lo")
                .Select(document => document.Root)
                .Concat(Interfaces(config))
                .SelectMany(Addresses),
        ];

    private static Cause? FindCause(ValidationContext config)
    {
        if (config.Documents.FirstOrDefault(document => s_links.Contains(document.Kind) || s_dhcp.Contains(document.Kind)) is { } first)
        {
            var message = $"{first.Label} disables DHCP on every link without its own DHCPv4Config";
            return new Cause(first.Root, first.Label, message, "add a DHCPv4Config for it", HitsAllLinks: true);
        }

        var all = Interfaces(config).FirstOrDefault(SelectsAllLinks);
        return (all ?? Interfaces(config).FirstOrDefault(LacksAddress)) is { } item
            ? new Cause(
                item,
                "machine.network.interfaces",
                "an interface without 'dhcp: true' does not use DHCP",
                "add 'dhcp: true'",
                HitsAllLinks: all is not null
            )
            : null;
    }

    /// <summary>DHCPv6 is of no use to a node that is reached by IPv4.</summary>
    private static bool AsksForAddress(ValidationContext config, string own)
    {
        var isIPv4 = IPAddress.TryParse(own, out var address) && address.AddressFamily == AddressFamily.InterNetwork;
        return Interfaces(config).Any(UsesDhcp)
            || config.Documents.Any(document => document.Kind == "DHCPv4Config" || (document.Kind == "DHCPv6Config" && !isIPv4));
    }

    private static bool SelectsAllLinks(YamlMappingNode item) =>
        item.Find("deviceSelector") is YamlMappingNode { Children.Count: 1 } selector && Scalars.IsTrue(selector.Find("physical"));

    private static bool LacksAddress(YamlMappingNode item) =>
        // An explicit "dhcp: false" is deliberate.
        item.Find("dhcp").IsNil()
        && !Addresses(item).Any()
        && !Scalars.IsTrue(item.Find("ignore"))
        && !Scalars.IsTrue(item.Find("dummy"))
        && item.Find("wireguard").IsNil();

    private static IEnumerable<YamlMappingNode> Interfaces(ValidationContext config) =>
        config.Find("machine.network.interfaces").Maps().Where(item => item.Find("interface").Text() != "lo");

    private static bool UsesDhcp(YamlMappingNode item) => Scalars.IsTrue(item.Find("dhcp")) || Vlans(item).Any(UsesDhcp);

    private static IEnumerable<string> Addresses(YamlMappingNode link) =>
        (link.Find("addresses") as YamlSequenceNode ?? [])
            .Select(item => item.Text() ?? (item as YamlMappingNode)?.Find("address").Text())
            .Append(link.Find("cidr").Text())
            .OfType<string>()
            .Select(address => address.Split('/')[0])
            .Concat(Vlans(link).SelectMany(Addresses));

    private static IEnumerable<YamlMappingNode> Vlans(YamlMappingNode item) => item.Find("vlans").Maps();

    /// <summary>The part of a config that ends the default DHCP.</summary>
    private sealed record Cause(YamlNode At, string Path, string Message, string Fix, bool HitsAllLinks);
}
