namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// The state of one of Cilium's DaemonSets on the living nodes. Kubernetes counts each dead node against maxUnavailable, and never gives it
/// a new pod (Kubernetes: pkg/controller/daemon/update.go). So its own counts never say "done", and enough dead nodes stop it altogether.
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

    /// <summary>Each living node has a ready pod, old or new.</summary>
    public bool IsReady =>
        set.TemplateGeneration is not null
        && _living.Count(pod => pod is { Ready: true, IsTerminating: false }) >= Math.Max(set.Desired - dead.Count, 1);

    /// <summary>Kubernetes will replace none of the outdated pods.</summary>
    public bool IsStalled => dead.Count >= set.MaxUnavailable && Outdated.Count > 0;

    public bool IsDone => set.Current || (IsReady && Outdated.Count == 0);

    public static bool IsOfCilium(Workload workload) => workload is { Kind: "DaemonSet", Name: "cilium" or "cilium-envoy" };
}
