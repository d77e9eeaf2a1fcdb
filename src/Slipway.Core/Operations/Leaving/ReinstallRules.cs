using Slipway.Core.Configs;
using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.Core.Refusals;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Leaving;

/// <summary>
/// Judges the config that a machine gets after its wipe by the rules of 'up', before the wipe: as a change of the running node, and as the
/// install of a blank one.
/// </summary>
internal static class ReinstallRules
{
    /// <summary>Adds to the install of a node that still runs how its config changes.</summary>
    public static PlannedAction AddChanges(PlannedAction action, DesiredState desired, ObservedState observed)
    {
        if (action.Cost != ActionCost.Install || observed.Nodes.GetValueOrDefault(action.Target) is not { Mode: NodeMode.Configured } seen)
        {
            return action;
        }

        var wanted = FilterSettings.Complete(desired.Configs[seen.Name], desired.Spec.Nodes.First(node => node.Name == seen.Name), seen);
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
    /// <param name="actions">All that the run does after the wipe.</param>
    /// <param name="predicted">The cluster after the wipe.</param>
    public static ChangeRefusal? FindRefusal(
        DesiredState desired,
        IReadOnlySet<string> returning,
        IEnumerable<PlannedAction> actions,
        ObservedState observed,
        ObservedState predicted
    )
    {
        var steps = actions.Select(action => (action.Phase, action.TargetKey)).ToHashSet();
        var afterWipe = desired with { Scope = steps.Select(step => step.TargetKey).Concat(returning).ToHashSet(), Steps = steps };
        var running = returning
            .Where(name => observed.Nodes.GetValueOrDefault(name)?.Mode != predicted.Nodes.GetValueOrDefault(name)?.Mode)
            .ToHashSet();
        return ChangeRefusals
            .Find(afterWipe, predicted)
            .Concat(
                desired
                    .ActiveNodes.Where(node => returning.Contains(node.Name))
                    .SelectMany(node => FailedChecks(desired, node, observed, predicted))
            )
            .Concat(ChangeRefusals.Find(desired with { Scope = running }, observed).Where(refusal => !refusal.EndsWithWipe))
            .Concat(FindUpgradeRefusals(desired with { Scope = running }, observed))
            .FirstOrDefault();
    }

    /// <summary>The image survives the wipe, and some upgrades, such as for GRUB's arguments, are planned only after the install.</summary>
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

    /// <summary>Those of the preflight that would end the run once the machine is blank.</summary>
    private static IEnumerable<ChangeRefusal> FailedChecks(
        DesiredState desired,
        NodeSpec node,
        ObservedState observed,
        ObservedState predicted
    )
    {
        if (predicted.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Maintenance } blank)
        {
            return [];
        }

        var subject = NodeSubjects.Create(desired, node, blank, CheckStages.BlankMachine);
        // A node that still runs may have another way out: it can be upgraded.
        var now = NodeSubjects.Create(desired, node, observed.Nodes[node.Name], CheckStages.LiveNode);
        return from check in NodeChecks.At(CheckStages.BlankMachine)
            where check.EndsRun
            from line in check.Evaluate(subject)
            where line.Outcome == CheckOutcome.Fail
            select new ChangeRefusal(
                [node.Name],
                $"once wiped, the machine could not be installed: {line.Name}: expected {line.Expected}, found {line.Got}",
                line.Expected ?? "",
                line.Got ?? "",
                check.Evaluate(now).FirstOrDefault(other => other.Name == line.Name)?.Step ?? line.Step ?? ""
            );
    }
}
