namespace Slipway.Core.Configs;

/// <summary>Writes links as the value of META's key 0x0a (Talos: pkg/machinery/resources/network, PlatformConfigSpec).</summary>
internal static class MetaNetworkWriter
{
    /// <summary>
    /// The priority of the first route in the META value. It must differ from 1024, the priority of the machine config's routes: both sets
    /// of routes are active together, and Linux rejects two gateways with the same priority.
    /// </summary>
    private const int FirstPriority = 2048;

    /// <summary>
    /// The default Ethernet MTU. A smaller MTU is kept, because it reflects a limit of the network. A larger MTU is dropped, because the
    /// Talos API does not need it.
    /// </summary>
    private const int UsualMtu = 1500;

    public static bool CanDescribe(LinkObservation link, NodeObservation seen) =>
        link.IsPhysical
        || (
            link is { VlanId: > 0 } or { Bond: not null }
            && Lower(link, seen) is { Count: > 0 } lower
            && lower.TrueForAll(other => CanDescribe(other, seen))
        );

    /// <param name="kept">The links to write, ordered by the precedence of their routes.</param>
    public static string Write(IReadOnlyList<KeptLink> kept, NodeNetwork network, NodeObservation seen)
    {
        var addresses =
            from link in kept
            from address in link.Config.Addresses
            select $"address: '{address}', linkName: {Quote(link.Live.Name)}, family: {Family(address.IsIpv6)}, flags: permanent";
        var routes = kept.SelectMany(link => link.Config.Routes.Select(route => Route(route, link.Live.Name)))
            .Select((route, index) => $"{route}, priority: {FirstPriority + index}");
        return List("links", kept.SelectMany(link => Links(link.Live, network, seen)).Distinct())
            + List("addresses", addresses)
            + List("routes", routes)
            + List("operators", kept.SelectMany(link => Operators(link, network)));
    }

    /// <summary>
    /// Writes the entries for a link and its lower links (bond members or a VLAN's parent). Talos brings NICs up by itself, so a NIC needs
    /// an entry only if its MTU is below 1500.
    /// </summary>
    private static IEnumerable<string> Links(LinkObservation link, NodeNetwork network, NodeObservation seen)
    {
        var isSmall = link.Mtu is > 0 and < UsualMtu;
        var head = $"name: {Quote(link.Name)}, up: true{(isSmall ? $", mtu: {link.Mtu}" : "")}";
        if (link.IsPhysical)
        {
            return isSmall ? [head] : [];
        }

        var lower = Lower(link, seen);
        if (link.Bond is not { } bond)
        {
            var protocol = network.Links.FirstOrDefault(own => own.Name == link.Name)?.Place?.Find("vlanMode").Text() ?? "802.1q";
            return
            [
                .. Links(lower[0], network, seen),
                $"{head}, logical: true, kind: vlan, type: ether, parentName: {Quote(lower[0].Name)}, "
                    + $"vlan: {{vlanID: {link.VlanId}, vlanProtocol: {Quote(protocol)}}}",
            ];
        }

        // A bond takes the MAC address of its first member, and DHCP servers and the hosting provider's switches depend on that address.
        var members = lower.OrderByDescending(member => member.PermanentMac == link.Mac).ToList();
        var mac = members[0].PermanentMac == link.Mac ? null : link.Mac;
        return
        [
            $"{head}, logical: true, kind: bond, type: ether{Optional("hardwareAddr", mac)}, bondMaster: {{mode: {Quote(bond.Mode)}"
                + $"{Optional("lacpRate", bond.LacpRate)}{Optional("xmitHashPolicy", bond.XmitHashPolicy)}, miimon: 100, "
                + $"{BondDefaults(bond.Mode)}}}",
            .. members.Select(
                (member, index) => $"name: {Quote(member.Name)}, up: true, masterName: {Quote(link.Name)}, slaveIndex: {index}"
            ),
        ];
    }

    /// <summary>
    /// Returns explicit bond defaults. Before 1.12.2, Talos does not fill them in for a bond in META, and the kernel rejects the zero
    /// values (Talos: adapters/network, bond_master_spec.go, FillDefaults). Talos ignores keys that it does not know.
    /// </summary>
    private static string BondDefaults(string mode) =>
        "useCarrier: true, resendIgmp: 1, lpInterval: 1, packetsPerSlave: 1, numPeerNotif: 1, tlbLogicalLb: 1, adLacpActive: 'on'"
        + mode switch
        {
            "802.3ad" => ", adActorSysPrio: 65535",
            "balance-tlb" or "balance-alb" => "",
            _ => ", missedMax: 2",
        };

    /// <summary>
    /// Writes a route with an explicit scope, which Talos fills in only for a config's routes. Without the scope, a gateway outside the
    /// link's network is rejected.
    /// </summary>
    private static string Route(NetworkRoute route, string link) =>
        $"outLinkName: {Quote(link)}{Optional("dst", route.IsDefault ? null : $"{route.Destination}")}"
        + (route.Gateway is null ? ", scope: link" : $", gateway: '{route.Gateway}'")
        + $", family: {Family(route.Destination.IsIpv6)}, table: main, type: unicast, protocol: static";

    /// <summary>
    /// Writes the DHCP operators with the config's client identifier, on which a lease may depend. By default, only the DHCP documents
    /// introduced in Talos 1.12 send an identifier.
    /// </summary>
    private static IEnumerable<string> Operators(KeptLink link, NodeNetwork network)
    {
        var identifier = network.Settings.HasDefaultDhcp ? "" : ", clientIdentifier: {clientIdentifier: mac}";
        return new[] { link.Config.Dhcp4 ? "dhcp4" : null, link.Config.Dhcp6 ? "dhcp6" : null }
            .OfType<string>()
            .Select(dhcp =>
                $"operator: {dhcp}, linkName: {Quote(link.Live.Name)}, requireUp: true, {dhcp}: {{routeMetric: 1024{identifier}}}"
            );
    }

    /// <summary>Lists a link's lower links. Only a VLAN can be on a bond, and a bond only on NICs, so the recursion terminates.</summary>
    private static List<LinkObservation> Lower(LinkObservation link, NodeObservation seen) =>
        [.. seen.Links.Where(other => link.RestsOn(other) && (other.IsPhysical || (link.Bond is null && other.Bond is not null)))];

    private static string List(string name, IEnumerable<string> items) =>
        string.Concat(items.Select(item => $"- {{{item}}}\n")) is { Length: > 0 } lines ? $"{name}:\n{lines}" : "";

    private static string Optional(string name, string? value) => value is null ? "" : $", {name}: {Quote(value)}";

    private static string Family(bool isIpv6) => isIpv6 ? "inet6" : "inet4";

    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
