using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Planning;

/// <summary>
/// Divides the work on installed nodes into the parts before and after the etcd bootstrap. The workers of a new cluster come after it,
/// because they may be unreachable until then: see <see cref="EtcdBootstrap.MayBeWaitingForBootstrap"/>.
/// </summary>
internal static class BootstrapOrder
{
    /// <summary>
    /// Lists the nodes to wait for before the bootstrap. This includes a wiped worker whose network config was kept in the META partition,
    /// because the next phase deletes that config.
    /// </summary>
    public static IReadOnlyList<NodeSpec> NodesBefore(DesiredState desired, ObservedState observed)
    {
        var later = NodesAfter(desired, observed)
            .Where(node => !observed.Local.Wiped.Contains(node.Name))
            .Where(node => !KeptNetwork.IsOurs(observed.Nodes.GetValueOrDefault(node.Name)?.NetworkKey));
        return [.. desired.ActiveNodes.ExceptBy(later.Select(node => node.Name), node => node.Name)];
    }

    /// <summary>
    /// Lists the workers to wait for after the etcd bootstrap: all workers of a new cluster, and none otherwise. The plan and the run must
    /// agree on this list, so it stays the same after the bootstrap (unlike <see cref="EtcdBootstrap.IsYetToCome"/>) and in a resumed run
    /// (unlike <see cref="EtcdBootstrap.IsCreatedByThisRun"/>).
    /// </summary>
    public static IReadOnlyList<NodeSpec> NodesAfter(DesiredState desired, ObservedState observed)
    {
        var isNewCluster = observed.Local.IsDayZero || EtcdBootstrap.HasHappened(desired.Spec, observed) == false;
        return isNewCluster ? [.. desired.ActiveWorkers] : [];
    }

    public static IReadOnlyList<PlannedAction> UpgradesBefore(DesiredState desired, ObservedState observed)
    {
        var later = NodesAfter(desired, observed).Select(node => node.Name);
        return [.. UpgradePlanner.AfterConfig(desired, observed).ExceptBy(later, action => action.Target)];
    }

    public static IReadOnlyList<PlannedAction> UpgradesAfter(DesiredState desired, ObservedState observed)
    {
        var later = NodesAfter(desired, observed).Select(node => node.Name);
        return [.. UpgradePlanner.AfterConfig(desired, observed).IntersectBy(later, action => action.Target)];
    }
}
