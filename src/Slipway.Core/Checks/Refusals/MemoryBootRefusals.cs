using Slipway.Core.Etcd;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to configure a machine that runs Talos from memory instead of from its disk. This stops the first run of a cluster. If such a
/// machine has already joined a cluster, it blocks no change, but fails the run's final checks.
/// </summary>
internal static class MemoryBootRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        Find(desired, observed, hasJoined: false);

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        foreach (var found in Find(desired, observed, hasJoined: true))
        {
            yield return $"{found}; {found.Hint}";
        }

        // Without a control plane, a worker is unreachable anyway, because it has no certificate.
        var hasControlPlane = desired.ActiveControlPlanes.Any(node =>
            observed.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured
        );
        var neverJoined = desired
            .NodesInScope.Where(node => hasControlPlane || node.Role == NodeRole.ControlPlane)
            .Where(node => observed.Nodes.GetValueOrDefault(node.Name) is { IsSilent: true })
            .Where(node => observed.Cluster.Nodes is null ? observed.Local.IsDayZero : observed.Cluster.NodeFor(node) is null)
            .ToList();
        if (neverJoined.Count > 0)
        {
            var names = string.Join(", ", neverJoined.Select(node => node.Name));
            yield return $"{names}: unreachable, and not in the cluster; {MemoryBoot.IfHalted}";
        }
    }

    /// <summary>Returns a refusal if the node runs Talos from memory; otherwise null.</summary>
    public static ChangeRefusal? Find(NodeSpec node, NodeObservation? seen) =>
        MemoryBoot.FindSign(seen) is { } sign
            ? new([node.Name], MemoryBoot.State, "Talos booted from the system disk", sign, MemoryBoot.DescribeWayOn(seen!, node.Address))
            : null;

    private static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed, bool hasJoined) =>
        from node in desired.NodesInScope
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        let refusal = Find(node, seen)
        where refusal is not null && hasJoined == (seen.Mode == NodeMode.Configured && BootstrapPlanner.Plan(desired, observed).Count == 0)
        select refusal;
}
