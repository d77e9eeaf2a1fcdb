namespace Slipway.Core.Etcd;

/// <summary>
/// Chooses the control plane that starts etcd from the snapshot, avoiding the node of the previous restore if possible. Two restores at the
/// same address get the same cluster ID, and etcd checks only that ID when it accepts a peer (etcd: rafthttp/http.go). Old members that
/// return could then overwrite the restored data, because their Raft term is higher.
/// </summary>
internal static class RestoreNodeSelector
{
    /// <param name="controlPlanes">The control planes that take part in the restore.</param>
    public static NodeSpec Choose(IReadOnlyList<NodeSpec> controlPlanes, EtcdHealth health, ObservedState observed)
    {
        // An interrupted run may have sent the snapshot already, and must not start a second cluster on another node.
        var unfinished = observed.Local.Restore is { Stage: not RestoreStage.Finished } restore ? restore.Node : null;
        if (controlPlanes.FirstOrDefault(node => node.Name == unfinished && !HasRestoredId(node, health)) is { } chosen)
        {
            return chosen;
        }

        var unused = controlPlanes.Where(node => !RepeatsClusterId(node, health, observed)).ToList();
        return EtcdBootstrap.Choose(unused.Count > 0 ? unused : controlPlanes, observed.Nodes);
    }

    /// <summary>
    /// Warns that dead members may overwrite the restored data. Returns null if a restore on this node is known to get a different cluster
    /// ID than theirs.
    /// </summary>
    public static string? FindWarning(NodeSpec node, EtcdHealth health, ObservedState observed)
    {
        const string Risk = "dead control planes that start with their old disks will overwrite the restored data";
        if (RepeatsClusterId(node, health, observed))
        {
            return $"etcd was restored on {node.Name} before, so it gets the same cluster ID again: {Risk}";
        }

        return FindId(node, health) is null ? $"it is unknown whether etcd was restored on {node.Name} before; if it was, {Risk}" : null;
    }

    /// <summary>Returns true if the cluster that is being replaced was itself restored on this node.</summary>
    private static bool RepeatsClusterId(NodeSpec node, EtcdHealth health, ObservedState observed) =>
        HasRestoredId(node, health) || (observed.Local.Restore is { Stage: RestoreStage.Finished } last && last.Node == node.Name);

    private static bool HasRestoredId(NodeSpec node, EtcdHealth health)
    {
        var id = FindId(node, health);
        if (health.Members?.FirstOrDefault(member => member.Id == id) is { } listed && EtcdMemberIds.ForRestore(listed.PeerUrls) == id)
        {
            return true;
        }

        // Without a member list, the advertised peer addresses are unknown, so the node's addresses are tried together and one by one.
        var urls = NodeAddresses.List(node).Distinct().Select(EtcdMemberIds.PeerUrl).ToList();
        return EtcdMemberIds.ForRestore(urls) == id || urls.Exists(url => EtcdMemberIds.ForRestore([url]) == id);
    }

    private static string? FindId(NodeSpec node, EtcdHealth health) =>
        health.Nodes.FirstOrDefault(answer => answer.Node == node.Name)?.Status?.MemberId;
}
