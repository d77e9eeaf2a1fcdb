using System.Globalization;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates address and route documents, following pkg/machinery/config/types/network.</summary>
internal static class AddressRules
{
    /// <summary>The priorities of Linux's three default routing rules and of KubeSpan's rule.</summary>
    private static readonly uint[] s_reservedPriorities = [0, 32500, 32766, 32767];

    public static void Vip(ConfigValue vip)
    {
        vip.Require("link");
        NamedByAddress(vip["name"]);
    }

    public static void HCloudVip(ConfigValue vip)
    {
        vip.Require("apiToken");
        Vip(vip);
    }

    public static void StaticHost(ConfigValue host)
    {
        host.Require("hostnames");
        NamedByAddress(host["name"]);
    }

    public static void BlackholeRoute(ConfigValue route)
    {
        if (!FieldValue.IsPrefix(route["name"].Text))
        {
            route["name"]
                .Error($"'{route["name"].Text}' is not a network; the name is the route's destination", "a network such as 192.0.2.0/24");
        }
    }

    public static void RoutingRule(ConfigValue rule)
    {
        if (
            !uint.TryParse(rule["name"].Text, NumberStyles.None, CultureInfo.InvariantCulture, out var priority)
            || s_reservedPriorities.Contains(priority)
        )
        {
            rule["name"]
                .Error(
                    $"'{rule["name"].Text}' is not a rule priority; the name is the rule's priority",
                    $"a number from 1 to 32765 other than {s_reservedPriorities[1]}"
                );
        }

        if (rule["table"].IsEmpty && (rule["action"].IsEmpty || rule["action"].Is("unicast")))
        {
            rule["table"].Error("table is missing", "a table, or an action other than unicast");
        }

        if (rule["fwMask"].Number != 0 && rule["fwMark"].Number == 0)
        {
            rule["fwMask"].Error("fwMask without fwMark", "fwMark too");
        }
    }

    public static void Dhcp(ConfigValue dhcp)
    {
        dhcp.Require("name");
        var identifier = dhcp["clientIdentifier"];
        var duid = dhcp["duidRaw"];
        if (duid.Text.Length > 0 && !identifier.Is("duid"))
        {
            duid.Error("duidRaw is used only with clientIdentifier: duid", hint: "set clientIdentifier, or remove duidRaw");
        }
        else if (duid.Text.Length == 0 && identifier.Is("duid"))
        {
            identifier.Error("clientIdentifier: duid needs duidRaw", "duidRaw in hexadecimal digits");
        }
    }

    private static void NamedByAddress(ConfigValue name)
    {
        if (!FieldValue.IsAddress(name.Text))
        {
            name.Error(
                name.IsEmpty ? "name is missing" : $"'{name.Text}' is not an IP address; this document's name must be one",
                "an IP address without a prefix length"
            );
        }
    }
}
