using System.Net;
using System.Net.Sockets;
using Slipway.Core.Cilium;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>Rules that compare Cilium's routing with the paths between the nodes. Each names its first case, not all 500.</summary>
/// <param name="values">The user's own chart values.</param>
internal sealed class RoutingFit(ClusterSpec spec, NodePaths paths, PodRouting routing, ValueReader values)
{
    private const string TunnelKey = "network.tunnel";
    private const string SetTunnel = "set 'tunnel: vxlan' under network";
    private const int InternetMtu = 1500;
    private const int MinIpv6Mtu = 1280;

    private readonly IReadOnlyList<Cidr> _pods = [.. PodRanges.For(spec, values).Select(NetworkSettings.ParseRange).OfType<Cidr>()];

    /// <summary>The families in which packets of pods travel between nodes.</summary>
    private IEnumerable<AddressFamily> Families =>
        !routing.IsTunnel ? _pods.Select(range => range.Address.AddressFamily).Distinct()
        : routing.IsOverIpv6 ? [AddressFamily.InterNetworkV6]
        : [AddressFamily.InterNetwork];

    private IEnumerable<NodePath> Paths => Families.SelectMany(paths.InCluster);

    private IEnumerable<NodePath> Routed => Paths.Where(path => paths.IsRouted(path) == true);

    /// <summary>KubeSpan puts all traffic between nodes into WireGuard, and finds its own ways.</summary>
    private bool HasKubeSpan => paths.Nodes.All(entry => entry.Network.HasKubeSpan);

    public IEnumerable<NetworkProblem> Find()
    {
        // The tunnel that mends the routes also brings NAT and ends DSR.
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

    /// <summary>The tunnel ends at the nodes' addresses in Kubernetes, and those have the cluster's families.</summary>
    private NetworkProblem? NoUnderlay() =>
        routing.IsOverIpv6
        && !_pods.Any(range => range.IsIpv6)
        && !paths.Nodes.Any(entry => entry.Network.KubeletAddresses.Any(address => address.AddressFamily == AddressFamily.InterNetworkV6))
            ? new(
                "cilium.values",
                "the tunnel runs over IPv6, but in a cluster without IPv6 ranges the nodes have no IPv6 address for its ends",
                "a tunnel over IPv4, or a cluster with IPv6",
                "remove underlayProtocol from cilium.values"
            )
            {
                IsFatal = true,
            }
            : null;

    /// <summary>Not fatal: a switch may translate the ids.</summary>
    private NetworkProblem? OtherVlan() =>
        Paths.FirstOrDefault(path => path.From.Link?.VlanId - path.To.Link?.VlanId is not (null or 0) && paths.IsRouted(path) == false)
            is { } path
            ? new(
                "nodes",
                $"{path.From} is on VLAN {path.From.Link!.VlanId} and {path.To} on VLAN {path.To.Link!.VlanId}, in one subnet: they do "
                    + "not reach each other unless a switch joins the two",
                "one VLAN for one subnet",
                "correct the id"
            )
            : null;

    /// <summary>Cilium gives out parts of its pool without regard to the nodes' networks (Cilium: ipam/cluster-pool.rst).</summary>
    private NetworkProblem? NodeInPool() =>
        PodRanges.IsPool(values)
            ? (
                from entry in paths.Nodes
                from own in entry.Network.Links.SelectMany(link => link.Addresses).Append(NetworkSettings.ParseRange(entry.Node.Address))
                from pool in _pods
                where own is not null && pool.Overlaps(own.Network)
                select new NetworkProblem(
                    "cilium.values",
                    $"Cilium's pool {pool} overlaps {own.Network} of {entry.Node.Name}: nodes lose contact when pods get that part",
                    "a pool outside the nodes' networks",
                    $"set {PodRanges.PoolPath(pool.IsIpv6 ? 6 : 4).Replace('/', '.')} in cilium.values, or move the nodes' network"
                )
            ).FirstOrDefault()
            : null;

    /// <summary>Not fatal by itself: BGP, or the advertisements of an IPv6 router, may bring a route.</summary>
    private NetworkProblem? NoRoute() =>
        !HasKubeSpan
        && Paths.FirstOrDefault(path => !path.From.Network.UsesDhcp && path.From.Network.RouteTo(path.To.Address) is null) is { } path
            ? new(
                "nodes",
                $"{path.From} has no route to {path.To}",
                "a network that both share, or a route",
                $"set a gateway or routes in the interface of {path.From.Node.Name}"
            )
            : null;

    /// <summary>The kernel takes no route whose next hop is behind a gateway (cilium/cilium#24618).</summary>
    private NetworkProblem? DirectRoutes() =>
        routing.HasDirectRoutes && !values.Flag("directRoutingSkipUnreachable") && Routed.FirstOrDefault() is { } path
            ? new(
                TunnelKey,
                $"{path.ThroughRouter}: Cilium cannot set direct routes, so pods on different nodes cannot reach each other",
                "a tunnel, or all nodes on one L2 network",
                $"{SetTunnel}, or cilium.autoDirectNodeRoutes: false if your routers know each node's pod range"
            )
            {
                IsFatal = true,
                Nodes = path.Names,
            }
            : null;

    /// <summary>Only a lease tells the size of its network. Few are wider than a /16, or a /22 of public addresses.</summary>
    private NetworkProblem? LikelyRouters() =>
        routing.HasDirectRoutes
        && !values.Flag("directRoutingSkipUnreachable")
        && Paths.FirstOrDefault(path => paths.IsRouted(path) is null && !WidestLease(path).Contains(path.To.Address)) is { } path
            ? new(
                TunnelKey,
                $"{path.From} and {path.To} are probably not on one L2 network, which Cilium's direct routes need",
                "a tunnel, or all nodes on one L2 network",
                $"{SetTunnel} if a router is between them; 'slipway plan' asks the machines for their networks"
            )
            : null;

    private NetworkProblem? PodsOnPublicRouters() =>
        !routing.IsTunnel
        && !HasKubeSpan
        && !values.Flag("bgpControlPlane/enabled")
        && Routed.FirstOrDefault(path => path.IsPublic && PrivatePods(path.To.Address.AddressFamily) is not null) is { } path
            ? new(
                TunnelKey,
                $"{path.ThroughRouter}, and routers of a hoster do not carry the pod range {PrivatePods(path.To.Address.AddressFamily)}",
                "a tunnel, or routers that know each node's pod range",
                SetTunnel
            )
            : null;

    /// <summary>A node was forgotten on the private network, or a prefix or a route of that network is wrong.</summary>
    private NetworkProblem? PrivateAddressOutside() =>
        !HasKubeSpan && Paths.FirstOrDefault(IsToPrivateByUplink) is { } path
            ? new(
                "nodes",
                $"{path.ThroughRouter}, and routers of a hoster do not know that private address",
                path.From.IsPublic ? "all nodes on the private network, or none" : "one private subnet, or routes between the subnets",
                path.From.IsPublic
                    ? $"give {path.From.Node.Name} a privateInterface, or a route to {path.To.Address}"
                    : $"correct the private addresses and their prefixes, or give {path.From.Node.Name} a route to {path.To.Address}"
            )
            : null;

    /// <summary>Clients come in by the uplinks, whichever network the nodes use among themselves (cilium/cilium#21876).</summary>
    private NetworkProblem? DirectReplies() =>
        routing.UsesDsr
        && NodePaths
            .Between(paths.Uplinks)
            .Where(path => path.IsPublic && paths.IsRouted(path) == true)
            .Concat(routing.TunnelPort is null ? Routed : [])
            .FirstOrDefault()
            is { } path
            ? new(
                "cilium.values",
                $"{path.ThroughRouter}: routers often drop the IP options of DSR, and replies with another node's address, so "
                    + "NodePorts and load balancers may not answer",
                "load balancing by SNAT",
                routing.IsTunnel ? "remove loadBalancer.mode" : "set 'loadBalancer: {mode: snat}' in cilium.values"
            )
            : null;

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
                "NAT on the nodes",
                "set 'masquerade: ebpf' under cilium"
            );
    }

    private NetworkProblem? OpenTunnel() =>
        routing is { IsTunnel: true, IsEncrypted: false } && !HasKubeSpan && Paths.FirstOrDefault(path => path.IsPublic) is { } path
            ? new(
                TunnelKey,
                $"the tunnel between {path.From} and {path.To} is not encrypted: others on the way can read and forge the traffic of pods",
                "a private network, or encryption",
                "give the nodes a privateInterface, or set 'encryption: {enabled: true, type: wireguard}' in cilium.values"
            )
            : null;

    /// <summary>Slipway's own value follows the links; only the user's can be too large.</summary>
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

    /// <summary><c>network.mtu</c> is meant for the private network, and the public link takes it too.</summary>
    private NetworkProblem? MtuOfUplink() =>
        paths.Uplinks.FirstOrDefault(end =>
            end is { IsPublic: true, Node.Interface.Mtu: null, Link: { Mtu: > InternetMtu } up, Network.ClusterLink: { } inner }
            && up.Mtu == spec.Network.Mtu
            && inner != up
            && !inner.Lower.Contains(up.Name)
        )
            is { Link: { } link } uplink
            ? new(
                "network.mtu",
                $"the public link {link.Name} of {uplink.Node.Name} gets the MTU {link.Mtu} of the private network, and public routers "
                    + $"seldom carry more than {InternetMtu} bytes",
                $"at most {InternetMtu} there",
                $"set 'mtu: {InternetMtu}' in the node's interface"
            )
            : null;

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

    /// <summary>A rehearsed node has a loopback address on its link.</summary>
    private static bool IsUsable(Cidr own) => own.IsGlobal || IPAddress.IsLoopback(own.Address);

    /// <summary>Router advertisements give IPv6 addresses and routes that no config shows, so only IPv4 can be known to lack.</summary>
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

    /// <summary>True when only the default route leads to a private address, and it leaves by a public link.</summary>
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

        // A lease on the private link may bring a route, and a router in the node's private subnet may know the others.
        return from.Link is { UsesDhcp: false } own
            && !own.Addresses.Any(cidr => cidr.IsPrivate && path.Gateway is { } gateway && cidr.Contains(gateway))
            && (
                network.RouteTo(path.To.Address) is var (up, _)
                    ? up.Addresses.Any(cidr =>
                        cidr is { IsGlobal: true, IsPrivate: false } && cidr.Address.AddressFamily == from.Address.AddressFamily
                    )
                    : NetworkSettings.ParseRange(from.Node.Address) is { IsGlobal: true, IsPrivate: false }
            );
    }

    private static Cidr WidestLease(NodePath path) =>
        new(
            path.From.Address,
            path.From.Address.AddressFamily == AddressFamily.InterNetworkV6 ? 64
                : path.IsPublic ? 22
                : 16
        );
}
