using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to give Cilium a larger MTU than the links between the nodes will have. A cluster that already runs with this mismatch only gets
/// a warning, so that it stays manageable.
/// </summary>
internal static class MtuRefusals
{
    private const int MaxListedNodes = 4;

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var links = FindSmallLinks(desired, observed);
        return links.Count > 0 && IntroducesMismatch(desired, observed, links) ? [Describe(desired, links)] : [];
    }

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        var links = FindSmallLinks(desired, observed);
        if (links.Count > 0 && !IntroducesMismatch(desired, observed, links))
        {
            var mismatch = Describe(desired, links);
            yield return $"{mismatch.Message}; {mismatch.Hint}";
        }
    }

    private static bool IntroducesMismatch(DesiredState desired, ObservedState observed, List<ClusterLink> links)
    {
        // If the release cannot be read now, the Cilium phase checks again before it runs Helm.
        if (UnknownParts.Gaps(desired, observed).Release is not null || !CiliumPlanner.NeedsHelm(desired, observed.Cluster))
        {
            return false;
        }

        return observed.Cluster.RunningRelease is not { } running || links.Exists(link => ReadMtu(running.Values) <= link.Mtu);
    }

    /// <summary>Returns 0 if the agents detect the MTU themselves.</summary>
    private static long ReadMtu(JsonObject values) => new ValueReader(values).Integer("MTU") ?? 0;

    private static List<ClusterLink> FindSmallLinks(DesiredState desired, ObservedState observed) =>
        [
            .. from node in desired.ActiveNodes
            let seen = observed.Nodes.GetValueOrDefault(node.Name)
            where seen is { Links.Count: > 0 }
            let link = FindClusterLink(desired.Spec, node, seen)
            where link is not null && link.Mtu < ReadMtu(desired.CiliumValues)
            select link,
        ];

    /// <summary>Finds the link for pod traffic, with the MTU that it will have after the run. Returns null if either is unknown.</summary>
    private static ClusterLink? FindClusterLink(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        var network = LiveNetwork.WithLeases(spec.NetworkOf(node), seen, node.Address);
        var nodeIp = network.KubeletAddresses.Count > 0 ? $"{network.KubeletAddresses[0]}" : node.Address;
        var live = network.ClusterLink is { IsSelected: false } named
            ? seen.Links.FirstOrDefault(link => link.Name == named.Name)
            : seen.Links.FirstOrDefault(link => link.Addresses.Any(address => address.Split('/')[0] == nodeIp));
        if (live is null)
        {
            return null;
        }

        var configuredMtu = network.ClusterLink?.Mtu ?? network.MtuOf(live.Name);
        if (configuredMtu is null && network.Links.Any(link => link.Mtu > live.Mtu && MayRaiseMtu(link)))
        {
            return null;
        }

        var nicsInUse = seen.Links.Count(link => link.IsPhysical && link.Addresses.Any(address => !address.Contains(':')));
        var isOnlyNic = live.IsPhysical && nicsInUse <= 1;
        return new ClusterLink(node, Excerpt.Clean(live.Name, 40), configuredMtu ?? live.Mtu, isOnlyNic);

        // A selector may match the same NIC, a new bond or bridge may take the NIC as a member, and a bridge follows its members' MTU.
        bool MayRaiseMtu(NetworkLink other) =>
            other is { IsSelected: true, Addresses.Count: 0 }
            || (other.Kind is LinkKind.Bond or LinkKind.Bridge && seen.Links.All(link => link.Name != other.Name))
            || (network.ClusterLink is { Kind: LinkKind.Bridge } bridge && bridge.Lower.Contains(other.Name));
    }

    private static ChangeRefusal Describe(DesiredState desired, List<ClusterLink> links)
    {
        var mtu = ReadMtu(desired.CiliumValues);
        var smallest = links.Min(link => link.Mtu);
        var found = ShortList.Names([.. links.Select(link => $"{link.Node.Name} ({link.Name}: {link.Mtu})")], MaxListedNodes);
        var userValues = UserValues.Read(desired.Spec.Cilium, "cilium.values", []).Values;
        var hint =
            ReadMtu(userValues) > 0
                ? $"lower the MTU in cilium.values to {smallest}, or remove it there so that Cilium follows network.mtu"
                : $"set network.mtu to {smallest}; or, if the network supports MTU {mtu}, {DescribeRaising(desired.Spec, links, mtu)}";
        return new ChangeRefusal(
            [],
            $"Cilium's MTU {mtu} exceeds the link MTU of {found}, which drops large packets between pods",
            $"links with MTU {mtu}",
            found,
            hint
        )
        {
            AllowsRollback = true,
        };
    }

    private static string DescribeRaising(ClusterSpec spec, List<ClusterLink> links, long mtu)
    {
        var steps = links
            .GroupBy(DescribeStep, link => link.Node.Name)
            .Select(nodes => $"{nodes.Key} {ShortList.Names([.. nodes], MaxListedNodes)}");
        return string.Join(", and ", steps);

        string DescribeStep(ClusterLink link)
        {
            if (spec.NetworkOf(link.Node).Links.Count > 0)
            {
                return $"set 'mtu: {mtu}' for {link.Name} in the config patches of";
            }

            // Suggest the short form only for a node's single NIC. An 'interface' key disables default DHCP on all other links, and a bond
            // or VLAN needs more settings than a name.
            return link.IsOnlyNic
                ? $"add 'interface: {{name: {link.Name}}}' to"
                : $"describe {link.Name} and any other link in use under 'interface' and 'privateInterface' of";
        }
    }

    /// <param name="IsOnlyNic">True if the link is a NIC, and no other NIC has an IPv4 address.</param>
    private sealed record ClusterLink(NodeSpec Node, string Name, int Mtu, bool IsOnlyNic);
}
