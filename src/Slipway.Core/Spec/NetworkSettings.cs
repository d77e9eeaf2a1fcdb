using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec;

/// <summary>
/// The machine config settings, other than links, that determine which addresses a node has and uses (Talos:
/// internal/app/machined/pkg/controllers, k8s/nodeip_config.go, etcd/spec.go and network/node_address.go).
/// </summary>
internal sealed record NetworkSettings
{
    public bool IsControlPlane { get; init; }

    /// <summary>True when Talos asks for DHCP on every NIC that the config does not mention.</summary>
    public bool HasDefaultDhcp { get; init; }

    public bool HasKubeSpan { get; init; }

    /// <summary>KubeSpan's MTU; null for Talos' default.</summary>
    public int? KubeSpanMtu { get; init; }

    public IReadOnlyList<string> KubeletSubnets { get; init; } = [];

    /// <summary>The subnets from which etcd chooses its advertised addresses.</summary>
    public IReadOnlyList<string> EtcdSubnets { get; init; } = [];

    public IReadOnlyList<string> PodCidrs { get; init; } = [];

    public IReadOnlyList<string> ServiceCidrs { get; init; } = [NetworkSpec.DefaultServiceCidr];

    /// <summary>True for nodeAddressSortAlgorithm v2.</summary>
    public bool PrefersLongerPrefix { get; init; }

    /// <summary>
    /// The subnets from which the kubelet chooses its addresses. By default, it uses one address for each family of the service CIDRs.
    /// </summary>
    public IEnumerable<string> KubeletFilter => KubeletSubnets.Count > 0 ? KubeletSubnets : ServiceCidrs.Select(WholeFamily);

    public static string WholeFamily(string range) => range.Contains(':', StringComparison.Ordinal) ? "::/0" : "0.0.0.0/0";

    /// <summary>Parses a CIDR, or an address as a single-address CIDR. Returns null for other text.</summary>
    public static Cidr? ParseRange(string? text) =>
        Cidr.TryParse(text ?? "", out var range) ? range
        : IpText.TryParse(text ?? "", out var address) ? Cidr.Host(address)
        : null;

    /// <summary>Returns the possible node addresses in Talos' order of preference: IPv4 first, then the lowest.</summary>
    public IEnumerable<IPAddress> Sort(IEnumerable<Cidr> addresses)
    {
        var inner = PodCidrs.Concat(ServiceCidrs).Select(ParseRange).OfType<Cidr>().ToList();
        return addresses
            .Where(own => own.IsGlobal && !inner.Exists(range => range.Contains(own.Address)))
            .Order(Comparer<Cidr>.Create(Compare))
            .Select(own => own.Address);
    }

    private int Compare(Cidr left, Cidr right) =>
        left.IsIpv6 != right.IsIpv6 ? left.IsIpv6.CompareTo(right.IsIpv6)
        : PrefersLongerPrefix && left.Contains(right.Address) != right.Contains(left.Address) ? right.Prefix.CompareTo(left.Prefix)
        : left.Address.GetAddressBytes().AsSpan().SequenceCompareTo(right.Address.GetAddressBytes());
}
