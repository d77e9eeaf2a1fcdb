using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the cluster's address ranges, its endpoint and its operators.</summary>
internal static class NetworkRules
{
    /// <summary>Checks that the endpoint is not a worker's address, and warns if it reaches only one of several control planes.</summary>
    public static void CheckEndpoint(SpecValue root, SpecFindings findings)
    {
        if (SpecNetworks.Endpoint(root) is not var (at, host))
        {
            return;
        }

        var nodes = root.ItemsOf("nodes");
        var owner = nodes.FirstOrDefault(node => IpText.Canonical(node.TextOf("address") ?? "") == host.ToString());
        if (owner?.TextOf("role") is not { } role)
        {
            return;
        }

        var name = owner.TextOf("name") ?? owner.Path;
        if (role == "worker")
        {
            findings.Error(
                at,
                $"the endpoint is the address of the worker {name}",
                "an address of a control plane",
                "workers run no API server"
            );
        }
        else if (nodes.Count(node => node.TextOf("role") == "controlplane") > 1 && root.BooleanOf("allowSingleEndpoint") is not true)
        {
            findings.Warning(
                at,
                $"the endpoint is the address of only one control plane, {name}",
                "a virtual IP, DNS name or load balancer for all of them",
                $"when {name} is down, kubectl cannot reach the Kubernetes API; to accept that, set allowSingleEndpoint: true"
            );
        }
    }

    /// <summary>Checks that the addresses of pods, services, nodes and operators do not overlap, which would misroute packets.</summary>
    public static void CheckOverlap(SpecValue root, SpecFindings findings)
    {
        List<Range> inner =
        [
            .. Ranges(root, "podCIDRs", NetworkSpec.DefaultPodCidr, "pod"),
            .. Ranges(root, "serviceCIDRs", NetworkSpec.DefaultServiceCidr, "service"),
        ];
        CheckEachOther(inner, root, findings);
        CheckNodesOutside(inner, root, findings);
        CheckOperatorsOutside(inner, root, findings);
    }

    private static void CheckEachOther(List<Range> inner, SpecValue root, SpecFindings findings)
    {
        for (var i = 0; i < inner.Count; i++)
        {
            foreach (var before in inner.Take(i).Where(before => before.Cidr.Overlaps(inner[i].Cidr)))
            {
                findings.Error(inner[i].At ?? before.At ?? root, $"{inner[i]} overlaps {before}", "ranges that do not overlap");
            }
        }
    }

    private static void CheckNodesOutside(List<Range> inner, SpecValue root, SpecFindings findings)
    {
        foreach (var (at, address, name) in SpecNetworks.NodeAddresses(root))
        {
            foreach (var range in inner.Where(range => range.Cidr.Contains(address)))
            {
                findings.Error(
                    at,
                    $"address {address} of node {name} is in the {range}",
                    "node addresses outside the pod and service ranges",
                    $"choose another range under network.{range.What}CIDRs"
                );
            }
        }

        foreach (var (at, cidr) in root.ItemsOf("nodes").SelectMany(SpecNetworks.StaticAddresses))
        {
            foreach (var range in inner.Where(range => cidr.Overlaps(range.Cidr) && !range.Cidr.Contains(cidr.Address)))
            {
                findings.Error(
                    at,
                    $"the network of {cidr} ({cidr.Network}) overlaps the {range}",
                    "pod and service ranges outside the nodes' network",
                    $"choose another range under network.{range.What}CIDRs"
                );
            }
        }

        if (SpecNetworks.Endpoint(root) is var (endpoint, host) && inner.FirstOrDefault(range => range.Cidr.Contains(host)) is { } hit)
        {
            findings.Error(endpoint, $"the endpoint's address {host} is in the {hit}", "an address outside the pod and service ranges");
        }

        if (VirtualIpRules.Read(root) is var (key, shared) && inner.FirstOrDefault(range => range.Cidr.Contains(shared)) is { } around)
        {
            findings.Error(key, $"the virtual IP {shared} is in the {around}", "an address outside the pod and service ranges");
        }
    }

    private static void CheckOperatorsOutside(List<Range> inner, SpecValue root, SpecFindings findings)
    {
        foreach (var (at, cidr) in SpecNetworks.Read(root.Find("network", "operatorCIDRs")).Where(entry => entry.Cidr.Prefix > 0))
        {
            foreach (var range in inner)
            {
                if (range.Cidr.Contains(cidr))
                {
                    findings.Error(
                        at,
                        $"the operator network {cidr} is in the {range}",
                        "networks outside the pod and service ranges",
                        "replies to operators would stay inside the cluster"
                    );
                }
                else if (cidr.Overlaps(range.Cidr))
                {
                    findings.Warning(
                        at,
                        $"the operator network {cidr} includes the {range}, so {range.What}s would be treated as operators",
                        "smaller networks without it"
                    );
                }
            }
        }
    }

    private static IEnumerable<Range> Ranges(SpecValue root, string key, string fallback, string what)
    {
        var list = root.Find("network") is { } network ? network.Find(key) : null;
        if (list is not null)
        {
            return SpecNetworks.Read(list).Select(entry => new Range(entry.At, entry.Cidr, what));
        }

        // If the section has errors, the intended range is unknown, so the default is not assumed.
        return root.Find("network") is { IsWhole: false } || !Cidr.TryParse(fallback, out var cidr) ? [] : [new Range(null, cidr, what)];
    }

    /// <summary>
    /// Checks that there is at most one range per address family, and that pods have every family that services have (Kubernetes,
    /// "IPv4/IPv6 dual-stack").
    /// </summary>
    public static void CheckAddressFamilies(SpecValue root, SpecFindings findings)
    {
        var pods = SpecNetworks.Read(root.Find("network", "podCIDRs")).ToList();
        var services = SpecNetworks.Read(root.Find("network", "serviceCIDRs")).ToList();
        CheckTwice(pods, "pod", findings);
        CheckTwice(services, "service", findings);
        if (pods.Count == 0 || services.Count == 0)
        {
            return;
        }

        foreach (var (at, cidr) in services.Where(service => pods.All(pod => pod.Cidr.IsIpv6 != service.Cidr.IsIpv6)))
        {
            findings.Error(at, $"services have {Family(cidr)} addresses, but pods do not", $"an additional {Family(cidr)} pod range");
        }
    }

    private static void CheckTwice(List<(SpecValue At, Cidr Cidr)> ranges, string what, SpecFindings findings)
    {
        foreach (var (at, cidr) in ranges.Skip(1).Where(range => range.Cidr.IsIpv6 == ranges[0].Cidr.IsIpv6))
        {
            findings.Error(at, $"a second {Family(cidr)} range for {what}s", "one range, or one IPv4 and one IPv6");
        }
    }

    private static string Family(Cidr cidr) => cidr.IsIpv6 ? "IPv6" : "IPv4";

    public static void CheckTunnel(SpecValue root, SpecFindings findings)
    {
        if (root.TextOf("network", "tunnel") is not (null or "none") && root.BooleanOf("cilium", "autoDirectNodeRoutes") is true)
        {
            findings.Error(
                root.Find("cilium", "autoDirectNodeRoutes")!,
                "direct routes cannot be combined with network.tunnel",
                "one of the two",
                "remove this key"
            );
        }
    }

    /// <summary>Checks that operator networks are set, and that no denied network overlaps the operators or the nodes.</summary>
    public static void CheckOperatorNetworks(SpecValue root, SpecFindings findings)
    {
        var network = root.Find("network");
        var list = network?.Find("operatorCIDRs");
        if (network is { IsWhole: true } or null && (list is null || (list.Items.Count == 0 && list.IsWhole)))
        {
            findings.Warning(
                list ?? network ?? root,
                "no operator networks are set",
                "network.operatorCIDRs with the networks that you administer from",
                "without them, the network policies and the XDP filter may block you"
            );
        }

        var operators = SpecNetworks.Read(list).ToList();
        foreach (var (at, cidr) in operators.Where(entry => entry.Cidr.Prefix == 0))
        {
            findings.Warning(at, "all addresses would be treated as operators", "the networks that you administer from");
        }

        List<(string Who, Cidr Cidr)> keep =
        [
            .. operators.Where(entry => entry.Cidr.Prefix > 0).Select(entry => ("operators", entry.Cidr)),
            .. SpecNetworks
                .NodeAddresses(root)
                .Select(entry => ($"node {entry.Name}", new Cidr(entry.Address, entry.Address.GetAddressBytes().Length * 8))),
        ];
        foreach (var (at, denied) in SpecNetworks.Read(root.Find("policies", "denyCIDRs")))
        {
            foreach (var (who, cidr) in keep.Where(entry => denied.Overlaps(entry.Cidr)).Take(1))
            {
                findings.Error(
                    at,
                    $"denies {denied}, which overlaps {cidr} ({who})",
                    "networks without operators and nodes",
                    "this would lock you out or disconnect nodes"
                );
            }
        }
    }

    /// <summary>
    /// Checks that the spec has the IP addresses of all operators and nodes, because Talos' firewall blocks every other source.
    /// </summary>
    public static void CheckHostFirewall(SpecValue root, SpecFindings findings)
    {
        if (root.BooleanOf("policies", "hostFirewall") is not true)
        {
            return;
        }

        var key = root.Find("policies", "hostFirewall")!;
        if (root.ItemsOf("network", "operatorCIDRs").Count == 0)
        {
            findings.Error(
                key,
                "Talos' firewall would block all operators: network.operatorCIDRs is empty",
                "network.operatorCIDRs",
                "without this key, the firewall still closes the internal ports"
            );
        }

        foreach (
            var address in root.ItemsOf("nodes")
                .Select(node => node.Find("address"))
                .OfType<SpecValue>()
                .Where(address => !IpText.TryParse(address.Text, out _))
        )
        {
            findings.Error(
                address,
                $"Talos' firewall needs the IP address of every node, but {address.Text} is a DNS name",
                "an IP address",
                "use the node's IP address, or remove policies.hostFirewall"
            );
        }
    }

    /// <param name="At">The range's location in the spec; null for a default range.</param>
    private sealed record Range(SpecValue? At, Cidr Cidr, string What)
    {
        public override string ToString() => $"{What} range {Cidr}{(At is null ? " (the default)" : "")}";
    }
}
