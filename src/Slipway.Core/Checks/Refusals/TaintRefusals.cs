using Slipway.Core.Registration;
using Slipway.Core.Validators;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses a taint that a validator does not tolerate. It would evict the validator immediately (NoExecute), or prevent it from being
/// scheduled after a restart (NoSchedule).
/// </summary>
internal static class TaintRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveNodes
        from set in observed.Cluster.Validators.WantedOn(node)
        from refusal in Find(node, set, TaintPlanner.FindWanted(desired, node), observed.Cluster.NodeFor(node))
        select refusal;

    /// <param name="seen">The Kubernetes Node; null if it has not registered yet, and so has no pod.</param>
    private static IEnumerable<ChangeRefusal> Find(
        NodeSpec node,
        StatefulSetView set,
        IReadOnlyList<NodeTaint> wanted,
        KubernetesNode? seen
    )
    {
        foreach (var taint in wanted.Except(seen?.Taints ?? []).Where(taint => taint.IsBinding))
        {
            var isTolerated = set.Tolerates(taint);
            var evicts = taint.Evicts && seen is not null;
            if (isTolerated && !(evicts && set.HasOnlyOlderPod))
            {
                continue;
            }

            var isManaged = set.Pair is not null;
            if (isManaged && IsInSpec(node, taint) && !evicts)
            {
                // The run adds the toleration to the StatefulSet before it applies the taint.
                continue;
            }

            // A restarted pod would not be scheduled while the previous taint remains.
            var previous = seen?.Taints.Except(wanted).FirstOrDefault(other => seen.TaintKeysOfTalos.Contains(other.Key));
            var hint =
                evicts && previous is not null
                    ? $"first let a run without this taint remove {previous}, then add it again"
                    : $"first {string.Join(", then ", ListFixes(node, taint, isTolerated, isManaged, evicts))}";
            var harm = evicts ? "evict the validator" : "keep the validator from starting";
            yield return new ChangeRefusal(
                [node.Name],
                $"the taint {taint} {(isTolerated ? "could" : "would")} {harm}",
                "a validator that tolerates it",
                isTolerated ? "a pod that is older than its manifest" : "a manifest without that toleration",
                hint
            );
        }
    }

    private static IEnumerable<string> ListFixes(NodeSpec node, NodeTaint taint, bool isTolerated, bool isManaged, bool evicts)
    {
        if (!isTolerated)
        {
            if (!IsInSpec(node, taint))
            {
                yield return $"name it under the taints of {node.Name} in the spec";
            }

            yield return isManaged
                ? "let a run without the taint add its toleration, by the validator's patch"
                : $"apply the output of 'slipway validator manifest --node {node.Name}' again";
        }

        if (evicts && (isTolerated || !isManaged))
        {
            yield return $"run 'slipway validator restart {node.Name}'";
        }
    }

    /// <summary>True if the spec lists the taint for the node. A generated validator manifest tolerates only those taints.</summary>
    private static bool IsInSpec(NodeSpec node, NodeTaint taint) =>
        node.Taints.Any(named => NodeTaint.Parse(named.Key, named.Value) == taint);
}
