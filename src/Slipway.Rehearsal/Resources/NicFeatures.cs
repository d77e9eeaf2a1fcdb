using Slipway.Rehearsal.Configs;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Resources;

/// <summary>The offloads of a rehearsed NIC, by the kernel's names (Linux 6.18: net/ethtool/common.c).</summary>
internal static class NicFeatures
{
    /// <summary>The default feature states, roughly those of the mlx5 driver.</summary>
    private static readonly (string Status, string Names)[] s_groups =
    [
        (
            "on",
            """
            rx-checksum rx-gro rx-hashing rx-udp_tunnel-port-offload rx-vlan-hw-parse tx-checksum-ip-generic tx-generic-segmentation
            tx-gre-csum-segmentation tx-gre-segmentation tx-gso-partial tx-ipxip4-segmentation tx-ipxip6-segmentation tx-scatter-gather
            tx-tcp-segmentation tx-tcp6-segmentation tx-udp-segmentation tx-udp_tnl-csum-segmentation tx-udp_tnl-segmentation
            tx-vlan-hw-insert tx-vlan-stag-hw-insert
            """
        ),
        (
            "off",
            """
            hw-tc-offload rx-all rx-fcs rx-gro-hw rx-gro-list rx-lro rx-ntuple-filter rx-udp-gro-forwarding tx-nocache-copy
            tx-tcp-mangleid-segmentation
            """
        ),
        ("on [fixed]", "highdma rx-vlan-filter rx-vlan-stag-filter"),
        (
            "off [fixed]",
            """
            esp-hw-offload esp-tx-csum-hw-offload hsr-dup-offload hsr-fwd-offload hsr-tag-ins-offload hsr-tag-rm-offload l2-fwd-offload
            loopback macsec-hw-offload rx-vlan-stag-hw-parse tls-hw-rx-offload tls-hw-tx-offload tx-checksum-fcoe-crc tx-checksum-ipv4
            tx-checksum-ipv6 tx-checksum-sctp tx-esp-segmentation tx-fcoe-segmentation tx-gso-list tx-gso-robust
            tx-scatter-gather-fraglist tx-sctp-segmentation tx-tcp-accecn-segmentation tx-tcp-ecn-segmentation
            tx-tunnel-remcsum-segmentation vlan-challenged
            """
        ),
    ];

    private static readonly Dictionary<string, string> s_defaults = s_groups
        .SelectMany(group => group.Names.Split(' ', '\n').Select(name => KeyValuePair.Create(name, group.Status)))
        .ToDictionary();

    /// <summary>
    /// Returns false if an EthernetConfig names a feature that the kernel does not know. Talos then sets the rings, but neither features
    /// nor channels (controllers/network/ethernet_spec.go).
    /// </summary>
    public static bool AreKnown(YamlNode? config) => config.MapAt("features").Keys.All(s_defaults.ContainsKey);

    /// <summary>
    /// Lists the feature states with the config applied. The kernel ignores a request to change a fixed feature, without an error.
    /// </summary>
    public static IEnumerable<(string Name, string Status)> List(YamlNode? config)
    {
        var wanted = AreKnown(config) ? config : null;
        return s_defaults.Select(feature =>
            feature.Value is "on" or "off" && wanted.At("features", feature.Key) is { } wish
                ? (feature.Key, wish.FlagAt() ? "on" : "off")
                : (feature.Key, feature.Value)
        );
    }
}
