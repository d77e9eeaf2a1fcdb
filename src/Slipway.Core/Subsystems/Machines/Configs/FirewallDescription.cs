using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Configs;

/// <summary>Describes the changes to Talos' firewall in a plan.</summary>
internal static class FirewallDescription
{
    /// <summary>
    /// Adds the sources that a new or changed Talos firewall allows to the actions' consequences. Identical rules are listed only once.
    /// </summary>
    public static IEnumerable<PlannedAction> AddTo(DesiredState desired, ObservedState observed, IEnumerable<PlannedAction> actions)
    {
        var members = new LiveMembers(desired, observed);
        var chains = new FirewallCache(desired.Spec);
        var firstNodeByRules = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var action in actions)
        {
            var firewall = action.Cost == ActionCost.Install || action.Changes.Any(IsFirewall) ? Describe(action.Target) : null;
            yield return firewall is null
                ? action
                : action with
                {
                    Consequences = [.. action.Consequences, .. firewall.Consequences],
                    Firewall = firewall,
                };
        }

        PlannedFirewall? Describe(string name)
        {
            var spec = desired.Spec;
            var seen = observed.Nodes[name];
            var chain = chains.Read(members.Complete(spec.Nodes.First(node => node.Name == name)).Text);
            var previous = seen.RunningConfig is { } config ? chains.Read(config) : null;
            if (!chain.IsOn && previous is null)
            {
                return null;
            }

            var text = new FirewallText(spec, members.Needed);
            var rules = text.Describe(chain);
            var changes =
                previous is { IsOn: true } && chain.IsOn && previous.Blocks == chain.Blocks ? text.DescribeChange(previous, chain) : rules;
            var isFirst = firstNodeByRules.TryAdd(string.Join('\n', rules), name) || !chain.IsOn;
            return new(
                isFirst ? rules : [$"Talos' firewall has the same rules as on {firstNodeByRules[string.Join('\n', rules)]}"],
                changes
            );
        }
    }

    /// <summary>Returns the action with its firewall documents replaced by the rules that change.</summary>
    public static PlannedAction DescribeByRules(PlannedAction action)
    {
        var documents = action.Changes.Where(IsFirewall).ToList();
        if (documents.Count == 0 || action.Firewall is not { RuleChanges.Count: > 0 } firewall)
        {
            return action;
        }

        var others = action.Changes.Except(documents).ToList();
        return action with
        {
            Summary = others.Count switch
            {
                0 => "change Talos' firewall",
                1 => "change Talos' firewall and 1 other setting",
                _ => $"change Talos' firewall and {others.Count} other settings",
            },
            Consequences =
            [
                .. firewall.RuleChanges,
                .. action.Consequences.Except(firewall.Consequences),
                .. action.Trial is { } trial ? [$"firewall change: {trial.Note}"] : (string[])[],
            ],
            Changes = others,
        };
    }

    private static bool IsFirewall(ConfigChange change) => change.DocumentKind is FirewallChain.RuleKind or FirewallChain.DefaultActionKind;
}
