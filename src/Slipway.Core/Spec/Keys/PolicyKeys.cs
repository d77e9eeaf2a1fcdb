using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class PolicyKeys
{
    public static Mapping<PolicySpec> All { get; } =
        new Mapping<PolicySpec>()
            .Key(
                "enabled",
                Flag,
                "Apply Slipway's Cilium network policies.",
                policies => policies.Enabled,
                (policies, enabled) => policies with { Enabled = enabled }
            )
            .Key(
                "audit",
                Flag,
                "Audit mode: Cilium logs the packets that the network policies would drop, but does not drop them. 'slipway policy "
                    + "enforce' sets this key to false.",
                policies => policies.Audit,
                (policies, audit) => policies with { Audit = audit }
            )
            .Key(
                "hostFirewall",
                Flag,
                "Talos' ingress firewall, which protects a node as soon as it boots. If you omit the key, every node closes its "
                    + "internal ports and drops denyCIDRs, and validator workers also block all other ports while the network policies are "
                    + "enforced. With true, all nodes block, even in audit mode; that requires network.operatorCIDRs, and an IP "
                    + "address for every node. With false, no node has a firewall, and the RPC listens only on 127.0.0.1.",
                (policies, firewall) => policies with { HostFirewall = firewall }
            )
            .Key(
                "gossip",
                Ports("udp"),
                "Port range for gossip and the validator's other peer-to-peer protocols, open to anyone over UDP and TCP. Agave needs at "
                    + "least 27 ports, such as 8000-8030. The default range has fewer, and Slipway refuses to start enforcing network "
                    + "policies with too few ports.",
                policies => policies.Gossip,
                (policies, ports) => policies with { Gossip = ports }
            )
            .Key(
                "rpc",
                Ports("tcp"),
                "TCP ports of the validator's RPC and its WebSocket.",
                policies => policies.Rpc,
                (policies, ports) => policies with { Rpc = ports }
            )
            .Key(
                "rpcClients",
                List(Choice(("operators", RpcClient.Operators), ("nodes", RpcClient.Nodes)), most: 2),
                "Clients that can reach the RPC in addition to the Jupiter API pods: operators (network.operatorCIDRs), nodes (of this "
                    + "cluster), or both.",
                policies => policies.RpcClients,
                (policies, clients) => policies with { RpcClients = clients }
            )
            .Key(
                "open",
                Map(NameFormats.DnsLabel, OpeningKeys.All),
                "Additional ports to open, as named entries. Each entry applies to the network policies and Talos' "
                    + "firewall. The XDP filter treats the addresses and networks in 'from' as known senders, except for networks larger "
                    + "than a /8. Slipway checks an entry with such a network as if it were open to everybody. The private range "
                    + "fc00::/7 is exempt from this size limit. An entry named doublezero, exporter, geyser or relayer is a preset, which "
                    + "has default ports and sources.",
                (policies, open) => policies with { Open = open }
            )
            .Key(
                "validatorPods",
                Map(NameFormats.LabelKey, AnyText(NameFormats.LabelValue)),
                "Labels that select validator pods without host networking, in any namespace. The network policies protect these pods "
                    + "like validator nodes.",
                policies => policies.ValidatorPods,
                (policies, labels) => policies with { ValidatorPods = labels }
            )
            .Section("jupiter", Jupiter(), "The Jupiter API pods. Only these pods and the clients in rpcClients can reach the RPC.")
            .Key(
                "allowedDomains",
                List(Text(NameFormats.DomainPattern)),
                "DNS names that pods in Jupiter's namespace can resolve and connect to. A leading '*.' or '**.' matches up to three "
                    + "DNS labels.",
                policies => policies.AllowedDomains,
                (policies, domains) => policies with { AllowedDomains = domains }
            )
            .Key(
                "denyCIDRs",
                Networks(most: 1024),
                "Source networks to block. Talos' firewall drops their packets on all nodes, and enforced network policies also on all "
                    + "pods. In the modes guard and enforce, the XDP filter drops them on the ports that it protects. The addresses of "
                    + "operators, nodes and pods are never blocked.",
                policies => policies.DenyCidrs,
                (policies, ranges) => policies with { DenyCidrs = ranges }
            );

    private static Mapping<PolicySpec> Jupiter() =>
        new Mapping<PolicySpec>()
            .Key(
                "namespace",
                Text(NameFormats.DnsLabel),
                "Namespace of the Jupiter API pods.",
                policies => policies.JupiterNamespace,
                (policies, name) => policies with { JupiterNamespace = name }
            )
            .Key(
                "labels",
                Map(NameFormats.LabelKey, AnyText(NameFormats.LabelValue)),
                "Labels that select the Jupiter API pods.",
                policies => policies.JupiterLabels,
                (policies, labels) => policies with { JupiterLabels = labels }
            )
            .Key(
                "clients",
                List(Text(AddressFormats.NamespaceOrNetwork)),
                "Clients that can connect to the Jupiter API pods: namespaces such as ingress-nginx, and networks such as 203.0.113.0/24. "
                    + "Nodes and pods in the same namespace can always connect.",
                policies => policies.JupiterClients,
                (policies, clients) => policies with { JupiterClients = clients }
            );

    private static KeyType<PortRange> Ports(string protocol) =>
        Text(
            MiscFormats.PortsOf(protocol),
            text => MiscFormats.TryPorts(text, out var ports) ? ports : throw new FormatException($"'{text}' is not a port range"),
            ports => $"{ports.First}-{ports.Last}",
            anyScalar: true
        );
}
