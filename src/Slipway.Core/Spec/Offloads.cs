namespace Slipway.Core.Spec;

/// <summary>
/// The names of NIC offloads. Talos accepts only the kernel's names. Given any other name, it sets neither features nor channels, and
/// reports that only in its log (controllers/network/ethernet_spec.go). Operators usually know ethtool's names, which differ for the oldest
/// offloads.
/// </summary>
internal static class Offloads
{
    /// <summary>
    /// ethtool's names and their kernel features (ethtool: common.c, off_flag_def). tso omits tx-tcp-accecn-segmentation, which the kernel
    /// of Talos up to 1.11 lacks, and which has no effect without the other features. Linux 4.14 removed ufo.
    /// </summary>
    private static readonly (string Short, string Long, string[] Features)[] s_ethtool =
    [
        ("rx", "rx-checksumming", ["rx-checksum"]),
        (
            "tx",
            "tx-checksumming",
            ["tx-checksum-ipv4", "tx-checksum-ip-generic", "tx-checksum-ipv6", "tx-checksum-fcoe-crc", "tx-checksum-sctp"]
        ),
        ("sg", "scatter-gather", ["tx-scatter-gather", "tx-scatter-gather-fraglist"]),
        (
            "tso",
            "tcp-segmentation-offload",
            ["tx-tcp-segmentation", "tx-tcp-ecn-segmentation", "tx-tcp-mangleid-segmentation", "tx-tcp6-segmentation"]
        ),
        ("ufo", "udp-fragmentation-offload", []),
        ("gso", "generic-segmentation-offload", ["tx-generic-segmentation"]),
        ("gro", "generic-receive-offload", ["rx-gro"]),
        ("lro", "large-receive-offload", ["rx-lro"]),
        ("rxvlan", "rx-vlan-offload", ["rx-vlan-hw-parse"]),
        ("txvlan", "tx-vlan-offload", ["tx-vlan-hw-insert"]),
        ("ntuple", "ntuple-filters", ["rx-ntuple-filter"]),
        ("rxhash", "receive-hashing", ["rx-hashing"]),
    ];

    /// <summary>The kernel's other names (Linux 6.18: net/ethtool/common.c, netdev_features_strings).</summary>
    private const string Others = """
        esp-hw-offload esp-tx-csum-hw-offload highdma hsr-dup-offload hsr-fwd-offload hsr-tag-ins-offload hsr-tag-rm-offload hw-tc-offload
        l2-fwd-offload loopback macsec-hw-offload rx-all rx-fcs rx-gro-hw rx-gro-list rx-udp-gro-forwarding rx-udp_tunnel-port-offload
        rx-vlan-filter rx-vlan-stag-filter rx-vlan-stag-hw-parse tls-hw-rx-offload tls-hw-tx-offload tx-esp-segmentation
        tx-fcoe-segmentation tx-gre-csum-segmentation tx-gre-segmentation tx-gso-list tx-gso-partial tx-gso-robust tx-ipxip4-segmentation
        tx-ipxip6-segmentation tx-nocache-copy tx-sctp-segmentation tx-tcp-accecn-segmentation tx-tunnel-remcsum-segmentation
        tx-udp-segmentation tx-udp_tnl-csum-segmentation tx-udp_tnl-segmentation tx-vlan-stag-hw-insert vlan-challenged
        """;

    /// <summary>The kernel's names and those of ethtool.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [.. s_ethtool.SelectMany(alias => alias.Features.Append(alias.Short).Append(alias.Long)), .. Others.Split(' ', '\n')];

    /// <summary>Returns the kernel features for an ethtool name. Any other name is returned unchanged.</summary>
    public static IReadOnlyList<string> Expand(string name) =>
        Array.Find(s_ethtool, alias => alias.Short == name || alias.Long == name).Features ?? [name];

    /// <summary>Translates all names to the kernel's. A setting for a single feature overrides the setting for its group.</summary>
    public static IReadOnlyDictionary<string, bool> Translate(IReadOnlyDictionary<string, bool> features)
    {
        var translated = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        foreach (var (name, isOn) in features.OrderByDescending(feature => Expand(feature.Key).Count))
        {
            foreach (var feature in Expand(name))
            {
                translated[feature] = isOn;
            }
        }

        return translated;
    }

    /// <summary>All features that ethtool switches together with this one; empty when it belongs to no group.</summary>
    public static IReadOnlyList<string> FindGroup(string feature) =>
        Array.Find(s_ethtool, alias => alias.Features.Length > 1 && alias.Features.Contains(feature)).Features ?? [];

    /// <summary>Returns a hint on how to correct an offload name in a machine config that the NIC does not list.</summary>
    public static string Correct(string name, IEnumerable<string> listed) =>
        Expand(name) switch
        {
            [] => "Linux no longer has this offload: remove it",
            var features when !features.Contains(name) => $"Talos accepts only the kernel's names: write {string.Join(", ", features)}",
            _ => DidYouMean.Suggest(name, listed) is { } similar
                ? $"did you mean '{similar}'?"
                : "'talosctl get ethernetstatus -o yaml' lists the names",
        };
}
