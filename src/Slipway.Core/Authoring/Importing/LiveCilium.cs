using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Importing;

/// <summary>The effective settings of a Cilium release: its Helm values, with the chart's defaults for the rest.</summary>
internal sealed class LiveCilium(JsonObject values)
{
    /// <summary>
    /// The chart's default settings, used when a cluster's Helm values are unknown. They also match flannel's routing and masquerading.
    /// </summary>
    public static LiveCilium Defaults => new([]);

    public bool IsNative => ChartDefaults.InForce(values, "routingMode") == "native";

    public string Tunnel => IsNative ? "none" : ChartDefaults.InForce(values, "tunnelProtocol");

    public bool HasDirectRoutes => ChartDefaults.IsOn(values, "autoDirectNodeRoutes");

    public bool IsAudit => ChartDefaults.IsOn(values, "policyAuditMode");

    public string Acceleration => ChartDefaults.InForce(values, "loadBalancer/acceleration");

    public string Masquerade
    {
        get
        {
            var setting = ChartDefaults.IsOn(values, "ipv4/enabled") ? "enableIPv4Masquerade" : "enableIPv6Masquerade";
            if (!ChartDefaults.IsOn(values, setting))
            {
                return "none";
            }

            return ChartDefaults.IsOn(values, "bpf/masquerade") ? "ebpf" : "iptables";
        }
    }

    /// <summary>The configured MTU; null if the agents detect it automatically.</summary>
    public int? Mtu => int.TryParse(ChartDefaults.InForce(values, "MTU"), out var mtu) && mtu > 0 ? mtu : null;

    /// <summary>Returns the deployed Helm release. After a failed upgrade, that is the previous revision.</summary>
    public static ReleaseObservation? Release(ClusterObservation cluster) => cluster.DeployedRelease ?? cluster.Release;

    /// <summary>Returns null if Cilium is not installed, or if its version is unknown.</summary>
    public static ReleaseVersion? FindVersion(ClusterObservation cluster)
    {
        var chart = Release(cluster)?.Chart;
        var suffix = chart?[(chart.IndexOf('-', StringComparison.Ordinal) + 1)..];
        return ReleaseVersion.TryParse(suffix, out var version) ? version : null;
    }

    /// <summary>
    /// True if the release already sets every Helm value that Slipway would generate, as it does if Slipway installed it.
    /// </summary>
    public static bool HasAllValuesOf(ClusterSpec spec, ReleaseObservation release) =>
        CiliumPlanner.FindValueChanges(release.Values, CiliumValues.For(spec)).All(change => change.Kind != ChangeKind.Added);

    /// <summary>Returns the effective Helm values that do not follow from the spec's keys.</summary>
    public static JsonObject OwnValues(ClusterSpec spec, ReleaseObservation release)
    {
        var generated = CiliumValues.For(spec);
        return Beyond(generated, ChartDefaults.Complete(AuditModeAnnotation.Remove(release.Values), generated));
    }

    /// <summary>
    /// Reports networking that runs alongside or instead of the Cilium release, the release's owner, and edits made outside Helm.
    /// </summary>
    public static void Report(ClusterObservation cluster, ImportOutput output)
    {
        var release = Release(cluster);
        if (release is null)
        {
            ReportMissingRelease(cluster, output);
        }
        else
        {
            var replacesKubeProxy = ChartDefaults.IsOn(release.Values, "kubeProxyReplacement");
            var conflicting = cluster
                .OtherNetworking.Where(id =>
                    id is not { Namespace: CiliumPlanner.ReleaseNamespace, Name: CiliumPlanner.Release } || release.Owner is null
                )
                .Where(id => replacesKubeProxy || id.Name != OtherNetworking.KubeProxy);
            foreach (var other in conflicting)
            {
                output.Note(
                    $"{OtherNetworking.Describe([other])} runs alongside Cilium and handles the same packets: delete that DaemonSet"
                );
            }
        }

        if (release is { Owner: { } owner })
        {
            var advice =
                release.Revision > 0
                    ? ""
                    : $"; to build a new cluster from this spec, first copy the values from {owner.Name} into cilium.values";
            output.Note(
                $"{owner.Name} manages Cilium, so the spec has cilium.owner: {owner.Key}, and 'slipway up' leaves Cilium alone{advice}"
            );
        }

        foreach (var edit in cluster.ReleaseDrift.Edits)
        {
            output.LeaveOut(
                $"{edit.Document} {edit.Path} was edited outside helm: move the edit into cilium.values, or an upgrade undoes it"
            );
        }
    }

    /// <summary>True if the cluster runs Talos' own flannel or kube-proxy and no other CNI, so that 'up' can replace them.</summary>
    public static bool ReplacesTalosNetworking(ClusterObservation cluster) =>
        cluster is { Release: null, HasReadyAgents: false, OtherNetworking.Count: > 0 }
        && cluster.OtherNetworking.All(CniReplacement.IsFromTalos);

    private static void ReportMissingRelease(ClusterObservation cluster, ImportOutput output)
    {
        var others = cluster.OtherNetworking;
        if (ReplacesTalosNetworking(cluster))
        {
            output.Note($"Cilium replaces {OtherNetworking.Describe(others)}. Every node reboots, and its pods have no network until then");
        }
        else if (others.Count > 0)
        {
            output.LeaveOut(
                $"the spec cannot keep {OtherNetworking.Describe(others)}: Slipway needs Cilium as the helm release cilium in kube-system, "
                    + "and 'slipway up' prints the steps that replace the current CNI"
            );
        }
        else if (cluster.HasReadyAgents)
        {
            output.LeaveOut("Cilium runs, but helm has no record of its values: run 'helm upgrade --install' with them, and import again");
        }
    }

    private static JsonObject Beyond(JsonObject generated, JsonObject live)
    {
        var own = new JsonObject();
        foreach (var (key, value) in live)
        {
            if (value is JsonObject map && generated[key] is JsonObject other)
            {
                if (Beyond(other, map) is { Count: > 0 } inner)
                {
                    own[key] = inner;
                }
            }
            else if (!generated.ContainsKey(key) || !JsonNode.DeepEquals(generated[key], value))
            {
                own[key] = value?.DeepClone();
            }
        }

        return own;
    }
}
