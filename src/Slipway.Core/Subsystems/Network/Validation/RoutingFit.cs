using System.Net;
using System.Net.Sockets;
using Slipway.Core.Cilium;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>Checks Cilium's routing mode against the network paths between the nodes. Each rule reports only its first match.</summary>
/// <param name="values">The helm values that the user set in the spec.</param>
internal sealed class RoutingFit(ClusterSpec spec, NodePaths paths, PodRouting routing, ValueReader values)
{
    private const string TunnelKey = "network.tunnel";
    private const string SetTunnel = "set 'tunnel: vxlan' under network";
    private const int InternetMtu = 1500;
    private const int MinIpv6Mtu = 1280;

    private readonly IReadOnlyList<Cidr> _pods = [.. PodRanges.For(spec, values).Select(NetworkSettings.ParseRange).OfType<Cidr>()];

    /// <summary>The address families of the packets that carry pod traffic between nodes.</summary>
    private IEnumerable<AddressFamily> Families =>
        !routing.IsTunnel ? _pods.Select(range => range.Address.AddressFamily).Distinct()
        : routing.IsOverIpv6 ? [AddressFamily.InterNetworkV6]
        : [AddressFamily.InterNetwork];

    private IEnumerable<NodePath> Paths => Families.SelectMany(paths.InCluster);

    private IEnumerable<NodePath> Routed => Paths.Where(path => paths.IsRouted(path) == true);

    /// <summary>True if all nodes use KubeSpan, which sends all traffic between nodes through WireGuard and does its own routing.</summary>
    private bool HasKubeSpan => paths.Nodes.All(entry => entry.Network.HasKubeSpan);

    private bool NeedsSharedL2 => routing.HasDirectRoutes && !values.Flag("directRoutingSkipUnreachable");

    public IEnumerable<NetworkProblem> Find()
    {
        // Routing problems are fixed by switching to tunnel mode, which also enables masquerading and disables DSR.
        var routes = DirectRoutes() ?? LikelyRouters() ?? PodsOnPublicRouters();
        NetworkProblem?[] problems =
        [
            NoUnderlay() ?? NoRoute() ?? PrivateAddressOutside() ?? OtherVlan(),
            NodeInPool(),
            routes ?? DirectReplies(),
            routes is null ? NoNat() : null,
            OpenTunnel(),
            MtuAboveLinks() ?? MtuAboveKubeSpan() ?? MtuAboveInternet() ?? MtuOfUplink() ?? MtuBelowIpv6(),
            .. _pods.DistinctBy(range => range.IsIpv6).Select(MissingFamily),
        ];
        return problems.OfType<NetworkProblem>();
    }

    /// <summary>
    /// Reports an IPv6 tunnel in a cluster without IPv6. The tunnel endpoints are the Kubernetes node addresses, which have only the
    /// cluster's address families.
    /// </summary>
    private NetworkProblem? NoUnderlay()
    {
        var addresses = paths.Nodes.SelectMany(entry => entry.Network.KubeletAddresses);
        var hasIpv6 = _pods.Any(range => range.IsIpv6) || addresses.Any(address => address.AddressFamily == AddressFamily.InterNetworkV6);
        if (!routing.IsOverIpv6 || hasIpv6)
        {
            return null;
        }

        return new(
            "cilium.values",
            "the tunnel runs over IPv6, but in a cluster without IPv6 ranges the nodes have no IPv6 address for its ends",
            "a tunnel over IPv4, or a cluster with IPv6",
            "remove underlayProtocol from cilium.values"
        )
        {
            IsFatal = true,
        };
    }

    /// <summary>
    /// Reports nodes in one subnet that are on different VLANs. This is not fatal, because a switch may translate the VLAN IDs.
    /// </summary>
    private NetworkProblem? OtherVlan()
    {
        var path = Paths.FirstOrDefault(path => CrossesVlans(path) && paths.IsRouted(path) == false);
        if (path is null)
        {
            return null;
        }

        return new(
            "nodes",
            $"{path.From} is on VLAN {path.From.Link!.VlanId} and {path.To} on VLAN {path.To.Link!.VlanId}, in one subnet: they do "
                + "not reach each other unless a switch joins the two",
            "one VLAN for one subnet",
            "correct the id"
        );
    }

    /// <summary>
    /// Reports a pod pool that overlaps a node's network. Cilium allocates from its pool without checking for that (Cilium:
    /// ipam/cluster-pool.rst).
    /// </summary>
    private NetworkProblem? NodeInPool()
    {
        if (!PodRanges.IsPool(values))
        {
            return null;
        }

        var overlaps =
            from entry in paths.Nodes
            from own in entry.Network.Links.SelectMany(link => link.Addresses).Append(NetworkSettings.ParseRange(entry.Node.Address))
            from pool in _pods
            where own is not null && pool.Overlaps(own.Network)
            select new NetworkProblem(
                "cilium.values",
                $"Cilium's pool {pool} overlaps {own.Network} of {entry.Node.Name}: nodes lose contact when pods get that part",
                "a pool outside the nodes' networks",
                $"set {PodRanges.PoolPath(pool.IsIpv6 ? 6 : 4).Replace('/', '.')} in cilium.values, or move the nodes' network"
            );
        return overlaps.FirstOrDefault();
    }

    /// <summary>
    /// Reports a node without a route to another node. This is not fatal, because BGP or IPv6 router advertisements may provide a route.
    /// </summary>
    private NetworkProblem? NoRoute()
    {
        if (HasKubeSpan)
        {
            return null;
        }

        var path = Paths.FirstOrDefault(path => !path.From.Network.UsesDhcp && path.From.Network.RouteTo(path.To.Address) is null);
        if (path is null)
        {
            return null;
        }

        return new(
            "nodes",
            $"{path.From} has no route to {path.To}",
            "a network that both share, or a route",
            $"set a gateway or routes in the interface of {path.From.Node.Name}"
        );
    }

    /// <summary>
    /// Reports direct routes between nodes that a router separates. The kernel rejects a route whose next hop is behind a gateway
    /// (cilium/cilium#24618).
    /// </summary>
    private NetworkProblem? DirectRoutes()
    {
        if (!NeedsSharedL2 || Routed.FirstOrDefault() is not { } path)
        {
            return null;
        }

        return new(
            TunnelKey,
            $"{path.ThroughRouter}: Cilium cannot set direct routes, so pods on different nodes cannot reach each other",
            "a tunnel, or all nodes on one L2 network",
            $"{SetTunnel}, or cilium.autoDirectNodeRoutes: false if your routers know each node's pod range"
        )
        {
            IsFatal = true,
            Nodes = path.Names,
        };
    }

    /// <summary>
    /// Reports DHCP nodes that a router probably separates. Their subnet size is unknown, so this assumes at most a /16, or a /22 for
    /// public addresses; few subnets are larger.
    /// </summary>
    private NetworkProblem? LikelyRouters()
    {
        if (!NeedsSharedL2)
        {
            return null;
        }

        var path = Paths.FirstOrDefault(path => paths.IsRouted(path) is null && !WidestLease(path).Contains(path.To.Address));
        if (path is null)
        {
            return null;
        }

        return new(
            TunnelKey,
            $"{path.From} and {path.To} are probably not on one L2 network, which Cilium's direct routes need",
            "a tunnel, or all nodes on one L2 network",
            $"{SetTunnel} if a router is between them; 'slipway plan' asks the machines for their networks"
        );
    }

    private NetworkProblem? PodsOnPublicRouters()
    {
        if (routing.IsTunnel || HasKubeSpan || values.Flag("bgpControlPlane/enabled"))
        {
            return null;
        }

        var path = Routed.FirstOrDefault(path => path.IsPublic && PrivatePods(path.To.Address.AddressFamily) is not null);
        if (path is null)
        {
            return null;
        }

        return new(
            TunnelKey,
            $"{path.ThroughRouter}, and a hosting provider's routers do not carry the pod range "
                + $"{PrivatePods(path.To.Address.AddressFamily)}",
            "a tunnel, or routers that know each node's pod range",
            SetTunnel
        );
    }

    /// <summary>Finds a node that is missing from the private network, or a wrong prefix or route in that network.</summary>
    private NetworkProblem? PrivateAddressOutside()
    {
        if (HasKubeSpan || Paths.FirstOrDefault(IsToPrivateByUplink) is not { } path)
        {
            return null;
        }

        return new(
            "nodes",
            $"{path.ThroughRouter}, and a hosting provider's routers do not know that private address",
            path.From.IsPublic ? "all nodes on the private network, or none" : "one private subnet, or routes between the subnets",
            path.From.IsPublic
                ? $"give {path.From.Node.Name} a privateInterface, or a route to {path.To.Address}"
                : $"correct the private addresses and their prefixes, or give {path.From.Node.Name} a route to {path.To.Address}"
        );
    }

    /// <summary>
    /// Reports direct server return (DSR) between nodes that a router separates. The nodes' Internet-facing links are checked too, because
    /// clients connect through them even if the nodes share another network (cilium/cilium#21876).
    /// </summary>
    private NetworkProblem? DirectReplies()
    {
        if (!routing.UsesDsr)
        {
            return null;
        }

        var publicPaths = NodePaths.Between(paths.Uplinks).Where(path => path.IsPublic && paths.IsRouted(path) == true);
        var nativePaths = routing.TunnelPort is null ? Routed : [];
        if (publicPaths.Concat(nativePaths).FirstOrDefault() is not { } path)
        {
            return null;
        }

        return new(
            "cilium.values",
            $"{path.ThroughRouter}: routers often drop the IP options of DSR, and replies with another node's address, so "
                + "NodePorts and load balancers may not respond",
            "load balancing by SNAT",
            routing.IsTunnel ? "remove loadBalancer.mode" : "set 'loadBalancer: {mode: snat}' in cilium.values"
        );
    }

    private NetworkProblem? NoNat()
    {
        var why =
            routing.Masquerades || PrivatePods(AddressFamily.InterNetwork) is null ? null
            : routing.IsTunnel ? "no router knows the pods in the tunnel"
            : paths.Uplinks.FirstOrDefault(end => end.IsPublic) is { } node ? $"{node} has a public address, so no router does NAT for it"
            : null;
        return why is null
            ? null
            : new(
                "cilium.masquerade",
                $"pods cannot reach anything outside the cluster: they keep their private addresses, and {why}",
                "masquerading on the nodes",
                "set 'masquerade: ebpf' under cilium"
            );
    }

    private NetworkProblem? OpenTunnel() =>
        routing is { IsTunnel: true, IsEncrypted: false } && !HasKubeSpan && Paths.FirstOrDefault(path => path.IsPublic) is { } path
            ? new(
                TunnelKey,
                $"the tunnel between {path.From} and {path.To} is not encrypted: anyone on the path can read and spoof pod traffic",
                "a private network, or encryption",
                "give the nodes a privateInterface, or set 'encryption: {enabled: true, type: wireguard}' in cilium.values"
            )
            : null;

    /// <summary>
    /// Reports a Cilium MTU above a link's MTU. Only a user-set value can be too large, because Slipway derives its default from the links.
    /// </summary>
    private NetworkProblem? MtuAboveLinks() =>
        paths.Nodes.FirstOrDefault(entry => entry.Network.ClusterLink?.Mtu < routing.Mtu) is ({ } node, { ClusterLink: { } link })
            ? new(
                "cilium.values",
                $"Cilium's MTU is {routing.Mtu}, but {link.Name} of {node.Name} has {link.Mtu}: large packets between pods are lost",
                $"at most {link.Mtu}",
                "remove MTU from cilium.values; Slipway takes it from the links"
            )
            : null;

    private NetworkProblem? MtuAboveKubeSpan() =>
        routing.IsTunnel && paths.Nodes.Min(entry => entry.Network.KubeSpanMtu) is { } mtu && mtu < routing.Mtu
            ? new(
                "cilium.values",
                $"Cilium's MTU is {routing.Mtu}, but its tunnel runs through KubeSpan, which has {mtu}: large packets of pods do not fit",
                $"at most {mtu}",
                $"set 'MTU: {mtu}' in cilium.values"
            )
            : null;

    /// <summary>Reports a public link that inherits a large <c>network.mtu</c> that was meant for the private network.</summary>
    private NetworkProblem? MtuOfUplink()
    {
        if (paths.Uplinks.FirstOrDefault(InheritsPrivateMtu) is not { Link: { } link } uplink)
        {
            return null;
        }

        return new(
            "network.mtu",
            $"the public link {link.Name} of {uplink.Node.Name} gets the MTU {link.Mtu} of the private network, and public routers "
                + $"seldom carry more than {InternetMtu} bytes",
            $"at most {InternetMtu} there",
            $"set 'mtu: {InternetMtu}' in the node's interface"
        );
    }

    private NetworkProblem? MtuAboveInternet() =>
        routing.Mtu > InternetMtu && Routed.FirstOrDefault(path => path.IsPublic) is { } path
            ? new(
                "network.mtu",
                $"the MTU is {routing.Mtu}, but {path.ThroughRouter}, and public routers seldom carry more than {InternetMtu} bytes",
                $"at most {InternetMtu}",
                $"set 'mtu: {InternetMtu}' under network"
            )
            : null;

    private NetworkProblem? MtuBelowIpv6() =>
        routing.PodMtu < MinIpv6Mtu && _pods.Any(range => range.IsIpv6)
            ? new(
                "network.mtu",
                $"tunnel and encryption leave pods an MTU of {routing.PodMtu}, and IPv6 needs {MinIpv6Mtu}",
                $"at least {MinIpv6Mtu + routing.Mtu - routing.PodMtu}",
                "raise the MTU of the nodes' network, or remove the IPv6 ranges"
            )
            : null;

    /// <summary>
    /// True for a global or loopback address. Loopback counts because the simulated nodes of a rehearsal use loopback addresses.
    /// </summary>
    private static bool IsUsable(Cidr own) => own.IsGlobal || IPAddress.IsLoopback(own.Address);

    /// <summary>
    /// Reports a node without an address or default route in a pod address family. Only a missing IPv4 address is fatal, because router
    /// advertisements can provide IPv6 addresses and routes that no config shows.
    /// </summary>
    private NetworkProblem? MissingFamily(Cidr pods)
    {
        var (family, gateway) = pods.IsIpv6 ? ("IPv6", "gateway6") : ("IPv4", "gateway");
        foreach (var (node, network) in paths.Nodes.Where(entry => entry.Network.Links.Any(link => link.Addresses.Count > 0)))
        {
            if (network.Links.Any(link => pods.IsIpv6 ? link.Dhcp6 : link.Dhcp4) || (!pods.IsIpv6 && network.UsesDhcp))
            {
                continue;
            }

            if (!network.Links.SelectMany(link => link.Addresses).Any(own => IsUsable(own) && own.IsIpv6 == pods.IsIpv6))
            {
                return new(
                    "network.podCIDRs",
                    $"pods have the {family} range {pods}, but the config gives {node.Name} no {family} address",
                    $"an {family} address on every node",
                    $"add one to the node's interface, or remove the {family} ranges of pods and services"
                )
                {
                    IsFatal = !pods.IsIpv6,
                    Nodes = [node.Name],
                };
            }

            var defaults = network.Links.SelectMany(link => link.Routes).Where(route => route.IsDefault).ToList();
            if (defaults.Count > 0 && defaults.TrueForAll(route => route.Destination.IsIpv6 != pods.IsIpv6))
            {
                return new(
                    "network.podCIDRs",
                    $"pods have the {family} range {pods}, but the config gives {node.Name} no {family} default route",
                    "a gateway for each family",
                    $"set {gateway} in the node's interface"
                );
            }
        }

        return null;
    }

    private Cidr? PrivatePods(AddressFamily family) =>
        _pods.FirstOrDefault(range => range.IsPrivate && range.Address.AddressFamily == family);

    /// <summary>True if the only route to a private address is the default route through a public link.</summary>
    private bool IsToPrivateByUplink(NodePath path)
    {
        var from = path.From;
        var network = path.From.Network;
        if (
            path.To.IsPublic
            || network.Links.SelectMany(link => link.AllRoutes).Any(way => !way.IsDefault && way.Destination.Contains(path.To.Address))
        )
        {
            return false;
        }

        if (from.IsPublic)
        {
            return paths.IsRouted(path) == true;
        }

        // DHCP on the private link may provide a route.
        if (from.Link is not { UsesDhcp: false } link)
        {
            return false;
        }

        // A router in the node's private subnet may know the other subnets.
        if (path.Gateway is { } gateway && link.Addresses.Any(cidr => cidr.IsPrivate && cidr.Contains(gateway)))
        {
            return false;
        }

        if (network.RouteTo(path.To.Address) is not { } route)
        {
            return IsPublic(NetworkSettings.ParseRange(from.Node.Address));
        }

        return route.Link.Addresses.Any(cidr => IsPublic(cidr) && cidr.Address.AddressFamily == from.Address.AddressFamily);
    }

    private static bool IsPublic(Cidr? cidr) => cidr is { IsGlobal: true, IsPrivate: false };

    private static bool CrossesVlans(NodePath path) => path.From.Link?.VlanId is { } from && path.To.Link?.VlanId is { } to && from != to;

    private bool InheritsPrivateMtu(PathEnd end)
    {
        if (end is not { IsPublic: true, Node.Interface.Mtu: null, Link: { } uplink, Network.ClusterLink: { } clusterLink })
        {
            return false;
        }

        var carriesClusterTraffic = clusterLink == uplink || clusterLink.Lower.Contains(uplink.Name);
        return uplink.Mtu > InternetMtu && uplink.Mtu == spec.Network.Mtu && !carriesClusterTraffic;
    }

    private static Cidr WidestLease(NodePath path) =>
        new(
            path.From.Address,
            path.From.Address.AddressFamily == AddressFamily.InterNetworkV6 ? 64
                : path.IsPublic ? 22
                : 16
        );
}
