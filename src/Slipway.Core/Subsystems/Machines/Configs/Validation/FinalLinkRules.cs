using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks for links and routes that Talos accepts but the kernel or Cilium cannot use.</summary>
internal static class FinalLinkRules
{
    public static void Check(ValidationContext config, RenderRequest request)
    {
        var network = NodeNetworkReader.Read(config.Documents, request.Node.Address);
        foreach (var link in network.Links)
        {
            CheckName(config, network, link);
            CheckGateways(config, link);
        }

        CheckWayOut(config, network, request.Node);
        CiliumDeviceRules.Check(config, network, request);
        AccelerationRules.Check(config, network, request);
    }

    /// <summary>
    /// Checks the link's name, which Talos passes to the kernel unchanged. A NIC is exempt from the length limit, because its name may be
    /// an altname.
    /// </summary>
    private static void CheckName(ValidationContext config, NodeNetwork network, NetworkLink link)
    {
        if (link.IsSelected)
        {
            return;
        }

        if (link.Kind != LinkKind.Nic && link.Name.Length > DeclaredNetwork.LongestLinkName)
        {
            config.Error(
                link.Place,
                Path(link),
                $"the link name {link.Name} has {link.Name.Length} characters, and Linux would refuse to create the link",
                $"at most {DeclaredNetwork.LongestLinkName}",
                Shortened(network, link) is { } name ? $"this VLAN is named {name}" : "choose a shorter name"
            );
        }
        else if (link.Kind == LinkKind.Nic && Shortened(network, link) is { } name)
        {
            config.Error(link.Place, Path(link), $"there is no link {link.Name}: the VLAN has a shorter name", name);
        }
    }

    /// <summary>Finds the real, shortened name of a VLAN that is written as PARENT.ID.</summary>
    private static string? Shortened(NodeNetwork network, NetworkLink link)
    {
        return network.Links.FirstOrDefault(vlan => vlan.Name != link.Name && FullName(vlan) == link.Name)?.Name;

        static string? FullName(NetworkLink vlan)
        {
            var dot = vlan.Name.LastIndexOf('.');
            return vlan is { Kind: LinkKind.Vlan, Lower: [var parent] } && dot > 0 ? parent + vlan.Name[dot..] : null;
        }
    }

    /// <summary>
    /// Warns about a gateway outside the link's networks. This is not an error, because the platform or the kernel command line may add
    /// addresses to the link.
    /// </summary>
    private static void CheckGateways(ValidationContext config, NetworkLink link)
    {
        foreach (var gateway in link.Routes.Select(route => route.Gateway).Distinct())
        {
            if (gateway is not null && link is { UsesDhcp: false, Addresses.Count: > 0 } && !link.IsNeighbor(gateway))
            {
                config.Warning(
                    link.Place,
                    Path(link),
                    $"gateway {gateway} is in no network of {link.Name}, and Linux would refuse its routes",
                    "a gateway on the link",
                    $"add a route to {NetworkSettings.ParseRange($"{gateway}")} without a gateway"
                );
            }
        }
    }

    /// <summary>
    /// Warns about a missing IPv4 default route, without which a /32 or /31 address reaches no other machine. IPv6 is not checked, because
    /// it has router advertisements.
    /// </summary>
    private static void CheckWayOut(ValidationContext config, NodeNetwork network, NodeSpec node)
    {
        if (network.Links.Any(link => link.Dhcp4 || link.Routes.Any(route => route is { IsDefault: true, Destination.IsIpv6: false })))
        {
            return;
        }

        foreach (var link in network.Links.Where(link => link.HasCable && link.Routes.All(route => route.Destination.IsIpv6)))
        {
            var own = link.Addresses.Where(address => address is { IsIpv6: false, IsGlobal: true }).ToList();
            if (own.Count > 0 && own.TrueForAll(address => address.Prefix >= 31))
            {
                config.Warning(
                    link.Place,
                    Path(link),
                    $"{node.Name} has the address {own[0]} and no gateway: it would not reach other machines",
                    "a default route",
                    "set 'gateway' next to the addresses; with a /32 address, the gateway may be in any network"
                );
            }
            else if (own.Count > 0 && link.Routes.Any(route => route.IsDefault))
            {
                config.Warning(
                    link.Place,
                    Path(link),
                    $"{node.Name} has the address {own[0]}, but a default route only for IPv6: IPv4 would not leave {own[0].Network}",
                    "a gateway for each family",
                    "set the IPv4 router as 'gateway' and the IPv6 router as 'gateway6'"
                );
            }
        }
    }

    private static string Path(NetworkLink link) =>
        link.Place?.Find("kind").Text() is { } kind ? $"{kind}/{link.Place.Find("name").Text()}" : "machine.network.interfaces";
}
