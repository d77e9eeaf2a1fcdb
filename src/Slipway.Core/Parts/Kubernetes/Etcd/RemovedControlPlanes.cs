using Slipway.Core.Refusals;

namespace Slipway.Core.Etcd;

/// <summary>
/// Refuses to go on when control planes that were taken out of the spec carry etcd's quorum: an operator who switches them off
/// would take etcd away. Fewer of them are named among the leftovers, and stop no run.
/// </summary>
internal static class RemovedControlPlanes
{
    public static ChangeRefusal? Find(DesiredState desired, ObservedState observed)
    {
        // A member may go by another name and address than the node's; then the node itself knows which one it is.
        var known = observed.Nodes.Values.Select(node => node.EtcdMemberId).OfType<string>().ToHashSet();
        var removed = Leftovers
            .Members(desired.Spec, observed.Cluster)
            .Where(member => !member.IsLearner && !known.Contains(member.Id))
            .ToList();
        if (removed.Count == 0 || desired.Spec.ControlPlanes.Count() > observed.Cluster.Etcd!.Count(member => !member.IsLearner) / 2)
        {
            return null;
        }

        var names = removed.Select(member => member.Hostname.Length > 0 ? member.Hostname : member.Id).ToList();
        return new ChangeRefusal(
            names,
            "no longer in the spec, but etcd needs them for quorum",
            "a majority of etcd members in the spec",
            string.Join(", ", names),
            $"add {string.Join(", ", names)} to the spec again; to remove them, then run 'slipway node remove {string.Join(' ', names)}'"
        );
    }
}
