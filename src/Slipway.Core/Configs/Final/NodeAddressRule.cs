using System.Net;
using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Since Talos 1.12 a single document about any link ends DHCP on all links that have no document of their own (Talos:
/// pkg/machinery/config/container/container.go, RunDefaultDHCPOperators). A blank node takes the config and never answers again.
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
        var first = config.Documents.FirstOrDefault(document => s_links.Contains(document.Kind));
        if (first is null || config.Documents.Any(document => s_dhcp.Contains(document.Kind)))
        {
            return;
        }

        if (Interfaces(config).Any(UsesDhcp))
        {
            return;
        }

        var addresses = StaticAddresses(config);
        var own = request.Node.Address;
        // A name, or an address on this machine as a rehearsal gives them, is on no link of the config.
        if (
            addresses.Contains(own) || (addresses.Count > 0 && (!IPAddress.TryParse(own, out var address) || IPAddress.IsLoopback(address)))
        )
        {
            return;
        }

        const string hint = "set the node's interface in the spec, or add a DHCPv4Config for it";
        var message = $"{first.Label} disables DHCP on every link without its own document";
        if (addresses.Count == 0)
        {
            config.Error(
                first.Root,
                first.Label,
                $"{message}, and no link has an address: {request.Node.Name} would become unreachable",
                "DHCP or an address on a link with a cable",
                hint
            );
        }
        else
        {
            // Behind a NAT the node has another address than the one that it is reached at.
            config.Warning(
                first.Root,
                first.Label,
                $"{message}, and no link has the address {own}: {request.Node.Name} may become unreachable",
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
}
