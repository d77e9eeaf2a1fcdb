using System.ComponentModel;

namespace Slipway.Core.Draining;

/// <summary>Decides which pods are evicted before a reboot, and which block the drain (kubectl: pkg/drain/filters.go).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DrainRules
{
    /// <summary>Returns the pods to evict. DaemonSet pods and static pods belong to the node and go down with it.</summary>
    public static IReadOnlyList<NodePod> Leaving(IEnumerable<NodePod> pods) =>
        [.. pods.Where(pod => !pod.IsMirror && (pod.Owner != "DaemonSet" || pod.IsFinished))];

    /// <summary>
    /// True for a single-node cluster. An evicted pod could start nowhere else, so a disruption budget would block a drain forever.
    /// </summary>
    internal static bool HasOnlyOneNode(ClusterSpec spec, ClusterObservation cluster) => spec.Nodes.Count == 1 && cluster.Nodes is [_];

    /// <summary>Finds the pods that match <c>policies.validatorPods</c>, or else the host-network pods on a validator's node.</summary>
    internal static IReadOnlyList<NodePod> FindValidators(IReadOnlyList<NodePod> pods, NodeSpec node, ClusterSpec spec)
    {
        var labels = spec.Policies.ValidatorPods;
        List<NodePod> labelled = [.. pods.Where(pod => labels.Count > 0 && !labels.Except(pod.Labels).Any())];
        return labelled.Count > 0 || node.Client == ValidatorClient.None
            ? labelled
            : [.. pods.Where(pod => pod is { HasHostNetwork: true, IsOfCilium: false })];
    }

    /// <summary>
    /// Returns why a pod from <see cref="Leaving"/> must not be evicted, and the option that allows it. Returns null if it may be evicted.
    /// </summary>
    public static DrainRefusal? Refusal(NodePod pod, DrainOptions options)
    {
        if (pod.IsFinished)
        {
            return null;
        }

        if (pod.Owner is null && !options.Force)
        {
            return new(pod, "no controller recreates it", "--force-drain");
        }

        if (LosesData(pod) && !options.DeleteEmptyDirData)
        {
            return new(pod, "it would lose the data in its emptyDir volume", "--delete-emptydir-data");
        }

        return null;
    }

    /// <summary>True if evicting the pod loses emptyDir data. The pods of Cilium and of the daemon store nothing important there.</summary>
    internal static bool LosesData(NodePod pod) => pod is { HasEmptyDir: true, IsFinished: false, IsOfCilium: false, IsOfDaemon: false };

    /// <param name="consequence">Describes the state in which the refusal leaves the node.</param>
    /// <returns>Null when all pods may be evicted.</returns>
    internal static SlipwayException? FindRefusal(NodeSpec node, IReadOnlyList<NodePod> leaving, DrainOptions options, string consequence)
    {
        var refused = leaving.Where(pod => !pod.IsTerminating).Select(pod => Refusal(pod, options)).OfType<DrainRefusal>().ToList();
        return refused.Count == 0
            ? null
            : new SlipwayException(
                FailureReason.Unsafe,
                $"{node.Name} ({node.Address}) cannot be drained: "
                    + $"{string.Join("; ", refused.Take(5).Select(refusal => $"pod {refusal.Pod}: {refusal.Why}"))}"
            )
            {
                Node = node.Name,
                Expected = "pods that can be evicted without losing data",
                Found = string.Join(", ", refused.Select(refusal => refusal.Pod.ToString()).Take(10)),
                Hint =
                    $"{consequence}; move or delete the pods, or add "
                    + $"{string.Join(" and ", refused.Select(refusal => refusal.Option).Distinct().Order(StringComparer.Ordinal))}; "
                    + $"--no-drain reboots nodes without evicting pods",
            };
    }
}

/// <param name="Why">The reason, as a sentence fragment about the pod.</param>
/// <param name="Option">The option of <c>slipway up</c> that allows the eviction.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DrainRefusal(NodePod Pod, string Why, string Option);
