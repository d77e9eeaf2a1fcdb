using System.ComponentModel;

namespace Slipway.Core.Cilium;

/// <summary>Finds the DaemonSets that conflict with the Cilium release, such as another CNI or kube-proxy.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class OtherNetworking
{
    internal const string KubeProxy = "kube-proxy";

    /// <summary>The DaemonSet names that Talos and the common CNIs use in their manifests.</summary>
    private static readonly string[] s_names =
    [
        "kube-flannel",
        "kube-flannel-ds",
        "calico-node",
        "canal",
        "cilium",
        "kube-router",
        "kube-ovn-cni",
        "ovnkube-node",
        "antrea-agent",
        "weave-net",
        "kindnet",
        KubeProxy,
    ];

    /// <param name="daemonSets">The DaemonSets of all namespaces.</param>
    public static IReadOnlyList<ManifestId> Find(IEnumerable<Manifest> daemonSets) =>
        [.. daemonSets.Where(found => IsPlugin(found.Id.Name) && !IsOfRelease(found)).Select(found => found.Id)];

    /// <summary>True if the DaemonSet kube-system/cilium has a ready agent, regardless of helm's record.</summary>
    public static bool HasReadyAgents(IEnumerable<Manifest> daemonSets) =>
        daemonSets.Any(found =>
            found.Id is { Namespace: CiliumPlanner.ReleaseNamespace, Name: CiliumPlanner.Release }
            && new ValueReader(found.Content).Integer("status/numberReady") > 0
        );

    /// <summary>True for a release that was installed by hand and leaves Services to kube-proxy.</summary>
    internal static bool KeepsKubeProxy(DesiredState desired) =>
        desired.Spec.Cilium.Defaults == CiliumDefaults.Chart && !ChartDefaults.IsOn(desired.CiliumValues, "kubeProxyReplacement");

    internal static bool IsPlugin(string daemonSet) => s_names.Contains(daemonSet);

    internal static string Describe(IEnumerable<ManifestId> found) => string.Join(" and ", found.Select(id => $"{id.Namespace}/{id.Name}"));

    private static bool IsOfRelease(Manifest found) =>
        found.Id.Namespace == CiliumPlanner.ReleaseNamespace
        && $"{found.Content["metadata"]?["annotations"]?["meta.helm.sh/release-name"]}" == CiliumPlanner.Release;
}
