using System.Net;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class NetworkKeys
{
    // 1280 is the minimum that IPv6 allows (RFC 8200, section 5); 9216 is the maximum that common switches support.
    public static KeyType<int> Mtu { get; } = Integer(NetworkSpec.MinMtu, NetworkSpec.MaxMtu);

    public static Mapping<NetworkSpec> All { get; } =
        new Mapping<NetworkSpec>()
            .Key(
                "podCIDRs",
                AddressRanges(least: 1, most: 2),
                "Address ranges for pods: one range, or one IPv4 and one IPv6 range. Each node gets a /24 (a /64 for IPv6), unless a "
                    + "config patch sets a different size.",
                network => network.PodCidrs,
                (network, ranges) => network with { PodCidrs = ranges }
            )
            .Key(
                "serviceCIDRs",
                AddressRanges(least: 1, most: 2),
                "Address ranges for Services, in the same address families as the pod ranges.",
                network => network.ServiceCidrs,
                (network, ranges) => network with { ServiceCidrs = ranges }
            )
            .Key(
                "operatorCIDRs",
                Networks(),
                "Networks from which you administer the cluster. The network policies and Talos' firewall let them reach the Talos API, "
                    + "the Kubernetes API and the kubelet. The XDP filter passes their traffic unfiltered, except on the validator's UDP "
                    + "ports. If the list is empty, the network policies let anyone connect to the Talos API, which still requires a "
                    + "client certificate.",
                network => network.OperatorCidrs,
                (network, ranges) => network with { OperatorCidrs = ranges }
            )
            .Key(
                "privateCIDRs",
                AddressRanges(),
                "Networks from which etcd, the kubelet and Cilium choose their address. The default is the network of each node's "
                    + "privateInterface.",
                network => network.PrivateCidrs,
                (network, ranges) => network with { PrivateCidrs = ranges }
            )
            .Key(
                "virtualIP",
                Text(AddressFormats.Ip, text => IPAddress.Parse(text)),
                "Virtual IP for the endpoint: an unused address on the control planes' L2 network. Talos assigns it to one control plane, "
                    + "and moves it to another if that node fails.",
                (network, address) => network with { VirtualIp = address }
            )
            .Key(
                "dnsDomain",
                Text(NameFormats.DnsDomain),
                "DNS domain of the cluster's Services.",
                network => network.DnsDomain,
                (network, domain) => network with { DnsDomain = domain }
            )
            .Key(
                "mtu",
                Mtu,
                "MTU of the network between the nodes. All NICs and switches must support it. Slipway sets it in Cilium and on each "
                    + "node's interface and privateInterface. A node without an interface keeps the MTU of its link.",
                network => network.Mtu,
                (network, mtu) => network with { Mtu = mtu }
            )
            .Key(
                "tunnel",
                Choice(("none", TunnelProtocol.None), ("vxlan", TunnelProtocol.Vxlan), ("geneve", TunnelProtocol.Geneve)),
                "Tunnel protocol for pod traffic between nodes. Use none (native routing) if all nodes are on one L2 network, and vxlan "
                    + "or geneve if there are routers between them.",
                network => network.Tunnel,
                (network, tunnel) => network with { Tunnel = tunnel }
            );
}
