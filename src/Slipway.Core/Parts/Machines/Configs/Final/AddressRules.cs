using System.Net;
using System.Net.Sockets;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>Rules about the addresses that a node gets, and those that its services choose.</summary>
internal static class AddressRules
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

    /// <summary>
    /// Since Talos 1.12 a single link or DHCP document ends the default DHCP on all links (Talos:
    /// pkg/machinery/config/container/container.go, RunDefaultDHCPOperators). In every version an item of machine.network.interfaces ends
    /// it on the links that it selects (Talos: controllers/network/operator_config.go). A blank node takes the config and never answers
    /// again.
    /// </summary>
    public static void CheckNodeAddress(ValidationContext config, RenderRequest request)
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
    private static IReadOnlyList<string> StaticAddresses(ValidationContext config) =>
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

    /// <summary>
    /// Kubelet and etcd take those of the node's addresses that pass a filter. Where none does, Talos waits for one for ever, and what runs
    /// goes on until the next boot (Talos: internal/app/machined/pkg/controllers/k8s/nodeip.go and etcd/spec.go).
    /// </summary>
    public static void CheckAddressFilters(ValidationContext config, RenderRequest request)
    {
        Filter(config.Setting("KubeNodeConfig", "nodeIP.validSubnets", "machine.kubelet.nodeIP.validSubnets"), "kubelet");
        if (config.IsControlPlane)
        {
            Filter((config.Find("cluster.etcd.advertisedSubnets"), "cluster.etcd.advertisedSubnets"), "etcd");
            Filter((config.Find("cluster.etcd.listenSubnets"), "cluster.etcd.listenSubnets"), "etcd");
        }

        void Filter((YamlNode? Value, string Path) setting, string service)
        {
            var subnets = setting.Value.Texts();
            var known = NodeNetworks.Collect([request.Node]).Concat(StaticAddresses(config).Select(Cidrs.Single).OfType<string>());
            // A node that the spec has by its name may have any address.
            if (subnets.Count == 0 || Cidrs.Single(request.Node.Address) is null || known.Any(address => Passes(address, subnets)))
            {
                return;
            }

            var message =
                $"{service} would find no address to use, and not start after the next boot: no address of the node passes "
                + string.Join(", ", subnets);
            const string expected = "a subnet with the node's address";
            if (request.Node.Interface is null)
            {
                // Every link asks for an address then, and the spec knows one of them.
                config.Warning(
                    setting.Value,
                    setting.Path,
                    $"{message}, as far as the spec knows",
                    expected,
                    "name the node's interface in the spec"
                );
            }
            else
            {
                config.Error(
                    setting.Value,
                    setting.Path,
                    message,
                    expected,
                    "a subnet with ! takes away from those before it, and adds none"
                );
            }
        }
    }

    /// <summary>Goes through the list as Talos does: each subnet adds addresses, or with <c>!</c> takes them away again.</summary>
    private static bool Passes(string address, IEnumerable<string> subnets)
    {
        var passes = false;
        foreach (var subnet in subnets)
        {
            if (
                Cidrs.TryParse(subnet.TrimStart('!'), out var outer)
                && Cidrs.TryParse(address, out var inner)
                && Cidrs.Contains(outer, inner)
            )
            {
                passes = !subnet.StartsWith('!');
            }
        }

        return passes;
    }

    /// <summary>The part of a config that ends the default DHCP.</summary>
    private sealed record Cause(YamlNode At, string Path, string Message, string Fix, bool HitsAllLinks);
}
