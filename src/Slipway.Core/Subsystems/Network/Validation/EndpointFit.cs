using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>Checks the cluster's endpoint and virtual IPs (Talos: internal/app/machined/pkg/controllers/network/operator/vip.go).</summary>
internal static class EndpointFit
{
    public static IEnumerable<NetworkProblem> Find(ClusterSpec spec, NodePaths paths)
    {
        var endpoint = IpText.TryParse(spec.Endpoint.DnsSafeHost, out var host) ? host : null;
        var holders = (
            from entry in paths.Nodes
            from link in entry.Network.Links
            from address in link.VirtualIps
            select (Address: address, Holder: new Holder(entry.Node, entry.Network, link))
        ).ToLookup(found => found.Address, found => found.Holder);
        var problems = new List<NetworkProblem?>();
        foreach (var vip in holders)
        {
            problems.Add(Announcement(vip.Key, [.. vip.Where(holder => !holder.Link.MovesVipByApi)], paths, endpoint));
        }

        if (spec.Network.VirtualIp is { } wanted && !holders.Contains(wanted))
        {
            problems.Add(Replaced(wanted, endpoint));
        }

        if (endpoint is not null && endpoint.Equals(spec.Network.VirtualIp))
        {
            problems.Add(OtherPort(spec, "a virtual IP"));
        }

        if (endpoint is not null && spec.ControlPlanes.Any(node => node.Address == $"{endpoint}"))
        {
            problems.Add(OtherPort(spec, "a control plane"));
        }

        return problems.OfType<NetworkProblem>();
    }

    /// <summary>
    /// Reports a virtual IP that a config patch removed. In machine.network.interfaces, a link has only one virtual IP, and the last patch
    /// wins.
    /// </summary>
    private static NetworkProblem Replaced(IPAddress vip, IPAddress? endpoint) =>
        new(
            "network.virtualIP",
            $"no control plane gets the virtual IP {vip}: a patch deletes or replaces it",
            "the same address in network.virtualIP and in the patch",
            "remove the patch or the key"
        )
        {
            IsFatal = vip.Equals(endpoint),
        };

    /// <summary>
    /// Reports an endpoint with a nonstandard port. This is not fatal, because a config patch may move the API servers to that port.
    /// </summary>
    private static NetworkProblem? OtherPort(ClusterSpec spec, string holder) =>
        spec.Endpoint.Port == ClusterSpec.ApiServerPort
            ? null
            : new(
                "endpoint",
                $"the endpoint has port {spec.Endpoint.Port}, and {holder} forwards no ports",
                $"port {ClusterSpec.ApiServerPort}, where the API servers listen",
                "correct the port, unless a patch changes that of the API servers"
            );

    /// <summary>
    /// Checks that the virtual IP is on an L2 network that all control planes share. It is announced by ARP, which routers do not forward.
    /// </summary>
    private static NetworkProblem? Announcement(IPAddress vip, IReadOnlyList<Holder> holders, NodePaths paths, IPAddress? endpoint)
    {
        var ends = holders.Select(holder => holder.End(vip)).OfType<PathEnd>();
        if (NodePaths.Between(ends).FirstOrDefault(path => paths.IsRouted(path) == true) is { } path)
        {
            return new(
                "endpoint",
                $"the virtual IP {vip} cannot move between the control planes: {path.ThroughRouter}",
                "a virtual IP on an L2 network that all control planes share",
                "put it on their private network, or remove it and use a DNS name or a load balancer as endpoint"
            )
            {
                IsFatal = vip.Equals(endpoint),
            };
        }

        var outside = holders.FirstOrDefault(holder =>
            holder.Link is { UsesDhcp: false, Addresses.Count: > 0 } link && !link.IsNeighbor(vip)
        );
        if (outside is null)
        {
            return null;
        }

        return new(
            "endpoint",
            $"the virtual IP {vip} is outside the networks of {outside.Link.Name} on {outside.Node.Name}: "
                + "no traffic for it would reach that link",
            $"an address in {outside.Link.Addresses[0].Network}",
            "choose another address or link, unless your router sends this address to that link"
        );
    }

    private sealed record Holder(NodeSpec Node, NodeNetwork Network, NetworkLink Link)
    {
        /// <summary>Returns the node's own address on the virtual IP's link; null if it is unknown.</summary>
        public PathEnd? End(IPAddress vip)
        {
            var linkAddresses = Link.Addresses.OrderByDescending(own => own.Contains(vip)).Select(own => own.Address);
            var kubeletAddresses = Link == Network.ClusterLink ? Network.KubeletAddresses : [];
            var address = linkAddresses.Concat(kubeletAddresses).FirstOrDefault(own => own.AddressFamily == vip.AddressFamily);
            return address is null ? null : new PathEnd(Node, Network, address);
        }
    }
}
