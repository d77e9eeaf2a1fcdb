using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Draining;

/// <summary>
/// Plans to uncordon nodes that an interrupted run left cordoned. A node that still has to reboot is skipped, and is uncordoned after the
/// reboot. A node that lacks kernel arguments or extensions stays cordoned to keep pods away.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UncordonPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        if (observed.Cluster.Nodes?.Any(node => node.IsCordonedByUs) != true)
        {
            return [];
        }

        var marked = desired.ActiveNodes.Where(node => observed.Cluster.NodeFor(node) is { IsCordonedByUs: true }).ToList();
        var fit = marked
            .Where(node => UpgradeResult.FindLacks(desired.Spec, node, observed.Nodes.GetValueOrDefault(node.Name), observed.Local) is null)
            .Select(node => node.Name);
        // Always plan to uncordon machines in maintenance mode. It is not yet known whether they will lack kernel arguments or extensions,
        // or need another reboot.
        var blank = marked.Select(node => node.Name).Where(name => observed.Nodes.GetValueOrDefault(name)?.Mode == NodeMode.Maintenance);
        return [.. fit.Except(GoingDown(desired, observed)).Union(blank).Select(name => Uncordon(name, observed))];
    }

    private static IEnumerable<string> GoingDown(DesiredState desired, ObservedState observed) =>
        from phase in new (string Id, IEnumerable<PlannedAction> Actions)[]
        {
            (PhaseIds.BootEntries, BootEntryPlanner.Plan(desired, observed)),
            (PhaseIds.Upgrade, UpgradePlanner.BeforeConfig(desired, observed)),
            (PhaseIds.ControlPlanes, ConfigPlanner.ControlPlanes(desired, observed)),
            (PhaseIds.Workers, ConfigPlanner.Workers(desired, observed)),
            // An upgrade that follows the config change can belong to either of these two phases, so list it under both.
            (PhaseIds.UpgradeInstalled, UpgradePlanner.AfterConfig(desired, observed)),
            (PhaseIds.UpgradeWorkers, UpgradePlanner.AfterConfig(desired, observed)),
            (PhaseIds.OldRules, CniReplacement.PlanReboots(desired, observed)),
        }
        from action in phase.Actions
        where action.Cost is ActionCost.Upgrade or ActionCost.Reboot && desired.Steps?.Contains((phase.Id, action.TargetKey)) != false
        select action.Target;

    private static PlannedAction Uncordon(string node, ObservedState observed) =>
        PlannedAction.Execute(
            node,
            observed.Local.Wiped.Contains(node) ? "uncordon the node when it is back" : "uncordon: an interrupted run left it cordoned"
        );
}
