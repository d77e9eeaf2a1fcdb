using Slipway.Core.Refusals;

namespace Slipway.Core.Etcd;

/// <summary>
/// Refuses a run if etcd's quorum depends on control planes that were removed from the spec, because switching them off would stop etcd. If
/// the quorum does not depend on them, they are only reported as leftovers.
/// </summary>
internal static class RemovedControlPlanes
{
    public static ChangeRefusal? Find(DesiredState desired, ObservedState observed)
    {
        // A member's name and address may differ from its node's, so also match the member IDs that the nodes report.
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
