using System.Net;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class NetworkKeys
{
    // 1280 is the least that IPv6 allows (RFC 8200, section 5); 9216 is the most that common switches carry.
    public static KeyType<int> Mtu { get; } = Integer(NetworkSpec.MinMtu, NetworkSpec.MaxMtu);

    public static Mapping<NetworkSpec> All { get; } =
        new Mapping<NetworkSpec>()
            .Key(
                "podCIDRs",
                AddressRanges(least: 1, most: 2),
                "Address ranges for pods: one, or one IPv4 and one IPv6. Each node uses a /24 (IPv6: /64), "
                    + "unless a patch sets another size.",
                network => network.PodCidrs,
                (network, ranges) => network with { PodCidrs = ranges }
            )
            .Key(
                "serviceCIDRs",
                AddressRanges(least: 1, most: 2),
                "Address ranges for services; same address families as for pods.",
                network => network.ServiceCidrs,
                (network, ranges) => network with { ServiceCidrs = ranges }
            )
            .Key(
                "operatorCIDRs",
                Networks(),
                "Networks you administer from. Always allowed by policies; the filter judges them only on the validator's UDP ports.",
                network => network.OperatorCidrs,
                (network, ranges) => network with { OperatorCidrs = ranges }
            )
            .Key(
                "privateCIDRs",
                AddressRanges(),
                "Networks in which etcd, kubelet and Cilium take their address. The default is the network of each node's "
                    + "privateInterface.",
                network => network.PrivateCidrs,
                (network, ranges) => network with { PrivateCidrs = ranges }
            )
            .Key(
                "virtualIP",
                Text(AddressFormats.Ip, text => IPAddress.Parse(text)),
                "A free address on the control planes' L2 network, for the endpoint. One control plane holds it, and Talos moves it when "
                    + "that one fails.",
                (network, address) => network with { VirtualIp = address }
            )
            .Key(
                "dnsDomain",
                Text(NameFormats.DnsDomain),
                "DNS domain of the cluster's services.",
                network => network.DnsDomain,
                (network, domain) => network with { DnsDomain = domain }
            )
            .Key(
                "mtu",
                Mtu,
                "MTU of the nodes' network; must be supported by all NICs and switches.",
                network => network.Mtu,
                (network, mtu) => network with { Mtu = mtu }
            )
            .Key(
                "tunnel",
                Choice(("none", TunnelProtocol.None), ("vxlan", TunnelProtocol.Vxlan), ("geneve", TunnelProtocol.Geneve)),
                "Tunnel for pod traffic between nodes: none on one L2 network, vxlan or geneve for nodes behind routers.",
                network => network.Tunnel,
                (network, tunnel) => network with { Tunnel = tunnel }
            );
}
