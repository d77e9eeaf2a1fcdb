using System.Net;
using System.Net.Sockets;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks the addresses that a node gets, and those that its services choose.</summary>
internal static class AddressRules
{
    /// <summary>The shared address space of RFC 6598.</summary>
    private static readonly Cidr s_sharedSpace = new(IPAddress.Parse("100.64.0.0"), 10);

    /// <summary>
    /// The VPN extensions that give the node an additional address, each with its range; null if the operator chooses the range.
    /// </summary>
    private static readonly (string Name, Cidr? Range)[] s_overlays =
    [
        ("tailscale", s_sharedSpace),
        ("netbird", s_sharedSpace),
        ("nebula", null),
        ("zerotier", null),
    ];

    /// <summary>
    /// Checks that the node keeps an address, because a blank node would accept the config and never respond again. Since Talos 1.12, any
    /// link or DHCP document disables the default DHCP on all links (Talos: pkg/machinery/config/container/container.go,
    /// RunDefaultDHCPOperators). In every version, an item of machine.network.interfaces disables it on the links that it selects (Talos:
    /// controllers/network/operator_config.go).
    /// </summary>
    public static void CheckNodeAddress(ValidationContext config, RenderRequest request)
    {
        var network = NodeNetworkReader.Read(config.Documents, request.Node.Address);
        var own = IpText.TryParse(request.Node.Address, out var address) ? address : null;
        var lease = request.Node.MaintenanceAddress ?? request.Node.Address;
        if (LostAddress.Find(request.Node, network) is { Link.Place: { } place } lost)
        {
            // The spec's validation already warns about addresses under 'interface'.
            if (request.Node.Interface is not ({ Addresses.Count: > 0 } or { Vlan.Addresses.Count: > 0 }))
            {
                config.Warning(place, lost.Link.Name, lost.Problem, hint: lost.Fix);
            }

            return;
        }

        // DHCPv6 is of no use to a node that is reached by IPv4.
        var asks = network.Links.Any(link => link.Dhcp4 || (link.Dhcp6 && own?.AddressFamily != AddressFamily.InterNetwork));
        if (asks || FindCause(config, network) is not { } cause)
        {
            return;
        }

        var addresses = network.Links.Where(link => link.HasCable).SelectMany(link => link.Addresses).ToList();
        // The config passes if a link has the node's address. Any address is accepted for a node that is reached by DNS name, or by
        // loopback in a simulation, because those never appear on a link.
        if (addresses.Exists(other => own is null || IPAddress.IsLoopback(own) || other.Address.Equals(own)))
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
            // Only warn: the node may be behind a NAT, or another link may still use DHCP.
            config.Warning(
                cause.At,
                cause.Path,
                $"{cause.Message}, and no link has the address {request.Node.Address}: {request.Node.Name} may become unreachable",
                hint: addresses is [var first, ..] ? $"{hint}; {LostAddress.DescribeSteps(lease, first.Address)}" : hint
            );
        }
    }

    private static Cause? FindCause(ValidationContext config, NodeNetwork network)
    {
        if (config.Documents.FirstOrDefault(NodeNetworkReader.EndsDefaultDhcp) is { } first)
        {
            var message = $"{first.Label} disables DHCP on every link without its own DHCPv4Config";
            return new Cause(first.Root, first.Label, message, "add a DHCPv4Config for it", HitsAllLinks: true);
        }

        var items = config.Find("machine.network.interfaces").Maps().ToList();
        var all = items.Find(SelectsAllLinks);
        return (all ?? items.Find(LacksAddress)) is { } found
            ? new Cause(
                found,
                "machine.network.interfaces",
                "an interface without 'dhcp: true' does not use DHCP",
                "add 'dhcp: true'",
                HitsAllLinks: all is not null
            )
            : null;

        // Do not report an interface with an explicit "dhcp: false", because the user disabled DHCP on purpose.
        bool LacksAddress(YamlMappingNode item) =>
            item.Find("dhcp").IsNil()
            && network.Links.FirstOrDefault(link => ReferenceEquals(link.Place, item)) is { HasCable: true, Addresses.Count: 0 } bare
            && !network.Links.Any(upper => upper.Lower.Contains(bare.Name) && upper.Addresses.Count > 0);
    }

    private static bool SelectsAllLinks(YamlMappingNode item) =>
        item.Find("deviceSelector") is YamlMappingNode { Children.Count: 1 } selector && Scalars.IsTrue(selector.Find("physical"));

    /// <summary>
    /// Checks that a node address passes the subnet filters of the kubelet and etcd. If none does, Talos waits forever for one, and running
    /// services continue only until the next boot (Talos: internal/app/machined/pkg/controllers/k8s/nodeip.go and etcd/spec.go).
    /// </summary>
    public static void CheckAddressFilters(ValidationContext config, RenderRequest request)
    {
        var network = NodeNetworkReader.Read(config.Documents, request.Node.Address);
        // A node that the spec addresses by DNS name may have any IP address.
        if (network.HasUnknownLease || (network.UsesDhcp && !IpText.TryParse(request.Node.Address, out _)))
        {
            return;
        }

        Filter(config.Setting("KubeNodeConfig", "nodeIP.validSubnets", "machine.kubelet.nodeIP.validSubnets"), "kubelet");
        if (config.IsControlPlane)
        {
            Filter((config.Find("cluster.etcd.advertisedSubnets"), "cluster.etcd.advertisedSubnets"), "etcd");
            Filter((config.Find("cluster.etcd.listenSubnets"), "cluster.etcd.listenSubnets"), "etcd");
        }

        void Filter((YamlNode? Value, string Path) setting, string service)
        {
            var subnets = setting.Value.Texts();
            if (subnets.Count == 0 || network.Filter(subnets).Count > 0)
            {
                return;
            }

            var message =
                $"{service} would find no address to use, and not start after the next boot: no address of the node passes "
                + string.Join(", ", subnets);
            const string expected = "a subnet with the node's address";
            if (request.Node.Interface is null)
            {
                // Only warn: DHCP or the platform assigns the addresses, and the spec knows only one of them.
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
                var hint = config.IsGenerated(setting.Value!)
                    ? "give the node a privateInterface in network.privateCIDRs"
                    : "a subnet with ! only excludes addresses from the subnets before it, and adds none";
                config.Error(setting.Value, setting.Path, message, expected, hint);
            }
        }
    }

    /// <summary>
    /// Warns if cluster traffic may move into a VPN. Without subnets, the kubelet and etcd use the node's lowest address, even a VPN
    /// address (siderolabs/extensions#337).
    /// </summary>
    public static void CheckOverlayNetworks(ValidationContext config, RenderRequest request)
    {
        var extensions = NodeImage.Select(request.Spec, request.Node).Extensions;
        var services = config.Documents.Where(document => document.Kind == "ExtensionServiceConfig").Select(document => document.Name);
        foreach (var (name, range) in s_overlays.Where(overlay => extensions.Contains(overlay.Name) || services.Contains(overlay.Name)))
        {
            var network = NodeNetworkReader.Read(config.Documents, request.Node.Address);
            var isBound = network.Settings.KubeletSubnets.Count > 0 && (!config.IsControlPlane || network.Settings.EtcdSubnets.Count > 0);
            // Do not warn if the node's lowest address sorts before the VPN's range, or is inside it. In the second case the operator has
            // chosen the VPN on purpose.
            var comesFirst =
                range is not null
                && network.Filter(["0.0.0.0/0"]) is [var lowest, ..]
                && (range.Contains(lowest) || lowest.GetAddressBytes().AsSpan().SequenceCompareTo(range.Address.GetAddressBytes()) < 0);
            if (!isBound && !comesFirst)
            {
                config.Add(
                    request.AtSpecKey(
                        Severity.Warning,
                        "talos.extensions",
                        $"{name} gives the node another address{(range is null ? "" : $" in {range}")}; kubelet and etcd take the "
                            + "node's lowest address, so the cluster's traffic may move into that VPN",
                        null,
                        "list the networks for the cluster's own traffic in network.privateCIDRs"
                    )
                );
            }
        }
    }

    /// <summary>The part of a config that disables the default DHCP.</summary>
    private sealed record Cause(YamlNode At, string Path, string Message, string Fix, bool HitsAllLinks);
}
