using Slipway.Core.Rollouts;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Verdicts;

/// <summary>
/// Finds nodes that are still cordoned after an upgrade. They already run the spec's image, so the plan has no change that would reveal
/// them.
/// </summary>
internal static class FailedUpgrades
{
    public static IEnumerable<ClusterFinding> Find(ClusterSpec spec, ObservedState observed)
    {
        foreach (var node in spec.Nodes.Where(node => observed.Cluster.NodeFor(node) is { IsCordonedByUs: true }))
        {
            var last = LastUpgrade.Find(observed.Nodes.GetValueOrDefault(node.Name), observed.Local);
            if (last is null)
            {
                continue;
            }

            var runsFailedUpgrade = last is { Progress: UpgradeProgress.RunsNew, RunsFailed: true, Seen.Mode: NodeMode.Configured };
            if (!runsFailedUpgrade)
            {
                continue;
            }

            // The plan already reports a node that needs another upgrade.
            var pendingUpgrade = UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, spec, node, last.Seen, observed.Local);
            if (pendingUpgrade is not null)
            {
                continue;
            }

            var fix = last.Mark.Former.HasFailed ? ImageFixes.Correct(node.Name) : ImageFixes.CorrectOrRollBack(node.Name);
            if (UpgradeResult.FindLacks(spec, node, last.Seen, observed.Local) is { } lacks)
            {
                var title = $"the upgrade of {node.Name} failed";
                yield return new(FindingKind.Unmet, node.Name, $"{title}: {lacks}", fix) { Title = title };
            }
            else if (!last.Seen.Ready)
            {
                var wait = NextStep.Do(new ManualStep.Wait(), "wait for its boot to end");
                var step = wait.Or(fix, $"; if 'slipway doctor --node {node.Name}' shows that the image is the cause, ");
                yield return new(FindingKind.NodeNotReady, node.Name, $"{node.Name} has not been ready since its upgrade", step);
            }
        }
    }
}
