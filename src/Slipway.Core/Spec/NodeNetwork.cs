using System.Net;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>
/// A model of one node's network: links, addresses, routes, and the addresses that the kubelet, Cilium and etcd choose. DHCP leases are
/// unknown, except for the address at which the node is reached.
/// </summary>
internal sealed class NodeNetwork
{
    /// <summary>The addresses that the kubelet and etcd choose from, in Talos' order.</summary>
    private readonly IReadOnlyList<IPAddress> _candidates;

    /// <param name="address">The address of the node's Talos API, which may be a DNS name.</param>
    public NodeNetwork(IReadOnlyList<NetworkLink> links, NetworkSettings settings, string address)
    {
        Links = links;
        Settings = settings;
        var reached = IpText.TryParse(address, out var parsed) ? parsed : null;
        var leased = reached is not null && UsesDhcp && LinkWith(reached) is null && !IPAddress.IsLoopback(reached) ? reached : null;
        var dhcpLinks = links.Where(link => link.UsesDhcp).ToList();
        HasUnknownLease = dhcpLinks.Count > (leased is null ? 0 : 1) || dhcpLinks.Exists(link => link.IsSelected);

        IEnumerable<Cidr> all = [.. links.SelectMany(link => link.Addresses), .. leased is null ? [] : new[] { Cidr.Host(leased) }];
        _candidates = [.. settings.Sort(all).Except(VirtualIps)];

        var kubelet = Filter(settings.KubeletFilter).DistinctBy(chosen => chosen.AddressFamily).ToList();
        var kubeletLeases = LeaseRanges(settings.KubeletSubnets, kubelet);
        var lacksFirstFamily = kubeletLeases.Exists(range => $"{range}" == settings.KubeletSubnets[0]);
        KubeletAddresses = lacksFirstFamily ? [] : kubelet;
        EtcdAddresses = settings.EtcdSubnets.Count > 0 ? Filter(settings.EtcdSubnets) : [.. _candidates.Take(1)];

        var kubeletLink = KubeletAddresses is [var first, ..] ? LinkWith(first) : null;
        var onlyDhcpLink = dhcpLinks is [var only] ? only : null;
        ClusterLink = kubeletLink ?? onlyDhcpLink;
        Sources = FindSources(reached, kubelet, kubeletLeases);
    }

    public IReadOnlyList<NetworkLink> Links { get; }

    public NetworkSettings Settings { get; }

    /// <summary>
    /// Whether CoreDNS forwards to the node's resolver. Null if no config was read, in which case Slipway's own patch decides.
    /// </summary>
    public bool? ForwardsDnsToHost { get; init; }

    /// <summary>The node's addresses in Kubernetes, at most one for each family. Cilium uses them too. Empty when unknown.</summary>
    public IReadOnlyList<IPAddress> KubeletAddresses { get; }

    /// <summary>The addresses that etcd advertises on a control plane. Empty when unknown.</summary>
    public IReadOnlyList<IPAddress> EtcdAddresses { get; }

    /// <summary>The link with kubelet's first address, which carries the traffic between pods. Null when unknown.</summary>
    public NetworkLink? ClusterLink { get; }

    /// <summary>
    /// The source addresses that other nodes may see, as single-address CIDRs. If the kubelet or etcd uses an unknown DHCP lease, its whole
    /// subnet is included.
    /// </summary>
    public IReadOnlyList<string> Sources { get; }

    /// <summary>True if a link may have a DHCP lease other than the address at which the node is reached.</summary>
    public bool HasUnknownLease { get; }

    /// <summary>True when the node may have more addresses and routes than <see cref="Links"/> shows.</summary>
    public bool UsesDhcp => Settings.HasDefaultDhcp || Links.Any(link => link.UsesDhcp);

    public bool HasKubeSpan => Settings.HasKubeSpan;

    /// <summary>KubeSpan's MTU; null without KubeSpan. The default of 1420 is Talos' KubeSpanLinkMTU.</summary>
    public int? KubeSpanMtu => HasKubeSpan ? Settings.KubeSpanMtu ?? 1420 : null;

    /// <summary>Addresses that move between control planes.</summary>
    public IEnumerable<IPAddress> VirtualIps => Links.SelectMany(link => link.VirtualIps);

    public NetworkLink? LinkWith(IPAddress address) => Links.FirstOrDefault(link => link.Addresses.Any(own => own.Address.Equals(address)));

    /// <summary>Returns the MTU that the config sets for a link, or null. Bond members inherit the bond's MTU.</summary>
    public int? MtuOf(string name) =>
        Links.FirstOrDefault(link => link.Kind == LinkKind.Bond && link.Lower.Contains(name))?.Mtu
        ?? Links.FirstOrDefault(link => link.Name == name)?.Mtu;

    /// <summary>The known route with the longest prefix. Its gateway is null when the address is on the link.</summary>
    public (NetworkLink Link, IPAddress? Gateway)? RouteTo(IPAddress other) =>
        Links
            .SelectMany(link => link.AllRoutes.Select(route => (Link: link, Route: route)))
            .Where(way => way.Route.Destination.Contains(other))
            .OrderByDescending(way => way.Route.Destination.Prefix)
            .Select(way => ((NetworkLink, IPAddress?)?)(way.Link, way.Route.Gateway))
            .FirstOrDefault();

    /// <summary>Whether an address is reachable without a router; null if that depends on DHCP.</summary>
    public bool? IsOnLink(IPAddress other) =>
        RouteTo(other) switch
        {
            (_, null) => true,
            null => UsesDhcp ? null : false,
            _ => Links.Any(link => link.UsesDhcp) ? null : false,
        };

    /// <summary>
    /// Filters the node's addresses as Talos does: each subnet adds the addresses that it contains, and a subnet with <c>!</c> removes
    /// them.
    /// </summary>
    public IReadOnlyList<IPAddress> Filter(IEnumerable<string> subnets)
    {
        var chosen = new List<IPAddress>();
        foreach (var subnet in subnets)
        {
            if (NetworkSettings.ParseRange(subnet.TrimStart('!')) is not { } range)
            {
                continue;
            }

            if (subnet.StartsWith('!'))
            {
                chosen.RemoveAll(range.Contains);
            }
            else
            {
                chosen.AddRange([.. _candidates.Where(range.Contains).Except(chosen)]);
            }
        }

        return chosen;
    }

    private List<string> FindSources(IPAddress? reached, List<IPAddress> kubelet, List<Cidr> kubeletLeases)
    {
        List<IPAddress> addresses = reached is null ? [] : [reached];
        addresses.AddRange(Links.Where(link => link.Kind != LinkKind.Inner).SelectMany(link => link.Addresses).Select(own => own.Address));
        addresses.AddRange(kubelet);
        if (Settings.EtcdSubnets.Count > 0 || Settings.IsControlPlane)
        {
            addresses.AddRange(EtcdAddresses);
        }

        var ranges = addresses.Select(Cidr.Host).Concat(kubeletLeases).Concat(LeaseRanges(Settings.EtcdSubnets, EtcdAddresses));
        return [.. ranges.Select(range => $"{range}").Distinct(StringComparer.Ordinal)];
    }

    /// <summary>
    /// Lists the subnets in which the kubelet or etcd has only a DHCP address. Public subnets larger than /22 (IPv6: /64) are omitted,
    /// because allowing them would admit unknown senders.
    /// </summary>
    private List<Cidr> LeaseRanges(IReadOnlyList<string> subnets, IReadOnlyList<IPAddress> chosen)
    {
        if (!HasUnknownLease && !Settings.HasDefaultDhcp)
        {
            return [];
        }

        return
        [
            .. subnets
                .Select(NetworkSettings.ParseRange)
                .OfType<Cidr>()
                .Where(range => chosen.All(address => address.AddressFamily != range.Address.AddressFamily))
                .Where(range => range.IsPrivate || range.Prefix >= (range.IsIpv6 ? 64 : 22))
                .Select(range => range.Network),
        ];
    }
}

internal enum LinkKind
{
    Nic,
    Vlan,
    Bond,
    Bridge,
    WireGuard,

    /// <summary>A loopback, dummy, veth or VRF link, which has no connection to other machines by itself.</summary>
    Inner,
}

/// <param name="Name">The kernel's name, unless <see cref="IsSelected"/>.</param>
internal sealed record NetworkLink(string Name, LinkKind Kind)
{
    /// <summary>True if the link is selected by an alias or a device selector, so only the machine knows its name.</summary>
    public bool IsSelected { get; init; }

    /// <summary>The MTU; null if the config does not set it.</summary>
    public int? Mtu { get; init; }

    public IReadOnlyList<Cidr> Addresses { get; init; } = [];

    /// <summary>Routes of the main table, without those that the kernel adds for <see cref="Addresses"/>.</summary>
    public IReadOnlyList<NetworkRoute> Routes { get; init; } = [];

    public bool Dhcp4 { get; init; }

    public bool Dhcp6 { get; init; }

    public IReadOnlyList<IPAddress> VirtualIps { get; init; } = [];

    /// <summary>True if Talos moves the virtual IPs through the hosting provider's API, so they need no L2 network.</summary>
    public bool MovesVipByApi { get; init; }

    /// <summary>The parent of a VLAN, or the named members of a bond or bridge.</summary>
    public IReadOnlyList<string> Lower { get; init; } = [];

    public int? VlanId { get; init; }

    /// <summary>The document or list item that first names the link, for findings; null when it was not read from a config.</summary>
    public YamlMappingNode? Place { get; init; }

    public bool UsesDhcp => Dhcp4 || Dhcp6;

    public bool HasCable => Kind is not (LinkKind.WireGuard or LinkKind.Inner);

    public IEnumerable<NetworkRoute> AllRoutes => Addresses.Select(own => new NetworkRoute(own.Network, null)).Concat(Routes);

    /// <summary>True if the address is directly reachable on this link, and can therefore be a gateway.</summary>
    public bool IsNeighbor(IPAddress address) =>
        address.IsIPv6LinkLocal || AllRoutes.Any(route => route.Gateway is null && route.Destination.Contains(address));
}

/// <param name="Gateway">Null when the destination is on the link.</param>
internal sealed record NetworkRoute(Cidr Destination, IPAddress? Gateway)
{
    public bool IsDefault => Destination.Prefix == 0;

    public static NetworkRoute Default(IPAddress gateway) => new(new Cidr(gateway, 0).Network, gateway);
}
