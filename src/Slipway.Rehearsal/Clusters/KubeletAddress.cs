using System.Net;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Clusters;

/// <summary>Chooses a Node's InternalIP among the machine's addresses (Talos: controllers/k8s/nodeip.go).</summary>
internal static class KubeletAddress
{
    /// <summary>
    /// Returns the node's InternalIP. In a rehearsal, the machine's loopback address replaces its first address and any DHCP lease that is
    /// not simulated.
    /// </summary>
    public static IPAddress Choose(RehearsedNode node)
    {
        if (node.Active is not { } config)
        {
            return node.Info.Address;
        }

        var subnets = config
            .DocumentsOf("KubeNodeConfig")
            .Append(config.Main.At("machine", "kubelet"))
            .SelectMany(kubelet => kubelet.TextsAt("nodeIP", "validSubnets"));
        List<IPAddress> chosen = [];
        foreach (var subnet in subnets)
        {
            if (subnet.StartsWith('!'))
            {
                chosen.RemoveAll(address => Contains(subnet[1..], address));
            }
            else
            {
                chosen.AddRange(ListAddresses(node).Where(address => Contains(subnet, address)));
            }
        }

        return chosen.FirstOrDefault(node.Info.Address);
    }

    public static IEnumerable<IPAddress> ListAddresses(RehearsedNode node) =>
        NodeAddressing
            .Links(node)
            .SelectMany(link => link.Addresses)
            .Select(own => IPAddress.Parse(own.Split('/')[0]))
            .Prepend(node.Info.Address);

    private static bool Contains(string subnet, IPAddress address) =>
        IPNetwork.TryParse(subnet, out var network) ? network.Contains(address) : subnet == $"{address}";
}
