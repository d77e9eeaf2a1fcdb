using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation.Expressions;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates link documents, following pkg/machinery/config/types/network.</summary>
internal static class LinkRules
{
    /// <summary>An 802.1Q VLAN ID has 12 bits; 0 and 4095 are reserved.</summary>
    private const int LargestVlan = 4094;

    private const int LongestLinkName = 15;

    private static readonly string[] s_reservedTables = ["", "unspec", "local", "main", "default"];

    /// <summary>Validates the name and addresses of a bridge, dummy or physical link.</summary>
    public static void Named(ConfigValue link)
    {
        link.Require("name");
        Addresses(link);
    }

    public static void Bond(ConfigValue bond)
    {
        bond.Require("links");
        if (!bond["bondMode"].IsSet)
        {
            bond["bondMode"].Error("bondMode is missing", "802.3ad, active-backup or another Linux bonding mode");
        }

        Named(bond);
    }

    public static void Vlan(ConfigValue vlan)
    {
        vlan.Require("parent");
        if (vlan["vlanID"].Number is < 1 or > LargestVlan)
        {
            vlan["vlanID"]
                .Error(vlan["vlanID"].IsSet ? "vlanID is out of range" : "vlanID is missing", $"a number from 1 to {LargestVlan}");
        }

        Named(vlan);
    }

    public static void Vrf(ConfigValue vrf)
    {
        if (s_reservedTables.Any(vrf["table"].Is))
        {
            vrf["table"]
                .Error(
                    vrf["table"].IsSet ? $"the table {vrf["table"].Text} is reserved" : "table is missing",
                    "a dedicated routing table, such as 10"
                );
        }

        Named(vrf);
    }

    public static void Veth(ConfigValue veth)
    {
        var peer = veth["peer"];
        LinkName(veth["name"]);
        LinkName(peer["name"]);
        if (veth["name"].Text.Length > 0 && veth["name"].Text == peer["name"].Text)
        {
            peer["name"].Error("both ends have the same name", "two names");
        }

        Addresses(veth);
        Addresses(peer);
    }

    public static void Wireguard(ConfigValue link)
    {
        Named(link);
        link.Require("privateKey");
        ValueChecks.WireguardKey(link["privateKey"]);
        if (link["listenPort"].Number is < 0 or > ushort.MaxValue)
        {
            link["listenPort"].Error("not a valid port", "a number from 0 to 65535");
        }

        foreach (var peer in link["peers"].Items)
        {
            peer.Require("publicKey");
            ValueChecks.WireguardKey(peer["publicKey"]);
            ValueChecks.WireguardKey(peer["presharedKey"]);
            ValueChecks.NotNegative(peer["persistentKeepaliveInterval"]);
        }
    }

    public static void Alias(ConfigValue alias)
    {
        alias.Require("name");
        var name = alias["name"].Text;
        var verb = name.IndexOf('%', StringComparison.Ordinal);
        if (verb >= 0 && alias.Talos.IsAtLeast(1, 13) && (verb == 0 || name[verb..] != "%d"))
        {
            alias["name"].Error($"'{name}' is not a name pattern for several links", "a prefix followed by %d, such as net%d");
        }

        alias["selector"].Require("match");
        CelExpressions.Check(alias["selector"]["match"], ExpressionScope.Link);
    }

    private static void LinkName(ConfigValue name)
    {
        if (
            name.Text is not { Length: > 0 and <= LongestLinkName } text
            || text is "." or ".."
            || text.Any(c => c is '/' or ':' || char.IsWhiteSpace(c) || char.IsControl(c))
        )
        {
            name.Error(
                name.IsEmpty ? "name is missing" : $"'{name.Text}' is not a link name",
                $"at most {LongestLinkName} letters, digits, '-' or '.'"
            );
        }
    }

    private static void Addresses(ConfigValue link)
    {
        foreach (var address in link["addresses"].Items.Select(item => item["address"]))
        {
            if (address.IsEmpty || IsUnspecified(address))
            {
                address.Error(
                    address.IsEmpty ? "address is missing" : $"{address.Text} is an unspecified address",
                    "an address with its prefix length, such as 10.0.0.11/24"
                );
            }
        }

        foreach (var route in link["routes"].Items)
        {
            if (IsUnspecified(route["destination"]))
            {
                route["destination"]
                    .Error(
                        $"{route["destination"].Text} cannot be a destination",
                        "a network such as 10.0.0.0/8",
                        "leave destination out for the default route"
                    );
            }

            foreach (var address in new[] { route["gateway"], route["source"] }.Where(IsUnspecified))
            {
                address.Error($"{address.Text} is an unspecified address", "an IP address");
            }
        }
    }

    /// <summary>True for 0.0.0.0 and ::, with or without a prefix length.</summary>
    private static bool IsUnspecified(ConfigValue value) =>
        IpText.TryParse(value.Text.Split('/')[0], out var address) && address.GetAddressBytes().All(part => part == 0);
}
