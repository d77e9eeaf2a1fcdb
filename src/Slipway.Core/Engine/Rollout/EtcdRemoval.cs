namespace Slipway.Core.Leaving;

/// <summary>Members of etcd, when one of them leaves.</summary>
internal static class EtcdRemoval
{
    /// <summary>Other control planes of the spec that have no vote in etcd, such as one that was wiped and is not back.</summary>
    public static IReadOnlyList<string> FindMissing(ClusterSpec wanted, ObservedState observed, NodeSpec leaving) =>
        [
            .. wanted
                .ControlPlanes.Where(node =>
                    node.Name != leaving.Name && observed.Cluster.Etcd?.Any(member => !member.IsLearner && member.IsOn(node)) != true
                )
                .Select(node => node.Name),
        ];

    public static string Name(EtcdMember member) => member.Hostname.Length > 0 ? member.Hostname : member.Id;
}
