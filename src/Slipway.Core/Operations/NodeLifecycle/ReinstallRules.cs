using Slipway.Core.Configs;
using Slipway.Core.Doctor;
using Slipway.Core.Refusals;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Leaving;

/// <summary>
/// Checks before a wipe that 'up' will accept the config that the machine gets afterwards. The config is checked both as an install on the
/// blank machine and as a change of the running node.
/// </summary>
internal static class ReinstallRules
{
    /// <summary>Adds the config diff to the install action of a node that still runs.</summary>
    public static PlannedAction AddChanges(PlannedAction action, DesiredState desired, ObservedState observed)
    {
        if (action.Cost != ActionCost.Install || observed.Nodes.GetValueOrDefault(action.Target) is not { Mode: NodeMode.Configured } seen)
        {
            return action;
        }

        var wanted = ConfigPlanner.Wanted(desired, desired.Spec.Nodes.First(node => node.Name == seen.Name), observed);
        if (ConfigPlanner.Start(seen, wanted) is not { } live)
        {
            return action;
        }

        var changes = ConfigDiff.Between(ImplicitSettings.DescribeLinks(seen, live, wanted.Reveal()), wanted.Reveal());
        if (changes.Count == 0)
        {
            return action;
        }

        var trial = new NetworkTrial(NetworkTrial.Usual, "the wipe deletes the config that the node would go back to");
        return action with
        {
            Consequences = [.. action.Consequences, "its new config differs from the one that it runs with"],
            Changes = [.. changes.Select(change => NetworkChanges.Touches(change) ? change with { Note = trial.Note } : change)],
            Trial = changes.Any(NetworkChanges.Touches) ? trial : null,
        };
    }

    /// <param name="returning">The nodes that are installed again.</param>
    /// <param name="actions">The actions that follow the wipe.</param>
    /// <param name="predicted">The cluster after the wipe.</param>
    public static ChangeRefusal? FindRefusal(
        DesiredState desired,
        IReadOnlySet<string> returning,
        IEnumerable<PlannedAction> actions,
        ObservedState observed,
        ObservedState predicted
    )
    {
        var returningNodes = desired.ActiveNodes.Where(node => returning.Contains(node.Name));
        var asInstall = FindInstallRefusals(desired, returning, actions, predicted);
        var inPreflight = returningNodes.SelectMany(node => FindPreflightFailures(desired, node, observed, predicted));

        // Only a node that still runs has a config and an image to compare with.
        var stillRunning = desired with { Scope = returning.Where(name => IsYetToBeWiped(name, observed, predicted)).ToHashSet() };
        var asChange = ChangeRefusals.Find(stillRunning, observed).Where(refusal => !refusal.EndsWithWipe);
        var inUpgrade = FindUpgradeRefusals(stillRunning, observed);

        return asInstall.Concat(inPreflight).Concat(asChange).Concat(inUpgrade).FirstOrDefault();
    }

    /// <summary>
    /// True if the run still has to wipe the machine, which is the case if its predicted mode differs from its observed mode.
    /// </summary>
    private static bool IsYetToBeWiped(string name, ObservedState observed, ObservedState predicted) =>
        observed.Nodes.GetValueOrDefault(name)?.Mode != predicted.Nodes.GetValueOrDefault(name)?.Mode;

    /// <summary>Checks the returning nodes, and all other targets of the actions, in the cluster as it will be after the wipe.</summary>
    private static IReadOnlyList<ChangeRefusal> FindInstallRefusals(
        DesiredState desired,
        IReadOnlySet<string> returning,
        IEnumerable<PlannedAction> actions,
        ObservedState predicted
    )
    {
        var steps = actions.Select(action => (action.Phase, action.TargetKey)).ToHashSet();
        var afterWipe = desired.LimitTo(steps);
        return ChangeRefusals.Find(afterWipe with { Scope = afterWipe.Scope!.Union(returning).ToHashSet() }, predicted);
    }

    /// <summary>
    /// Checks the upgrades that follow the install. The image survives the wipe, and some upgrades, such as those for GRUB's kernel
    /// arguments, are planned only once the node has its config.
    /// </summary>
    private static IEnumerable<ChangeRefusal> FindUpgradeRefusals(DesiredState desired, ObservedState observed)
    {
        var nodes = observed.Nodes.ToDictionary();
        foreach (var node in desired.NodesInScope)
        {
            nodes[node.Name] = nodes[node.Name] with { Config = desired.Configs[node.Name], ActiveConfig = null };
        }

        var installed = observed with { Nodes = nodes };
        var upgrades = UpgradePlanner.AfterConfig(desired, installed).Where(upgrade => desired.Concerns(upgrade.Target));
        return UpgradeRefusals.Find(upgrades, desired, installed);
    }

    /// <summary>Finds the preflight checks that would stop the run once the machine is blank.</summary>
    private static IEnumerable<ChangeRefusal> FindPreflightFailures(
        DesiredState desired,
        NodeSpec node,
        ObservedState observed,
        ObservedState predicted
    )
    {
        if (predicted.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Maintenance } blank)
        {
            yield break;
        }

        var afterWipe = NodeSubjects.Create(desired, node, blank, CheckStages.BlankMachine);
        var beforeWipe = NodeSubjects.Create(desired, node, observed.Nodes[node.Name], CheckStages.LiveNode);
        foreach (var check in NodeChecks.At(CheckStages.BlankMachine).Where(check => check.EndsRun))
        {
            foreach (var failure in check.Evaluate(afterWipe).Where(line => line.Outcome == CheckOutcome.Fail))
            {
                // Prefer the advice computed for the node before its wipe, because the running node can still be upgraded.
                var stepBeforeWipe = check.Evaluate(beforeWipe).FirstOrDefault(line => line.Name == failure.Name)?.Step;
                yield return new ChangeRefusal(
                    [node.Name],
                    $"once wiped, the machine could not be installed: {failure.Name}: expected {failure.Expected}, found {failure.Got}",
                    failure.Expected ?? "",
                    failure.Got ?? "",
                    stepBeforeWipe ?? failure.Step ?? ""
                );
            }
        }
    }
}
