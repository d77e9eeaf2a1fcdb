using System.Net;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Resources;

/// <summary>A node's simulated addresses and routes, in addition to the loopback address on which it really listens.</summary>
internal static class NodeAddressing
{
    /// <summary>
    /// Lists the links with addresses. An unconfigured machine gets them from META and the hosting provider. A configured machine gets them
    /// from its config, ignoring links that do not exist.
    /// </summary>
    public static IReadOnlyList<HostedLink> Links(RehearsedNode node)
    {
        if (node.Active is not { } config)
        {
            return Blank(node);
        }

        var names = NodeLinks.Names(node);
        var leased = config
            .DocumentsOf("DHCPv4Config")
            .Select(document => new HostedLink(NodeLinks.Resolve(node, document.TextAt("name")) ?? "") { IsLeased = true });
        var links = NodeLinks.Settings(node).Select(link => Read(link.Name, link.Settings)).Concat(leased);
        return [.. links.Where(link => names.Contains(link.Name) && (link.IsLeased || link.Addresses.Count > 0)).Select(WithLease)];

        HostedLink WithLease(HostedLink link) =>
            link is { IsLeased: true, Addresses.Count: 0 }
                ? node.Info.Hardware.Hosted.FirstOrDefault(hosted => hosted.Name == link.Name && hosted.IsLeased) ?? link
                : link;
    }

    /// <summary>
    /// Lists the links of an unconfigured machine. The boot medium's network settings are lost once the machine boots from disk.
    /// </summary>
    public static IReadOnlyList<HostedLink> Blank(RehearsedNode node) =>
        [
            .. MetaNetwork
                .Read(node.Disk.Meta, node.Info.Hardware, node.Traits.Version)
                .UnionBy(
                    node.Info.Hardware.Hosted.Where(link => node.Booted.Image is null || (link.IsLeased && IsNic(node, link.Name))),
                    link => link.Name
                ),
        ];

    /// <summary>The link with the loopback address: the first NIC, or a bond or VLAN on top of it.</summary>
    public static string FindMainLink(RehearsedNode node)
    {
        var first = node.Info.Hardware.Links[0].Name;
        var bond = NodeLinks.Bonds(node).FirstOrDefault(bond => bond.Members.Contains(first)).Name ?? first;
        return Links(node).Any(own => own.Name == bond)
            ? bond
            : NodeLinks.Vlans(node).FirstOrDefault(vlan => vlan.Parent == bond).Name ?? bond;
    }

    /// <summary>
    /// Returns the address at which the machine is reachable with its current network. A link with static addresses loses its DHCP lease.
    /// </summary>
    public static IPAddress FindAddress(RehearsedNode node)
    {
        var info = node.Info;
        var links = Links(node);
        var main = FindMainLink(node);
        var hasDhcp = links.Any(link => link.Name == main && link.IsLeased);
        var own = links
            .SelectMany(link => link.Addresses)
            .Select(text => IPAddress.TryParse(text.Split('/')[0], out var address) ? address : IPAddress.None)
            .ToList();
        if (info.Static is { } standIn && (own.Count > 0 || main != info.Hardware.Links[0].Name))
        {
            return standIn;
        }

        return hasDhcp || own.Contains(info.Lease) ? info.Lease : own.Find(IPAddress.IsLoopback) ?? info.Lease;
    }

    /// <summary>
    /// Lists the link's routes, except those that Linux rejects because the gateway is not on the link (net/ipv4/fib_semantics.c,
    /// fib_check_nh).
    /// </summary>
    public static IEnumerable<(string Destination, string? Gateway)> Routes(HostedLink link)
    {
        var onLink = link.Addresses.Concat(link.Routes.Where(route => route.Gateway is null).Select(route => route.Destination)).ToList();
        return link.Routes.Where(route =>
            !IPAddress.TryParse(route.Gateway, out var gateway)
            || gateway.IsIPv6LinkLocal
            || link.IsLeased
            || onLink.Exists(range => IPNetwork.TryParse(range, out var network) && network.Contains(gateway))
        );
    }

    private static bool IsNic(RehearsedNode node, string name) => node.Info.Hardware.Links.Any(nic => nic.Name == name);

    private static HostedLink Read(string name, YamlNode link) =>
        new(name)
        {
            IsLeased = link.FlagAt("dhcp"),
            Addresses =
            [
                .. link.TextsAt("addresses"),
                .. link.ItemsAt("addresses").Select(item => item.TextAt("address")).Append(link.TextAt("cidr")).OfType<string>(),
            ],
            Routes =
            [
                .. link.ItemsAt("routes")
                    .Select(route => (route.TextAt("destination") ?? route.TextAt("network") ?? "", route.TextAt("gateway"))),
            ],
        };
}
