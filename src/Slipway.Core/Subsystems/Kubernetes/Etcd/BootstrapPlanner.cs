using System.ComponentModel;

namespace Slipway.Core.Etcd;

[EditorBrowsable(EditorBrowsableState.Never)]
public static class BootstrapPlanner
{
    /// <summary>
    /// Plans the etcd bootstrap for a new cluster. Plans nothing if etcd has or had a member, so that an existing cluster is never replaced
    /// by an empty one.
    /// </summary>
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        // Control planes are unreachable while they install. The run queries them all again before it bootstraps.
        var hasHappened = EtcdBootstrap.HasHappened(desired.Spec, observed);
        if (hasHappened == true || (hasHappened is null && !observed.Local.IsDayZero))
        {
            return [];
        }

        var node = observed.Local.Bootstrap?.Node ?? DescribeNode(desired, observed, hasHappened);
        return
        [
            PlannedAction.Execute("etcd", $"bootstrap etcd on {node} (only once per cluster)") with
            {
                TargetKind = TargetKind.Etcd,
                Intent = new(ActionVerb.BootstrapEtcd, ListCandidates(desired, observed)),
                Consequences = ["cannot be undone: creates an empty cluster on this node"],
            },
        ];
    }

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        if (observed.Local.BootstrapProblem is { } problem)
        {
            yield return $"{problem}; 'slipway up' renames it to bootstrap.json.damaged and writes a new one";
        }

        // Suggest --bootstrap-etcd only if all control planes are reachable, because the bootstrap requires a response from each.
        if (
            EtcdBootstrap.HasHappened(desired.Spec, observed) is null
            && !observed.Cluster.IsEtcdLate
            && desired.ActiveControlPlanes.All(node => observed.Nodes.GetValueOrDefault(node.Name) is { Mode: not NodeMode.Unreachable })
        )
        {
            yield return "no control plane reports an etcd member, and the state directory has no record of one; 'slipway up' "
                + "will bootstrap etcd only with --bootstrap-etcd";
        }
    }

    /// <summary>Lists the nodes on which the bootstrap may happen. The choice is open while a control plane does not respond.</summary>
    private static List<string> ListCandidates(DesiredState desired, ObservedState observed)
    {
        if (observed.Local.Bootstrap?.Node is { } recorded)
        {
            return [recorded];
        }

        var controlPlanes = desired.ActiveControlPlanes.ToList();
        return controlPlanes.TrueForAll(node => observed.Nodes.GetValueOrDefault(node.Name) is { Mode: not NodeMode.Unreachable })
            ? [EtcdBootstrap.Choose(controlPlanes, observed.Nodes).Name]
            : controlPlanes.ConvertAll(node => node.Name);
    }

    private static string DescribeNode(DesiredState desired, ObservedState observed, bool? hasHappened) =>
        hasHappened is null
            ? "one control plane, if none has a member when all answer"
            : EtcdBootstrap.Choose(desired.ActiveControlPlanes, observed.Nodes).Name;
}
