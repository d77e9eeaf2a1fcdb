using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec;

/// <summary>
/// Derives a node's network from the keys of cluster.yaml. The built-in patches in the talos-patches directory write the same network into
/// the machine config.
/// </summary>
internal static class DeclaredNetwork
{
    /// <summary>Linux's IFNAMSIZ, without the terminating null byte.</summary>
    public const int LongestLinkName = 15;

    /// <summary>A plan asks for each node's network many times, and a node is used with few different cluster settings.</summary>
    private static readonly ConditionalWeakTable<NodeSpec, ConcurrentDictionary<(NetworkSpec, bool), NodeNetwork>> s_derived = [];

    /// <summary>Returns the network that the node has without any patches or base config.</summary>
    /// <param name="classic">True for machine.network.interfaces, false for the documents of Talos 1.12.</param>
    public static NodeNetwork Read(NodeSpec node, NetworkSpec network, bool classic) =>
        s_derived.GetOrCreateValue(node).GetOrAdd((network, classic), _ => Derive(node, network, classic));

    /// <summary>
    /// Chooses the link for <see cref="NetworkSpec.VirtualIp"/>: the link whose subnet contains the address. If the subnets are unknown
    /// because of DHCP, a private address goes on the private link, and any other on the main link. Returns null for a worker, or if the
    /// spec has no virtual IP.
    /// </summary>
    public static (InterfaceSpec Interface, bool IsVlan)? VirtualIpPlace(NodeSpec node, NetworkSpec network)
    {
        if (node.Role != NodeRole.ControlPlane || network.VirtualIp is not { } address)
        {
            return null;
        }

        var isPrivate = Parse(network.PrivateCidrs).Exists(range => range.Contains(address));
        var places =
            from link in node.Interfaces
            from keys in new ILinkAddressing?[] { link.Vlan, link }.OfType<ILinkAddressing>()
            // Skip a VLAN's parent link if it has no static address, because such a link does not use DHCP either.
            where keys is VlanSpec || (!node.SharesLink(link) && link is not { Vlan: not null, Addresses.Count: 0 })
            orderby new NetworkLink("", LinkKind.Nic) { Addresses = Parse(keys.Addresses), Routes = Routes(keys) }.IsNeighbor(
                address
            ) descending, keys.Addresses.Count > 0, ReferenceEquals(link, node.PrivateInterface) != isPrivate
            select ((InterfaceSpec, bool)?)(link, keys is VlanSpec);
        return places.FirstOrDefault();
    }

    /// <summary>Returns the networks for traffic between the nodes; empty if the spec leaves the choice to Talos.</summary>
    public static IReadOnlyList<string> PrivateSubnets(NodeSpec node, NetworkSpec network) =>
        network.PrivateCidrs.Count > 0
            ? network.PrivateCidrs
            :
            [
                .. Parse(node.PrivateInterface?.Vlan?.Addresses ?? node.PrivateInterface?.Addresses ?? [])
                    .Where(own => own.IsGlobal)
                    .Select(own => $"{own.Network}")
                    .Distinct(StringComparer.Ordinal),
            ];

    /// <summary>
    /// Returns the kubelet's subnets. The kubelet needs an address for each family of the service CIDRs, in the same order, even if the
    /// private network lacks that family.
    /// </summary>
    public static IReadOnlyList<string> KubeletSubnets(NodeSpec node, NetworkSpec network) =>
        PrivateSubnets(node, network) is { Count: > 0 } subnets
            ?
            [
                .. network
                    .ServiceCidrs.Select(NetworkSettings.WholeFamily)
                    .SelectMany(family => subnets.Where(subnet => NetworkSettings.WholeFamily(subnet) == family).DefaultIfEmpty(family)),
            ]
            : [];

    /// <summary>
    /// Lists a link's routes. A gateway outside the link's subnets first gets an on-link route, without which Linux rejects it.
    /// </summary>
    public static IReadOnlyList<NetworkRoute> Routes(ILinkAddressing link)
    {
        var gateways = new[] { link.Gateway, link.Gateway6 }.OfType<string>().Select(IPAddress.Parse);
        List<NetworkRoute> routes =
        [
            .. gateways.Select(NetworkRoute.Default),
            .. link.Routes.Select(route => new NetworkRoute(
                NetworkSettings.ParseRange(route.Destination)!,
                route.Gateway is null ? null : IPAddress.Parse(route.Gateway)
            )),
        ];
        var written = new NetworkLink("", LinkKind.Nic) { Addresses = Parse(link.Addresses), Routes = routes };
        var outside = routes.Select(route => route.Gateway).OfType<IPAddress>().Where(gateway => !written.IsNeighbor(gateway));
        return
        [
            .. outside
                .Select(gateway => new NetworkRoute(Cidr.Host(gateway), null))
                .Concat(routes)
                .Distinct()
                .OrderBy(route => route.Gateway is not null),
        ];
    }

    /// <summary>
    /// Returns the name of a VLAN's link. With the classic config, Talos chooses the name, and shortens a parent name of more than 10
    /// characters to four characters and a hash (pkg/machinery/nethelpers/vlan.go). With a VLAN document, Slipway chooses the name. It
    /// shortens the name only if it is too long, because a different name would recreate the link on running nodes.
    /// </summary>
    public static string VlanName(string parent, int id, bool classic)
    {
        var suffix = string.Create(CultureInfo.InvariantCulture, $".{id}");
        return parent.Length + (classic ? ".4094".Length : suffix.Length) <= LongestLinkName
            ? parent + suffix
            : parent[..4] + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(parent)), 0, 3) + suffix;
    }

    private static NodeNetwork Derive(NodeSpec node, NetworkSpec network, bool classic)
    {
        var isControlPlane = node.Role == NodeRole.ControlPlane;
        var settings = new NetworkSettings
        {
            IsControlPlane = isControlPlane,
            HasDefaultDhcp = classic || !node.Interfaces.Any(),
            KubeletSubnets = KubeletSubnets(node, network),
            EtcdSubnets = isControlPlane ? PrivateSubnets(node, network) : [],
            PodCidrs = network.PodCidrs,
            ServiceCidrs = network.ServiceCidrs,
        };
        var links = node.Interfaces.SelectMany(link => Links(node, link, network, classic)).ToList();
        if (VirtualIpPlace(node, network) is var (holder, isVlan))
        {
            var name = isVlan ? VlanName(holder.Name, holder.Vlan!.Id, classic) : holder.Name;
            links = links.ConvertAll(link => link.Name == name ? link with { VirtualIps = [network.VirtualIp!] } : link);
        }

        return new NodeNetwork(links, settings, node.Address);
    }

    private static IEnumerable<NetworkLink> Links(NodeSpec node, InterfaceSpec link, NetworkSpec network, bool classic)
    {
        var mtu = link.Mtu ?? network.Mtu;
        if (!node.SharesLink(link))
        {
            yield return Addressed(link.Name, link.Bond is null ? LinkKind.Nic : LinkKind.Bond, link) with
            {
                Dhcp4 = link is { Addresses.Count: 0, Vlan: null },
                Lower = link.Bond is null ? [] : link.Nics,
            };
        }

        if (link.Vlan is { } vlan)
        {
            yield return Addressed(VlanName(link.Name, vlan.Id, classic), LinkKind.Vlan, vlan) with
            {
                Dhcp4 = vlan.Addresses.Count == 0,
                Lower = [link.Name],
                VlanId = vlan.Id,
            };
        }

        NetworkLink Addressed(string name, LinkKind kind, ILinkAddressing keys) =>
            new(name, kind)
            {
                Mtu = mtu,
                Addresses = Parse(keys.Addresses),
                Routes = Routes(keys),
            };
    }

    private static List<Cidr> Parse(IEnumerable<string> addresses) => [.. addresses.Select(NetworkSettings.ParseRange).OfType<Cidr>()];
}
