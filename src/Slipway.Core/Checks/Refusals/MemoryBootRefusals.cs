using Slipway.Core.Etcd;

namespace Slipway.Core.Refusals;

/// <summary>
/// A machine that runs from memory gets no config, and stops the first run of a cluster. One that has joined a cluster already holds up
/// no change: the run's last checks fail on it.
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

        // Without a control plane, a worker is silent for want of a certificate.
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

    /// <summary>Null unless the node runs from memory.</summary>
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
