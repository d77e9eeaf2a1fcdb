using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>A change of Cilium's values that interrupts the network of running pods.</summary>
/// <param name="Subject">The aspect that changes, such as <c>routing</c>.</param>
/// <param name="Keys">The spec keys that control this aspect.</param>
internal sealed record PodNetworkChange(string Subject, string Before, string After, string Outage, string Keys)
{
    private static readonly (string Subject, Func<JsonObject, string> Describe, string Outage, string Keys)[] s_subjects =
    [
        (
            "routing",
            Routing,
            "pods on different nodes lose contact until all agents have restarted, and running pods keep their old MTU",
            "network.tunnel and cilium.autoDirectNodeRoutes"
        ),
        ("masquerading mode", Nat, "connections of pods to addresses outside the cluster break", "cilium.masquerade"),
        ("IPAM", Ipam, "running pods may lose their network until they are recreated", "ipam in cilium.values"),
        ("Service handling", Services, "connections to Services break", "kubeProxyReplacement in cilium.values"),
    ];

    /// <summary>
    /// The change to report if Cilium runs but helm's release Secrets were deleted. helm would adopt the live objects, whose current
    /// settings are unknown.
    /// </summary>
    private static readonly PodNetworkChange s_unrecorded = new(
        "configuration",
        "an unknown one (its agents run, but helm has no record of the release)",
        "that of the spec",
        "pods lose their network if routing, masquerading or IPAM differ",
        "'helm upgrade --install' and its previous values"
    );

    /// <summary>
    /// Returns the disruptive changes that upgrading the release to these values would cause; none if no agent is running.
    /// </summary>
    public static IReadOnlyList<PodNetworkChange> Find(ClusterObservation cluster, JsonObject wanted)
    {
        if (cluster.RunningRelease is not { } release)
        {
            return cluster is { HasReadyAgents: true, OtherNetworking: [] } ? [s_unrecorded] : [];
        }

        var running = WithAddedRanges(WithEdits(release.Values, cluster.ReleaseDrift), wanted);
        return
        [
            .. s_subjects
                .Select(one => new PodNetworkChange(one.Subject, one.Describe(running), one.Describe(wanted), one.Outage, one.Keys))
                .Where(change => change.Before != change.After),
        ];
    }

    public override string ToString() => $"Cilium's {Subject} changes from {Before} to {After}: {Outage}";

    /// <summary>Adds the edits that 'cilium config set' or kubectl made in the ConfigMap, because helm would overwrite them.</summary>
    private static JsonObject WithEdits(JsonObject values, ReleaseDrift drift)
    {
        var copy = values.DeepClone().AsObject();
        foreach (var edit in drift.Edits.Where(edit => edit.ObjectName == "cilium-config"))
        {
            if (edit is { Text: { } text } && edit.Path.Split('.', 2) is ["data", var setting])
            {
                copy.SetPath($"extraConfig/{setting}", text.Reveal());
            }
        }

        return copy;
    }

    /// <summary>
    /// Treats ranges that are appended to a pool as unchanged, because every node keeps its pod CIDR (Cilium: ipam/cluster-pool.rst).
    /// </summary>
    private static JsonObject WithAddedRanges(JsonObject running, JsonObject wanted)
    {
        foreach (var path in Families(wanted).Select(PodRanges.PoolPath))
        {
            var ranges = ChartDefaults.InForce(wanted, path);
            if (ranges.StartsWith($"{ChartDefaults.InForce(running, path)} ", StringComparison.Ordinal))
            {
                running.SetPath($"extraConfig/{ChartDefaults.Setting(path)}", ranges);
            }
        }

        return running;
    }

    private static string Routing(JsonObject values)
    {
        if (ChartDefaults.InForce(values, "routingMode") != "tunnel")
        {
            return ChartDefaults.IsOn(values, "autoDirectNodeRoutes") ? "native routing" : "native routing without direct routes";
        }

        var text = $"a {ChartDefaults.InForce(values, "tunnelProtocol")} tunnel";
        var port = ChartDefaults.InForce(values, "tunnelPort");
        if (port != "0")
        {
            text += $" on port {port}";
        }

        if (ChartDefaults.InForce(values, "underlayProtocol") == "ipv6" && Families(values).Contains(4))
        {
            text += " over IPv6";
        }

        return text;
    }

    private static string Nat(JsonObject values)
    {
        var families = Families(values)
            .Where(family => ChartDefaults.IsOn(values, $"enableIPv{family}Masquerade"))
            .Select(family =>
                ChartDefaults.InForce(values, $"ipv{family}NativeRoutingCIDR") is { Length: > 0 } range
                    ? $"IPv{family} except to {range}"
                    : $"IPv{family}"
            )
            .ToList();
        var tool = ChartDefaults.IsOn(values, "bpf/masquerade") ? "eBPF" : "iptables";
        return families.Count == 0 ? "none" : $"{tool} ({string.Join(", ", families.Concat(NatOptions(new ValueReader(values))))})";
    }

    private static IEnumerable<string> NatOptions(ValueReader values)
    {
        if (values.Words("egressMasqueradeInterfaces") is { Count: > 0 } links)
        {
            yield return $"only on {string.Join(' ', links)}";
        }

        if (values.Flag("enableMasqueradeRouteSource"))
        {
            yield return "to the source address of the route";
        }

        if (values.Flag("ipMasqAgent/enabled"))
        {
            var kept = values.Words("ipMasqAgent/config/nonMasqueradeCIDRs").Order(StringComparer.Ordinal);
            yield return $"not to {string.Join(' ', kept.DefaultIfEmpty("the default ranges of ipMasqAgent"))}";
        }
    }

    private static string Ipam(JsonObject values)
    {
        var mode = ChartDefaults.InForce(values, "ipam/mode");
        var families = Families(values)
            .Select(family => mode == "cluster-pool" ? Pool($"ipam/operator/clusterPoolIPv{family}") : $"IPv{family}");
        return $"{mode} ({string.Join(", ", families)})";

        string Pool(string path) =>
            $"a /{ChartDefaults.InForce(values, $"{path}MaskSize")} of {ChartDefaults.InForce(values, $"{path}PodCIDRList")} for each node";
    }

    private static string Services(JsonObject values) => ChartDefaults.IsOn(values, "kubeProxyReplacement") ? "eBPF" : "kube-proxy";

    private static IEnumerable<int> Families(JsonObject values) =>
        ((int[])[4, 6]).Where(family => ChartDefaults.IsOn(values, $"ipv{family}/enabled"));
}
