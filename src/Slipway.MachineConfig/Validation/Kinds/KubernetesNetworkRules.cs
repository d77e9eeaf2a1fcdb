using Slipway.MachineConfig.Formats;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates the pod and service ranges of KubeNetworkConfig, following pkg/machinery/config/types/k8s/network.go.</summary>
internal static class KubernetesNetworkRules
{
    /// <summary>The minimum number of host bits in a range. A smaller range is not usable.</summary>
    private const int MinHostBits = 4;

    /// <summary>The maximum host bits of a service range, because kube-apiserver tracks service addresses in a bitmap.</summary>
    private const int MaxServiceBits = 20;

    /// <summary>
    /// The maximum difference between the prefix lengths of the pod range and a node's range. kube-controller-manager creates at most 2^16
    /// node ranges.
    /// </summary>
    private const int MaxNodeBits = 16;

    public static void Check(ConfigValue network)
    {
        var ipv4 = NodeMask(network["nodeCIDRMaskSizeIPv4"], 24, 32);
        var ipv6 = NodeMask(network["nodeCIDRMaskSizeIPv6"], 64, 128);
        Ranges(network, "podSubnets", (value, range) =>
        {
            var mask = range.IsIpv6 ? ipv6 : ipv4;
            if (mask < range.Prefix || mask - range.Prefix > MaxNodeBits)
            {
                value.Error(
                    $"{range} cannot be divided into a /{mask} for each node",
                    $"a network from /{mask - MaxNodeBits} to /{mask}",
                    $"nodeCIDRMaskSizeIPv{(range.IsIpv6 ? 6 : 4)} of this document sets the size for each node, on workers too"
                );
            }
        });
        Ranges(network, "serviceSubnets", (value, range) =>
        {
            if (range.Bits - range.Prefix > MaxServiceBits)
            {
                value.Error($"{range} is too large for services", $"a /{range.Bits - MaxServiceBits} or smaller");
            }
        });
        if (network["podSubnets"].Items.Count != network["serviceSubnets"].Items.Count)
        {
            network["serviceSubnets"]
                .Error(
                    "the number of service ranges differs from the number of pod ranges",
                    "one of each, or one IPv4 and one IPv6 of each"
                );
        }
    }

    /// <summary>
    /// Returns the prefix length of each node's pod range. Returns null for an invalid value, which skips the checks that depend on it.
    /// </summary>
    private static int? NodeMask(ConfigValue value, int usual, int most)
    {
        if (value.Number >= 0 && value.Number <= most)
        {
            return value.Number == 0 ? usual : (int)value.Number;
        }

        value.Error("not a prefix length", $"a number from 1 to {most}");
        return null;
    }

    private static void Ranges(ConfigValue network, string field, Action<ConfigValue, Cidr> checkSize)
    {
        network.Require(field);
        var families = new HashSet<bool>();
        foreach (var value in network[field].Items)
        {
            if (!Cidr.TryParse(value.Text, out var range) || range.HasHostBits)
            {
                value.Error($"'{value.Text}' is not a network", "a network with zero host bits, such as 10.244.0.0/16");
            }
            else if (range.Bits - range.Prefix < MinHostBits)
            {
                value.Error($"{range} is too small", $"a /{range.Bits - MinHostBits} or larger");
            }
            else if (!families.Add(range.IsIpv6))
            {
                value.Error($"a second {(range.IsIpv6 ? "IPv6" : "IPv4")} range", "at most one IPv4 and one IPv6 range");
            }
            else
            {
                checkSize(value, range);
            }
        }
    }
}
