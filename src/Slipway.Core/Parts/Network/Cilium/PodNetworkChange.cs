using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>A change of Cilium's values that running pods do not survive.</summary>
/// <param name="Subject">Such as <c>routing</c>.</param>
/// <param name="Keys">The keys of the spec that decide it.</param>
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

    /// <summary>helm adopts the objects of a release whose Secrets were deleted, whatever they ran with.</summary>
    private static readonly PodNetworkChange s_unrecorded = new(
        "configuration",
        "an unknown one (its agents run, but helm has no record of the release)",
        "that of the spec",
        "pods lose their network if routing, masquerading or IPAM differ",
        "'helm upgrade --install' and its previous values"
    );

    /// <summary>The changes when helm gives the running release these values; none while no agent runs.</summary>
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

    /// <summary>helm overwrites what 'cilium config set' and kubectl wrote into the ConfigMap.</summary>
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

    /// <summary>A pool grows by a range at the end of its list: no node loses its part (Cilium: ipam/cluster-pool.rst).</summary>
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
