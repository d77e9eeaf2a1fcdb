using System.Net;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the gateways and routes of a node's interfaces.</summary>
internal static class RouteRules
{
    /// <summary>
    /// Checks that each gateway is directly reachable on its link, and that each address family has at most one default gateway.
    /// </summary>
    public static void CheckGateways(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            var families = new HashSet<bool>();
            foreach (var link in SpecNetworks.WithVlan(node.Find("interface")))
            {
                foreach (var gateway in new[] { link.Find("gateway"), link.Find("gateway6") }.OfType<SpecValue>())
                {
                    var isIpv6 = gateway.Text.Contains(':', StringComparison.Ordinal);
                    if (!families.Add(isIpv6))
                    {
                        findings.Error(
                            gateway,
                            $"a second default gateway for {Family(isIpv6)}",
                            "one for each family, on the link or on its VLAN",
                            "list other networks under 'routes'"
                        );
                    }

                    CheckGateway(gateway, link, findings);
                }
            }

            foreach (var link in SpecNetworks.Links(node))
            {
                CheckRoutes(link, findings);
            }
        }
    }

    private static void CheckRoutes(SpecValue link, SpecFindings findings)
    {
        foreach (var route in link.ItemsOf("routes"))
        {
            if (link.ItemsOf("addresses").Count == 0 && link.Find("addresses") is not { IsWhole: false })
            {
                var hint = HasStaticVlan(link)
                    ? "move routes under vlan, next to its addresses"
                    : "with DHCP the server provides the routes";
                findings.Error(route, "a route without static addresses", "static addresses", hint);
            }
            else if (route.Find("destination") is not { } at || !Cidr.TryParse(at.Text, out var destination))
            {
                continue;
            }
            else if (destination.Address.GetAddressBytes().All(part => part == 0))
            {
                findings.Error(
                    at,
                    $"a route to {destination}",
                    "a smaller network",
                    $"interface.gateway{(destination.IsIpv6 ? "6" : "")} sets the default route"
                );
            }
            else if (route.Find("gateway") is { } gateway && gateway.Text.Contains(':', StringComparison.Ordinal) != destination.IsIpv6)
            {
                findings.Error(gateway, $"gateway {gateway.Text} for {destination}", $"an {Family(destination.IsIpv6)} address");
            }
            else if (route.Find("gateway") is { } router)
            {
                CheckGateway(router, link, findings);
            }
        }
    }

    private static void CheckGateway(SpecValue gateway, SpecValue link, SpecFindings findings)
    {
        if (link.Find("addresses") is { IsWhole: false } || !IpText.TryParse(gateway.Text, out var address))
        {
            return;
        }

        var all = SpecNetworks.Read(link.Find("addresses")).Select(entry => entry.Cidr).ToList();
        var host = Cidr.Host(address);
        var own = all.FindAll(cidr => cidr.IsIpv6 == host.IsIpv6);
        if (all.Count == 0)
        {
            findings.Error(
                gateway,
                "a gateway without static addresses",
                "static addresses",
                HasStaticVlan(link)
                    ? "move it under vlan, next to its addresses"
                    : "remove the key: with DHCP the server provides the gateway"
            );
        }
        else if (own.Exists(cidr => cidr.Address.Equals(address)))
        {
            findings.Error(gateway, $"gateway {address} is the node's own address", "the address of the router");
        }
        else if (own.Count == 0 && !address.IsIPv6LinkLocal)
        {
            findings.Error(gateway, $"gateway {address} on a link without an {Family(host.IsIpv6)} address", "an address of its family");
        }
        else if (!address.IsIPv6LinkLocal && !own.Exists(cidr => cidr.Prefix == cidr.Bits || cidr.Contains(address)) && !IsOnLink(address))
        {
            // A /32 or /128 address always has its gateway outside its network. With a shorter prefix, such a gateway is usually a typo.
            findings.Error(
                gateway,
                $"gateway {address} is in none of the networks {string.Join(", ", own.Select(cidr => cidr.Network))}",
                "an address in one of them",
                $"if the router really is on this link, add an on-link route next to the addresses: routes: [{{destination: \"{host}\"}}]"
            );
        }

        bool IsOnLink(IPAddress router) =>
            link.ItemsOf("routes")
                .Any(route =>
                    route.Find("gateway") is null && Cidr.TryParse(route.TextOf("destination") ?? "", out var to) && to.Contains(router)
                );
    }

    /// <summary>
    /// True if the link has a VLAN with static addresses. The path is checked first, because a VLAN itself has no 'vlan' key.
    /// </summary>
    private static bool HasStaticVlan(SpecValue link) =>
        !link.Path.EndsWith(".vlan", StringComparison.Ordinal) && link.ItemsOf("vlan", "addresses").Count > 0;

    private static string Family(bool isIpv6) => isIpv6 ? "IPv6" : "IPv4";
}
