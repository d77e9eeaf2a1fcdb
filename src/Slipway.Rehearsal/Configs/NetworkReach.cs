using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Hardware;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>
/// Determines whether a node is reachable with a given config. Only its first link is connected, and DHCP works on that link. Talos runs
/// DHCP on unconfigured links by default; from 1.12, a document for any link disables that default for all links (RunDefaultDHCPOperators
/// in Talos pkg/machinery/config/container/container.go).
/// </summary>
internal static class NetworkReach
{
    /// <summary>Document kinds that disable the default DHCP.</summary>
    private static readonly string[] s_ending =
    [
        "LinkConfig",
        "VLANConfig",
        "BondConfig",
        "BridgeConfig",
        "DummyLinkConfig",
        "WireguardConfig",
        "VethConfig",
        "VRFConfig",
        "DHCPv4Config",
        "DHCPv6Config",
    ];

    /// <summary>Document kinds whose link may be built on the first link or be an alias for it.</summary>
    private static readonly string[] s_onTop = ["VLANConfig", "BondConfig", "BridgeConfig", "LinkAliasConfig"];

    private const int TalosApi = 50000;

    public static bool IsCutOff(NodeConfig config, ReleaseVersion talos, NodeHardware hardware)
    {
        if (!NodeFirewall.IsOpen(config, TalosApi))
        {
            return true;
        }

        var nic = hardware.Links[0];
        string[] first = [nic.Name, nic.AlternativeName ?? nic.Name];
        var old = config.Main.ItemsAt("machine", "network", "interfaces").ToList();
        var addressed = config
            .DocumentsOf("DHCPv4Config")
            .Concat(
                s_ending
                    .SelectMany(config.DocumentsOf)
                    .Where(document => document.At("addresses") is YamlSequenceNode { Children.Count: > 0 })
            )
            .Select(document => document.TextAt("name"));
        var there = s_onTop.SelectMany(config.DocumentsOf).Select(document => document.TextAt("name")).Concat(first).ToHashSet();
        if (addressed.Any(there.Contains) || old.Any(item => MayBe(item, first) && HasAddress(item)))
        {
            return false;
        }

        return (talos.IsAtLeast(1, 12) && s_ending.SelectMany(config.DocumentsOf).Any())
            || old.Any(item => first.Contains(item.TextAt("interface")));
    }

    /// <summary>
    /// True if an interface entry may refer to the first link: by name, by a device selector, or as a bond or bridge on top of it.
    /// </summary>
    private static bool MayBe(YamlNode item, string[] names) =>
        names.Contains(item.TextAt("interface"))
        || item.At("deviceSelector") is not null
        || item.At("bond") is not null
        || item.At("bridge") is not null;

    private static bool HasAddress(YamlNode item) =>
        item.FlagAt("dhcp")
        || item.TextAt("cidr") is not null
        || item.At("addresses") is YamlSequenceNode { Children.Count: > 0 }
        || item.ItemsAt("vlans").Any(HasAddress);
}
