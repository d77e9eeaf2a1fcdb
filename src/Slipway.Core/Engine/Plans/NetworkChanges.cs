using System.ComponentModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Identifies the machine config changes in which a mistake could cut a node off: links, addresses, routes, DNS and the host firewall.
/// Hostnames and hosts files do not count.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NetworkChanges
{
    internal static readonly IReadOnlySet<string> Kinds = new HashSet<string>
    {
        "BGPInstanceConfig",
        "BlackholeRouteConfig",
        "BondConfig",
        "BridgeConfig",
        "DHCPv4Config",
        "DHCPv6Config",
        "DummyLinkConfig",
        "EthernetConfig",
        "HCloudVIPConfig",
        "KubeSpanConfig",
        "KubeSpanEndpointsConfig",
        "Layer2VIPConfig",
        "LinkAliasConfig",
        "LinkConfig",
        "NetworkDefaultActionConfig",
        "NetworkRuleConfig",
        "ResolverConfig",
        "RoutingRuleConfig",
        "VLANConfig",
        "VRFConfig",
        "VethConfig",
        "WireguardConfig",
    };

    /// <summary>The paths under machine.network that do not affect connectivity.</summary>
    internal static readonly IReadOnlyList<string> Names = ["machine.network.hostname", "machine.network.extraHostEntries"];

    public static bool Touches(ConfigChange change) =>
        change.IsInLegacyDocument
            ? ConfigPaths.IsBelow(change.Path, "machine.network") && !Names.Any(name => ConfigPaths.IsBelow(change.Path, name))
            : Kinds.Contains(change.DocumentKind);
}
