namespace Slipway.Core.Leaving;

/// <summary>Helpers for removing a member from etcd.</summary>
internal static class EtcdRemoval
{
    /// <summary>
    /// Returns the spec's other control planes that are not voting etcd members, such as one that was wiped and has not rejoined.
    /// </summary>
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
