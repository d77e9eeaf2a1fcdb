using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Warns if a link from a config patch, such as a storage NIC, can take over the cluster's traffic. Without subnets, the kubelet and etcd
/// use the node's lowest address (siderolabs/talos#9030). A node then stays on the subnet that it has started with.
/// </summary>
internal static class NodeIpRule
{
    public static void Check(ValidationContext config, RenderRequest request)
    {
        var network = request.Spec.NetworkOf(request.Node);
        List<string> services = [];
        if (network.Settings.KubeletSubnets.Count == 0)
        {
            services.Add("kubelet");
        }

        if (config.IsControlPlane && network.Settings.EtcdSubnets.Count == 0)
        {
            services.Add("etcd");
        }

        CheckSecondAddress(config, request, network);
        if (services.Count == 0 || FindCompetingLink(network, request) is not { } link)
        {
            return;
        }

        var warning = request.AtSpecKey(
            Severity.Warning,
            "network.privateCIDRs",
            $"Talos gives {string.Join(" and ", services)} the node's lowest address, so the cluster's traffic {link}",
            null,
            "list the networks for the cluster's own traffic in network.privateCIDRs; on a running cluster, this reboots the control planes"
        );
        config.Add(warning with { IsAdvice = true });
    }

    /// <summary>
    /// Warns if the node has a second, lower address in the same subnet as its spec address. A subnet filter cannot choose between the two,
    /// so the kubelet uses the lower address even with privateCIDRs.
    /// </summary>
    private static void CheckSecondAddress(ValidationContext config, RenderRequest request, NodeNetwork network)
    {
        if (!IpText.TryParse(request.Node.Address, out var own))
        {
            return;
        }

        var ownNetwork = network.LinkWith(own)?.Addresses.First(cidr => cidr.Address.Equals(own));
        var taken = network.KubeletAddresses.FirstOrDefault(address => !address.Equals(own) && ownNetwork?.Contains(address) == true);
        if (taken is null)
        {
            return;
        }

        var warning = request.AtSpecKey(
            Severity.Warning,
            "network.privateCIDRs",
            $"Talos gives the cluster's traffic on {request.Node.Name} the node's lowest address, which is {taken} and not {own}",
            null,
            $"remove {taken} from the interface, or make it the node's address"
        );
        config.Add(warning with { IsAdvice = true });
    }

    /// <summary>
    /// Describes the link whose address is, or may become, lower than the node's address in the spec; null if there is none.
    /// </summary>
    private static string? FindCompetingLink(NodeNetwork network, RenderRequest request)
    {
        var declared = request.Spec.NetworkOf(request.Node with { FinalNetwork = null });
        var intended = declared.Links.SelectMany(link => link.Addresses).Select(cidr => cidr.Address).ToList();
        if (IpText.TryParse(request.Node.Address, out var nodeAddress))
        {
            intended.Add(nodeAddress);
        }

        // Addresses in a subnet that the operator chose for either the kubelet or etcd count as intended for both.
        intended.AddRange(network.Filter(network.Settings.KubeletSubnets));
        intended.AddRange(network.Filter(network.Settings.EtcdSubnets));
        foreach (var family in network.Settings.ServiceCidrs.Select(NetworkSettings.WholeFamily))
        {
            var candidates = network.Filter([family]);
            if (candidates.Any(intended.Contains) && !intended.Contains(candidates[0]) && network.LinkWith(candidates[0]) is { } lowest)
            {
                return $"uses {lowest.Addresses.First(cidr => cidr.Address.Equals(candidates[0])).Network} on {lowest.Name}";
            }
        }

        // Ignore links chosen by a device selector if the spec declares a DHCP link, because the selector may match that same link.
        var others = network.Links.Where(link => !link.IsSelected || !declared.Links.Any(own => own.Dhcp4));
        var leased = others.FirstOrDefault(link => link.Dhcp4 && declared.Links.All(own => own.Name != link.Name));
        return declared.Links.Count > 0 && leased is not null ? $"may use the DHCP lease of {leased.Name}" : null;
    }
}
