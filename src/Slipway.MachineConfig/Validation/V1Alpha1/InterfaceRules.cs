using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation.V1Alpha1;

/// <summary>Validates the <c>machine.network.interfaces</c> list.</summary>
internal static class InterfaceRules
{
    private const string RoundRobin = "balance-rr";
    private const string Lacp = "802.3ad";

    private static readonly string[] s_adaptive = ["balance-tlb", "balance-alb"];

    /// <summary>The valid values of each bond option, from pkg/machinery/nethelpers.</summary>
    private static readonly (string Option, string[] Names)[] s_bondNames =
    [
        ("mode", [RoundRobin, "active-backup", "balance-xor", "broadcast", Lacp, .. s_adaptive]),
        ("xmitHashPolicy", ["layer2", "layer3+4", "layer2+3", "encap2+3", "encap3+4"]),
        ("lacpRate", ["slow", "fast"]),
        ("arpValidate", ["none", "active", "backup", "all"]),
        ("arpAllTargets", ["any", "all"]),
        ("primaryReselect", ["always", "better", "failure"]),
        ("failOverMac", ["none", "active", "follow"]),
        ("adSelect", ["stable", "bandwidth", "count"]),
    ];

    private static readonly (string Option, string[] Modes)[] s_bondModes =
    [
        ("lacpRate", [Lacp]),
        ("adActorSysPrio", [Lacp]),
        ("adUserPortKey", [Lacp]),
        ("tlbDynamicLb", s_adaptive),
        ("primary", ["active-backup", .. s_adaptive]),
        ("arpValidate", [RoundRobin, "active-backup", "balance-xor", "broadcast"]),
        ("arpInterval", [RoundRobin, "active-backup", "balance-xor", "broadcast"]),
    ];

    public static void Check(ConfigValue interfaces, ValidationContext context)
    {
        var devices = interfaces.ItemsWithoutNull();
        var owners = Owners(devices);
        foreach (var device in devices)
        {
            if (!context.IsControlPlane)
            {
                foreach (var vip in device["vlans"].Items.Prepend(device).Select(link => link["vip"]).Where(vip => vip.IsSet))
                {
                    vip.Error("a virtual IP is for control planes only", hint: "move it to a config patch for control planes");
                }
            }

            if (!device["ignore"].IsTrue)
            {
                Selector(device);
                Bond(device["bond"]);
                Wireguard(device["wireguard"]);
                Addresses(device, owners);
                Routes(device["routes"]);
                foreach (var vlan in device["vlans"].ItemsWithoutNull())
                {
                    Addresses(vlan, []);
                }
            }
        }
    }

    /// <summary>Maps each member link to its bond or bridge.</summary>
    private static Dictionary<string, string> Owners(IReadOnlyList<ConfigValue> devices)
    {
        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var device in devices)
        {
            var bond = device["bond"];
            var bridge = device["bridge"];
            var name = device["interface"].Text;
            if (bond.IsSet && bridge.IsSet)
            {
                bridge.Error("a link cannot be a bond and a bridge", "one of them");
            }

            if (!bond["interfaces"].HasNothing && !bond["deviceSelectors"].HasNothing)
            {
                bond["deviceSelectors"].Error("interfaces and deviceSelectors cannot be set at the same time", "one of them");
            }

            foreach (var part in (bridge.IsSet ? bridge : bond)["interfaces"].Items)
            {
                if (!owners.TryAdd(part.Text, name) && owners[part.Text] != name)
                {
                    part.Error($"{part.Text} is part of {owners[part.Text]} already");
                }
            }
        }

        return owners;
    }

    private static void Selector(ConfigValue device)
    {
        var selector = device["deviceSelector"];
        if (device["interface"].IsEmpty == !selector.IsSet)
        {
            device.Error(
                selector.IsSet ? "interface and deviceSelector cannot be set at the same time" : "no link is selected",
                "interface or deviceSelector"
            );
        }

        if (selector.IsSet && selector.Entries.All(entry => entry.Value.IsEmpty))
        {
            selector.Error("a selector without a field", "hardwareAddr, busPath or another field");
        }
    }

    private static void Addresses(ConfigValue link, Dictionary<string, string> owners)
    {
        var addresses = link["addresses"];
        var cidr = link["cidr"];
        var vip = link["vip"];
        if (!addresses.HasNothing && !cidr.IsEmpty)
        {
            cidr.Error("cidr and addresses cannot be set at the same time", "addresses alone");
        }

        var given = cidr.IsEmpty ? addresses.Items : addresses.Items.Append(cidr);
        foreach (var address in given.Where(address => address.IsSet))
        {
            if (!FieldValue.IsPrefix(address.Text) && !FieldValue.IsAddress(address.Text))
            {
                address.Error($"'{address.Text}' is not an address", "an address with its prefix length, such as 10.0.0.11/24");
            }
        }

        // A VLAN's virtual IP is checked only by the node itself.
        if (vip.IsSet && !FieldValue.IsAddress(vip["ip"].Text) && !link["vlanId"].IsSet)
        {
            vip["ip"]
                .Error(
                    vip["ip"].IsEmpty ? "ip is missing" : $"'{vip["ip"].Text}' is not an address",
                    "an IP address without a prefix length"
                );
        }

        var hasAddressing = link["dhcp"].IsTrue || !cidr.IsEmpty || !addresses.HasNothing || vip.IsSet;
        if (owners.TryGetValue(link["interface"].Text, out var owner) && hasAddressing)
        {
            link.Error($"a member of {owner} cannot have its own addresses", $"addresses, dhcp and vip on {owner}");
        }
    }

    private static void Routes(ConfigValue routes)
    {
        foreach (var route in routes.ItemsWithoutNull())
        {
            if (route["network"].IsEmpty && route["gateway"].IsEmpty)
            {
                route.Error("a route without a destination", "network or gateway");
            }

            if (!route["network"].IsEmpty && !FieldValue.IsPrefix(route["network"].Text))
            {
                route["network"].Error($"'{route["network"].Text}' is not a network", "a network such as 10.0.0.0/8");
            }

            foreach (
                var address in new[] { route["gateway"], route["source"] }.Where(address =>
                    !address.IsEmpty && !FieldValue.IsAddress(address.Text)
                )
            )
            {
                address.Error($"'{address.Text}' is not an address", "an IP address without a prefix length");
            }
        }
    }

    private static void Wireguard(ConfigValue wireguard)
    {
        if (!wireguard.IsSet)
        {
            return;
        }

        wireguard.Require("privateKey");
        ValueChecks.WireguardKey(wireguard["privateKey"]);
        foreach (var peer in wireguard["peers"].ItemsWithoutNull())
        {
            peer.Require("publicKey");
            ValueChecks.WireguardKey(peer["publicKey"]);
            ValueChecks.HostAndPort(peer["endpoint"]);
            foreach (var network in peer["allowedIPs"].Items.Where(network => !FieldValue.IsPrefix(network.Text)))
            {
                network.Error($"'{network.Text}' is not a network", "a network such as 10.0.0.0/8");
            }
        }
    }

    /// <summary>Validates the options of a bond, including whether Linux supports them in the bond's mode.</summary>
    private static void Bond(ConfigValue bond)
    {
        if (!bond.IsSet)
        {
            return;
        }

        foreach (
            var (option, names) in s_bondNames.Where(pair => !bond[pair.Option].IsEmpty && !pair.Names.Contains(bond[pair.Option].Text))
        )
        {
            bond[option].Error($"a bond has no {option} {bond[option].Text}", $"one of {string.Join(", ", names)}");
        }

        var mode = bond["mode"].IsEmpty ? RoundRobin : bond["mode"].Text;
        foreach (var (option, modes) in s_bondModes.Where(pair => !bond[pair.Option].IsEmpty && !pair.Modes.Contains(mode)))
        {
            bond[option].Error($"a bond of the mode {mode} has no {option}", $"the mode {string.Join(" or ", modes)}");
        }

        if (bond["packetsPerSlave"].Number > 1 && mode != RoundRobin)
        {
            bond["packetsPerSlave"].Error($"a bond of the mode {mode} has no packetsPerSlave", $"the mode {RoundRobin}");
        }

        var interval = bond["miimon"].Number;
        foreach (
            var delay in new[] { bond["updelay"], bond["downdelay"] }.Where(delay =>
                delay.Number != 0 && (interval == 0 || delay.Number % interval != 0)
            )
        )
        {
            delay.Error($"not a multiple of miimon, which is {interval}", "a multiple of miimon");
        }

        foreach (var option in new[] { bond["arpIPTarget"], bond["adActorSystem"] }.Where(option => !option.HasNothing))
        {
            option.Error("Talos does not support this here", "a BondConfig document, from Talos 1.12 on");
        }
    }
}
