using Slipway.Core.Configs;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Draining;

/// <summary>
/// Nodes that an earlier run cordoned and, cut off, did not give back. One that is still to go down is not among them: it is
/// uncordoned when it is back. Nor is one that lacks kernel arguments or extensions: its cordon keeps pods off it.
/// </summary>
public static class UncordonPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        if (observed.Cluster.Nodes?.Any(node => node.IsCordonedByUs) != true)
        {
            return [];
        }

        var marked = desired
            .Spec.Nodes.Where(node => observed.Cluster.NodeFor(node) is { IsCordonedByUs: true })
            .Where(node => UpgradeResult.FindLacks(desired.Spec, node, observed.Nodes.GetValueOrDefault(node.Name), observed.Local) is null)
            .Select(node => node.Name);
        return [.. marked.Except(GoingDown(desired, observed)).Select(Uncordon)];
    }

    private static IEnumerable<string> GoingDown(DesiredState desired, ObservedState observed) =>
        UpgradePlanner
            .BeforeConfig(desired, observed)
            .Concat(ConfigPlanner.ControlPlanes(desired, observed))
            .Concat(ConfigPlanner.Workers(desired, observed))
            .Concat(UpgradePlanner.AfterConfig(desired, observed))
            .Where(action => action.Cost is ActionCost.Upgrade or ActionCost.Reboot)
            .Select(action => action.Target);

    private static PlannedAction Uncordon(string node) => PlannedAction.Execute(node, "uncordon: an interrupted run left it cordoned");
}
