using Slipway.Core.Configs;

namespace Slipway.Core.Upgrades;

/// <summary>Plans to make the running system the default boot entry again, before anything else reboots or upgrades the node.</summary>
internal static class BootEntryPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [
            .. desired
                .ActiveControlPlanes.Concat(desired.ActiveWorkers)
                .Select(node => ForNode(desired.Spec, node, observed.Nodes.GetValueOrDefault(node.Name), observed.Local))
                .OfType<PlannedAction>(),
        ];

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let entry = DefaultBootEntry.FindUnexplained(observed.Nodes.GetValueOrDefault(node.Name), observed.Local)
        where entry is not null
        select $"{node.Name}: the default boot entry {entry} is not the running system. If you chose the running system in the boot menu, "
            + $"run 'talosctl -n {node.Address} rollback' once, before the node is rebooted or upgraded";

    public static PlannedAction? ForNode(ClusterSpec spec, NodeSpec node, NodeObservation? seen, LocalObservation local)
    {
        if (seen is not { Stage: NodeStage.Booting or NodeStage.Running } || DefaultBootEntry.FindOther(seen, local) is not { } entry)
        {
            return null;
        }

        // An interrupted run may have written an image that has not booted yet. Leave the boot entry to the pending upgrade, which either
        // boots or discards that image.
        var awaitsReboot = LastUpgrade.Find(seen, local)?.Progress == UpgradeProgress.AwaitsReboot;
        if (awaitsReboot && Enum.GetValues<UpgradeStage>().Any(stage => UpgradePlanner.ForNode(stage, spec, node, seen, local) is not null))
        {
            return null;
        }

        return PlannedAction.Update(node.Name, $"make the running system the default boot entry instead of {entry}", ActionCost.Reboot) with
        {
            Disks = PendingVolumes.FindDisksAtBoot(node, seen),
            Consequences = ["reboots, because Talos changes the default entry only together with a reboot"],
        };
    }
}
