using Slipway.MachineConfig.Formats;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates BGPInstanceConfig, following pkg/machinery/config/types/network/bgp.go.</summary>
internal static class BgpRules
{
    public static void Instance(ConfigValue bgp)
    {
        bgp.Require("name", "localASN");
        if (bgp["routerID"].Text.Contains(':', StringComparison.Ordinal))
        {
            bgp["routerID"].Error("routerID is an IPv6 address", "an IPv4 address");
        }

        foreach (var neighbor in bgp["neighbors"].Items)
        {
            Neighbor(neighbor, bgp["vrf"].Text);
        }

        ValueChecks.Distinct(
            bgp["neighbors"].Items.Where(neighbor => NeighborName(neighbor).Length > 0),
            NeighborName,
            "the same neighbor appears twice"
        );
        ValueChecks.Distinct(
            bgp["importRoutes"].Items.Where(route => !route["bgpInstance"].IsEmpty),
            route => route["bgpInstance"].Text,
            "routes of this instance are imported twice"
        );
        Imports(bgp);
    }

    private static string NeighborName(ConfigValue neighbor) => neighbor["address"].Text + neighbor["link"].Text;

    private static void Neighbor(ConfigValue neighbor, string vrf)
    {
        if (neighbor["address"].IsEmpty == neighbor["link"].IsEmpty)
        {
            neighbor.Error("a neighbor needs address or link, and not both", "address or link");
        }

        ValueChecks.NotNegative(neighbor["holdTime"]);
        var bfd = neighbor["bfd"];
        ValueChecks.NotNegative(bfd["transmitInterval"]);
        ValueChecks.NotNegative(bfd["receiveInterval"]);
        if (bfd.IsSet && vrf.Length > 0)
        {
            bfd.Error("an instance in a VRF cannot use BFD", hint: "remove bfd");
        }
    }

    private static void Imports(ConfigValue bgp)
    {
        var seen = new List<Cidr>();
        foreach (var route in bgp["importRoutes"].Items)
        {
            route.Require("bgpInstance", "prefixes");
            if (route["bgpInstance"] is { IsEmpty: false } source && source.Text == bgp["name"].Text)
            {
                source.Error("an instance cannot import its own routes", "the name of another BGPInstanceConfig");
            }

            foreach (var prefix in route["prefixes"].Items)
            {
                if (!Cidr.TryParse(prefix.Text, out var cidr) || cidr.HasHostBits)
                {
                    prefix.Error($"'{prefix.Text}' is not a network", "a network with zero host bits, such as 10.0.0.0/8");
                }
                else if (seen.FirstOrDefault(cidr.Overlaps) is { } other)
                {
                    prefix.Error($"{cidr} overlaps {other}", "networks that have no address in common");
                }
                else
                {
                    seen.Add(cidr);
                }
            }
        }
    }
}
