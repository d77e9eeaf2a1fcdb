namespace Slipway.Core.Rollouts;

/// <summary>Finds the pods of Cilium's agents.</summary>
internal static class CiliumPods
{
    public const string Namespace = "kube-system";

    public const string Labels = "k8s-app=cilium";

    public const string Missing = "no Cilium agent runs on the node";

    public static Task<IReadOnlyList<ClusterPod>> ListAsync(IPods kubernetes, CancellationToken cancellationToken) =>
        kubernetes.FindPodsAsync(Namespace, Labels, cancellationToken);

    /// <summary>By Kubernetes' names of the nodes. While an agent is replaced a node has two, and the ready one counts.</summary>
    public static Dictionary<string, ClusterPod> ByNode(IEnumerable<ClusterPod> agents) =>
        agents
            .GroupBy(pod => pod.Node, StringComparer.Ordinal)
            .ToDictionary(pods => pods.Key, pods => pods.OrderByDescending(pod => pod.Ready).First(), StringComparer.Ordinal);
}
