namespace Slipway.Core.Rollouts;

/// <summary>Finds the pods of Cilium's agents.</summary>
internal static class CiliumPods
{
    public const string Namespace = "kube-system";

    public const string Labels = "k8s-app=cilium";

    public const string Missing = "no Cilium agent runs on the node";

    public static Task<IReadOnlyList<ClusterPod>> ListAsync(IPods kubernetes, CancellationToken cancellationToken) =>
        kubernetes.FindPodsAsync(Namespace, Labels, cancellationToken);

    /// <summary>
    /// Returns the agents keyed by Kubernetes node name. A node has two agent pods during a replacement, and the ready one is chosen.
    /// </summary>
    public static Dictionary<string, ClusterPod> ByNode(IEnumerable<ClusterPod> agents) =>
        agents
            .GroupBy(pod => pod.Node, StringComparer.Ordinal)
            .ToDictionary(pods => pods.Key, pods => pods.OrderByDescending(pod => pod.Ready).First(), StringComparer.Ordinal);
}
