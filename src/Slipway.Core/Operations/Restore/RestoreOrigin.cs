using Slipway.Core.Observing;
using Slipway.Core.Spec;

namespace Slipway.Core.Etcd;

/// <summary>
/// Chooses the control plane that starts from the snapshot. Two restores at one address get the same cluster ID, which is all that etcd
/// checks of a peer (etcd: rafthttp/http.go). Old members that return then overwrite the restored data, because their Raft term is higher.
/// </summary>
internal static class RestoreOrigin
{
    /// <param name="controlPlanes">Those that take part in the restore.</param>
    public static NodeSpec Choose(ClusterSpec spec, IReadOnlyList<NodeSpec> controlPlanes, EtcdHealth health, ObservedState observed)
    {
        // An interrupted run may have sent the snapshot already, and must not start a second cluster on another node.
        var unfinished = observed.Local.Restore is { Stage: not RestoreStage.Finished } restore ? restore.Node : null;
        if (controlPlanes.FirstOrDefault(node => node.Name == unfinished && !HasRestoredId(node, health)) is { } chosen)
        {
            return chosen;
        }

        var unused = controlPlanes.Where(node => !RepeatsClusterId(node, health, observed)).ToList();
        return EtcdBootstrap.Choose(spec with { Nodes = unused.Count > 0 ? unused : controlPlanes }, observed.Nodes);
    }

    /// <summary>Returns true if the cluster that is being replaced was itself restored on this node.</summary>
    public static bool RepeatsClusterId(NodeSpec node, EtcdHealth health, ObservedState observed) =>
        HasRestoredId(node, health) || (observed.Local.Restore is { Stage: RestoreStage.Finished } last && last.Node == node.Name);

    private static bool HasRestoredId(NodeSpec node, EtcdHealth health)
    {
        var id = health.Nodes.FirstOrDefault(answer => answer.Node == node.Name)?.Status?.MemberId;
        return NodeAddresses.List(node).Any(address => EtcdMemberIds.ForRestore([EtcdMemberIds.PeerUrl(address)]) == id);
    }
}
