using System.Net;
using Slipway.Core.Doctor;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Observing;

/// <summary>Builds the model of a node's network from what the node reports.</summary>
internal static class LiveNetwork
{
    /// <param name="detail">The node's details, which provide the routes.</param>
    /// <param name="settings">The settings of the config that the node runs.</param>
    public static NodeNetwork Read(NodeObservation seen, NodeDetail detail, NetworkSettings settings, string address) =>
        new([.. seen.Links.Select(link => Read(link, seen, detail))], settings with { HasDefaultDhcp = false }, address);

    /// <summary>
    /// Returns the desired network with the links' current names, and with their current addresses in place of unknown DHCP leases.
    /// </summary>
    public static NodeNetwork WithLeases(NodeNetwork wanted, NodeObservation seen, string address)
    {
        var named = wanted.Links.Select(link => link with { Name = Resolve(link.Name), Lower = [.. link.Lower.Select(Resolve)] }).ToList();
        var live = seen.Links.Where(link => link.Up).Select(link => Read(link, seen, NodeDetail.Nothing)).ToList();
        // A link selector may match any NIC that is not configured by name.
        var unnamed =
            wanted.Settings.HasDefaultDhcp && !wanted.Links.Any(link => link.IsSelected)
                ? live.Where(link => link.Kind == LinkKind.Nic && named.TrueForAll(other => other.Name != link.Name))
                : [];
        var links = named.Concat(unnamed.Select(link => new NetworkLink(link.Name, link.Kind) { Dhcp4 = true }));
        return new NodeNetwork([.. links.Select(Lease)], wanted.Settings, address);

        string Resolve(string name) => seen.Links.FirstOrDefault(link => link.AltNames.Contains(name))?.Name ?? name;

        NetworkLink Lease(NetworkLink link)
        {
            var now = live.Find(other => other.Name == link.Name)?.Addresses ?? [];
            return link with { Addresses = [.. link.Addresses.Union(now.Where(own => own.IsIpv6 ? link.Dhcp6 : link.Dhcp4))] };
        }
    }

    private static NetworkLink Read(LinkObservation link, NodeObservation seen, NodeDetail detail) =>
        new(link.Name, Kind(link))
        {
            Mtu = link.Mtu,
            Addresses = [.. link.Addresses.Select(NetworkSettings.ParseRange).OfType<Cidr>().Where(own => own.IsGlobal)],
            Routes =
            [
                .. (detail.Routes ?? []).Where(route => route.Link == link.Name).Select(ParseRoute).OfType<NetworkRoute>().Distinct(),
            ],
            Lower = [.. seen.Links.Where(other => link.RestsOn(other)).Select(other => other.Name)],
        };

    private static NetworkRoute? ParseRoute(RouteObservation route)
    {
        if (!Cidr.TryParse(route.Destination, out var destination))
        {
            return null;
        }

        var gateway = IPAddress.TryParse(route.Gateway, out var address) ? address : null;
        return new NetworkRoute(destination, gateway);
    }

    private static LinkKind Kind(LinkObservation link) =>
        link.Kind switch
        {
            "" => LinkKind.Nic,
            "vlan" => LinkKind.Vlan,
            "bond" => LinkKind.Bond,
            "bridge" => LinkKind.Bridge,
            "wireguard" => LinkKind.WireGuard,
            _ => LinkKind.Inner,
        };
}
