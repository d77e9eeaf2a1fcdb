using System.Net;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <content>Links, addresses, names.</content>
internal static partial class ResourceRendering
{
    /// <summary>ethtool's -1 for an unknown speed, which Talos reads as an unsigned number.</summary>
    private const long UnknownSpeed = uint.MaxValue;

    private static IEnumerable<ResourceBody> Chains(RehearsedNode node)
    {
        if (node.Active is not { } config || !NodeFirewall.IsOn(config) || node.Has(Misconfiguration.NoFirewall))
        {
            return [];
        }

        var policy = NodeFirewall.Blocks(config) ? "drop" : "accept";
        return
        [
            new("ingress", $"type: filter\nhook: input\npriority: -140\npolicy: {policy}\nrules: []\n"),
            new("prerouting", "type: filter\nhook: prerouting\npriority: -110\npolicy: accept\nrules: []\n"),
        ];
    }

    private static IEnumerable<ResourceBody> Links(RehearsedNode node)
    {
        yield return new(
            "lo",
            """
            index: 1
            type: loopback
            linkIndex: 0
            flags: UP,LOOPBACK,RUNNING,LOWER_UP
            hardwareAddr: "00:00:00:00:00:00"
            permanentAddr: ""
            broadcastAddr: "00:00:00:00:00:00"
            mtu: 65536
            queueDisc: noqueue
            operationalState: unknown
            kind: ""
            slaveKind: ""
            linkState: true
            port: Other
            duplex: Unknown

            """
        );
        var hardware = node.Info.Hardware.Links;
        var bonds = NodeLinks.Bonds(node).ToList();
        var bridges = NodeLinks.Bridges(node).ToList();
        var indices = NodeLinks
            .Names(node)
            .Distinct()
            .Select((name, at) => (name, Index: at + 2))
            .ToDictionary(pair => pair.name, pair => pair.Index);
        foreach (var link in hardware)
        {
            var master = bonds.Concat(bridges).FirstOrDefault(bond => bond.Members?.Contains(link.Name) == true).Name;
            yield return new(link.Name, Physical(node, link, indices[link.Name], master is null ? 0 : indices[master]));
        }

        foreach (var (name, _) in bonds)
        {
            yield return new(name, Virtual(node, name, "bond", indices[name], 0) + BondMaster(node, name));
        }

        foreach (var (name, _) in bridges)
        {
            yield return new(name, Virtual(node, name, "bridge", indices[name], 0));
        }

        if (node.NetworkTraces.HasFlannel)
        {
            yield return new("flannel.1", Virtual(node, "flannel.1", "vxlan", indices.Count + 2, 0));
        }

        foreach (var (name, parent, id) in NodeLinks.Vlans(node).DistinctBy(vlan => vlan.Name))
        {
            yield return new(
                name,
                Virtual(node, name, "vlan", indices[name], indices.GetValueOrDefault(parent)) + $"vlan:\n    vlanID: {id}\n"
            );
        }
    }

    private static string Physical(RehearsedNode node, LinkHardware link, int index, int master)
    {
        // The first NIC is always up. The others are treated as cabled only if the network config uses them.
        var up =
            index == 2
            || master > 0
            || NodeAddressing.Links(node).Any(used => used.Name == link.Name)
            || NodeLinks.Vlans(node).Any(vlan => vlan.Parent == link.Name);
        var speed = index == 2 && node.Has(Misconfiguration.SlowLink) ? 100 : link.SpeedMbit;
        return $"""
            altNames: [enx{link.Mac.Replace(":", "", StringComparison.Ordinal)}]
            index: {index}
            type: ether
            linkIndex: 0
            masterIndex: {master}
            flags: {(up ? "UP,BROADCAST,RUNNING,MULTICAST,LOWER_UP" : "BROADCAST,MULTICAST")}
            hardwareAddr: "{link.Mac}"
            permanentAddr: "{link.Mac}"
            broadcastAddr: ff:ff:ff:ff:ff:ff
            mtu: {NodeLinks.Mtu(node, link.Name)}
            queueDisc: mq
            operationalState: {(up ? "up" : "down")}
            kind: ""
            slaveKind: ""
            busPath: {link.PciAddress}
            pciID: "{link.PciId}"
            driver: {node.DriverOf(link).Name}
            driverVersion: 6.12.0-talos
            firmwareVersion: 26.39.1002 (MT_0000000547)
            productID: "0x101f"
            vendorID: "0x15b3"
            vendor: Mellanox Technologies
            product: MT2894 Family [ConnectX-6 Lx]
            linkState: {Bool(up)}
            speedMbit: {(up && speed > 0 ? speed : UnknownSpeed)}
            port: DirectAttach
            duplex: {(up ? "Full" : "Unknown")}

            """;
    }

    private static string BondMaster(RehearsedNode node, string name) => $"bondMaster:\n    mode: {NodeLinks.BondMode(node, name)}\n";

    private static string Virtual(RehearsedNode node, string name, string kind, int index, int parent) =>
        $"""
            altNames: []
            index: {index}
            type: ether
            linkIndex: {parent}
            masterIndex: 0
            flags: UP,BROADCAST,RUNNING,MULTICAST,LOWER_UP
            hardwareAddr: "{node.Info.Hardware.Links[0].Mac}"
            permanentAddr: ""
            broadcastAddr: ff:ff:ff:ff:ff:ff
            mtu: {NodeLinks.Mtu(node, name)}
            queueDisc: noqueue
            operationalState: up
            kind: {kind}
            slaveKind: ""
            linkState: true
            speedMbit: {node.Info.Hardware.Links[0].SpeedMbit}
            port: Other
            duplex: Full

            """;

    private static IEnumerable<ResourceBody> Ethernets(RehearsedNode node) =>
        node.Info.Hardware.Links.Select(
            (link, index) =>
            {
                var wanted = NodeLinks.Ethernet(node, link.Name);
                return new ResourceBody(
                    link.Name,
                    $"""
                    linkState: {Bool(index == 0)}
                    port: DirectAttach
                    duplex: Full
                    rings:
                        rx-max: 8192
                        tx-max: 8192
                        rx: {wanted.TextAt("rings", "rx") ?? "1024"}
                        tx: {wanted.TextAt("rings", "tx") ?? "1024"}
                    features:
                    {string.Join('\n', NicFeatures.List(wanted).Select(feature => $"    {feature.Name}: {Quote(feature.Status)}"))}
                    channels:
                        combined-max: {(node.IsNicInSafeMode || link.IsVirtio ? 1 : NodeLinks.MaxQueues)}
                        combined: {NodeLinks.Queues(node, link.Name)}

                    """
                );
            }
        );

    private static IEnumerable<ResourceBody> NetworkStatuses(RehearsedNode node) =>
        [
            new(
                "status",
                $"addressReady: true\nconnectivityReady: true\nhostnameReady: {Bool(node.Active is not null)}\netcFilesReady: true\n"
            ),
        ];

    /// <summary>Renders the hostname. An unconfigured machine has none unless DHCP assigns one.</summary>
    private static IEnumerable<ResourceBody> Hostnames(RehearsedNode node) =>
        node.Active is null ? [] : [new("hostname", $"hostname: {node.Hostname}\ndomainname: \"\"\n")];

    private static IEnumerable<ResourceBody> NodeAddresses(RehearsedNode node) =>
        [
            new("current", $"addresses:\n    - {node.Info.Address}/24\nsortAlgorithm: v1\n"),
            new("default", $"addresses:\n    - {node.Info.Address}/24\nsortAlgorithm: v1\n"),
            new("routed", $"addresses:\n    - {node.Info.Address}/24\nsortAlgorithm: v1\n"),
        ];

    private static IEnumerable<ResourceBody> AddressStatuses(RehearsedNode node)
    {
        var addressed = NodeAddressing.Links(node);
        var link = NodeAddressing.FindMainLink(node);
        var mac = Convert.FromHexString(node.Info.Hardware.Links[0].Mac.Replace(":", "", StringComparison.Ordinal));
        // The kernel derives the link-local address from the MAC (RFC 4291, appendix A).
        var local = new IPAddress([0xfe, 0x80, .. new byte[6], (byte)(mac[0] ^ 2), mac[1], mac[2], 0xff, 0xfe, .. mac[3..]]);
        return
        [
            .. (node.Cluster?.VirtualIps.Holders.Where(held => held.Value.Node == node) ?? []).Select(held =>
                Address(held.Value.Link, 2, $"{held.Key}/{held.Key.GetAddressBytes().Length * 8}", "global", 0)
            ),
            Address(link, 2, $"{node.Info.Address}/24", "global", 1024),
            Address(link, 2, $"{local}/64", "link", 0),
            Address("lo", 1, "127.0.0.1/8", "host", 0),
            Address("lo", 1, "::1/128", "host", 0),
            .. addressed
                .SelectMany(own => own.Addresses.Select(address => Address(own.Name, 2, address, "global", 0)))
                .DistinctBy(address => address.Id),
        ];
    }

    private static IEnumerable<ResourceBody> AddressSpecs(RehearsedNode node) =>
        (
            from link in NodeAddressing.Links(node)
            from address in link.Addresses
            let layer = link.IsLeased ? "operator"
            : node.Active is null ? "platform"
            : "configuration"
            select new ResourceBody($"{link.Name}/{address}", $"address: \"{address}\"\nlinkName: {link.Name}\nlayer: {layer}\n")
        ).DistinctBy(address => address.Id);

    private static IEnumerable<ResourceBody> RouteStatuses(RehearsedNode node) =>
        NodeAddressing
            .Links(node)
            .SelectMany(link =>
                NodeAddressing.Routes(link).Select(route => Route(link.Name, route.Destination, route.Gateway, "main", "static"))
            )
            .Prepend(Route("lo", "127.0.0.0/8", null, "local", "kernel"))
            .DistinctBy(route => route.Id);

    /// <summary>Renders a route. As in Talos, a default route has an empty destination.</summary>
    private static ResourceBody Route(string link, string destination, string? gateway, string table, string protocol)
    {
        var family = (gateway ?? destination).Contains(':', StringComparison.Ordinal) ? "inet6" : "inet4";
        var to = destination is "0.0.0.0/0" or "::/0" ? "" : destination;
        var tablePrefix = table == "main" ? "" : $"{table}/";
        var linkPrefix = family == "inet6" ? $"{link}/" : "";
        return new(
            $"{tablePrefix}{linkPrefix}{family}/{gateway}/{to}/1024",
            $"""
            family: {family}
            dst: "{to}"
            src: ""
            gateway: "{gateway}"
            outLinkName: {link}
            table: {table}
            priority: 1024
            scope: {(gateway is null ? "link" : "global")}
            type: {(table == "main" ? "unicast" : "local")}
            flags: ""
            protocol: {protocol}

            """
        );
    }

    private static ResourceBody Address(string link, int index, string address, string scope, int priority) =>
        new(
            $"{link}/{address}",
            $"""
            address: "{address}"
            linkIndex: {index}
            linkName: {link}
            family: {(address.Contains(':', StringComparison.Ordinal) ? "inet6" : "inet4")}
            scope: {scope}
            flags: permanent
            priority: {priority}

            """
        );
}
