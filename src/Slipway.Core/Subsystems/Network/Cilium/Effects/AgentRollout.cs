namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// The rollout state of a Cilium DaemonSet on the nodes that are up. Kubernetes counts each node that is down against maxUnavailable and
/// never replaces its pod (Kubernetes: pkg/controller/daemon/update.go). The DaemonSet's status therefore never shows a complete rollout,
/// and the rollout stalls if enough nodes are down.
/// </summary>
/// <param name="dead">Kubernetes' names of the nodes that are down.</param>
internal sealed class AgentRollout(Workload set, IReadOnlyList<ClusterPod> pods, IReadOnlyCollection<string> dead)
{
    private readonly List<ClusterPod> _living = [.. pods.Where(pod => pod.DaemonSet == set.Name && !dead.Contains(pod.Node))];

    /// <summary>The pods that still have to be replaced, in the order of their nodes' names.</summary>
    public IReadOnlyList<ClusterPod> Outdated =>
        [
            .. set.FindOutdated(pods.Where(pod => pod.DaemonSet == set.Name))
                .Where(pod => !dead.Contains(pod.Node))
                .OrderBy(pod => pod.Node, StringComparer.Ordinal),
        ];

    /// <summary>True if every node that is up has a ready pod, whether outdated or current.</summary>
    public bool IsReady =>
        set.TemplateGeneration is not null
        && _living.Count(pod => pod is { Ready: true, IsTerminating: false }) >= Math.Max(set.Desired - dead.Count, 1);

    /// <summary>True if so many nodes are down that Kubernetes will not replace the outdated pods.</summary>
    public bool IsStalled => dead.Count >= set.MaxUnavailable && Outdated.Count > 0;

    public bool IsDone => set.Current || (IsReady && Outdated.Count == 0);

    public static bool IsOfCilium(Workload workload) => workload is { Kind: "DaemonSet", Name: "cilium" or "cilium-envoy" };
}
