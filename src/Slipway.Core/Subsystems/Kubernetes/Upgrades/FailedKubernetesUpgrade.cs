using Slipway.Core.Refusals;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Detects a Kubernetes minor upgrade that stopped because the first upgraded API server does not start. Slipway allows reverting that API
/// server, although Kubernetes supports no downgrade. Talos does not report whether the new version has ever served requests.
/// </summary>
internal static class FailedKubernetesUpgrade
{
    /// <summary>
    /// True if the wanted settings return the node's failing API server to the previous minor version, and that rollback is allowed.
    /// </summary>
    public static bool IsRevertedBy(
        RunningSettings live,
        RunningSettings wanted,
        ClusterSpec spec,
        NodeSpec node,
        ObservedState observed
    ) =>
        live.Kubernetes.TryGetValue(KubernetesPart.ApiServer.Name, out var failed)
        && wanted.Kubernetes.TryGetValue(KubernetesPart.ApiServer.Name, out var previous)
        && (previous.Major, previous.Minor + 1) == (failed.Major, failed.Minor)
        && CanRevert(spec, node, previous, observed);

    public static bool IsApiServerFailing(NodeSpec node, ObservedState observed) =>
        FindUnreadyPods(node, observed)?.Contains(KubernetesPart.ApiServer.Name, StringComparison.Ordinal) == true;

    /// <summary>
    /// Returns Talos' message about static pods that are not ready although etcd works; null if there are none (Talos: machine_status.go,
    /// staticPodsCheck).
    /// </summary>
    public static string? FindUnreadyPods(NodeSpec node, ObservedState observed)
    {
        var unmet = observed.Nodes.GetValueOrDefault(node.Name)?.Unmet ?? [];
        return observed.Cluster.HasEtcdMembers ? unmet.FirstOrDefault(one => one.Name == "staticPods")?.Reason : null;
    }

    /// <summary>True if the node's API server is failing, and no other component is newer than the previous minor version.</summary>
    private static bool CanRevert(ClusterSpec spec, NodeSpec node, ReleaseVersion previous, ObservedState observed)
    {
        return IsApiServerFailing(node, observed) && spec.ControlPlanes.All(HasStayed);

        bool HasStayed(NodeSpec controlPlane)
        {
            if (observed.Nodes.GetValueOrDefault(controlPlane.Name)?.Config is not { } config)
            {
                return false;
            }

            return RunningSettings
                .Read(config.Reveal(), spec.TalosOf(controlPlane))
                .Kubernetes.Where(part => controlPlane.Name != node.Name || part.Key != KubernetesPart.ApiServer.Name)
                .All(part => previous.IsAtLeast(part.Value.Major, part.Value.Minor));
        }
    }
}
