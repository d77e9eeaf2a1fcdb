using Slipway.Core.Configs.Final;

namespace Slipway.Core.Configs;

/// <summary>Describes the changes to Talos' firewall in a plan.</summary>
internal static class FirewallDescription
{
    /// <summary>
    /// Adds the sources that a new or changed Talos firewall allows to the actions' consequences. Identical rules are listed only once.
    /// </summary>
    public static IEnumerable<PlannedAction> AddTo(DesiredState desired, ObservedState observed, IEnumerable<PlannedAction> actions)
    {
        var firstNodeByRules = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var action in actions)
        {
            if (Describe(desired, observed, action, firstNodeByRules) is { } firewall)
            {
                yield return action with
                {
                    Consequences = [.. action.Consequences, .. firewall.Consequences],
                    Firewall = firewall,
                };
            }
            else
            {
                yield return action;
            }
        }
    }

    /// <param name="firstNodeByRules">Maps each set of rules to the first node that lists it. This method adds new entries.</param>
    /// <returns>Null if the action does not affect a firewall.</returns>
    private static PlannedFirewall? Describe(
        DesiredState desired,
        ObservedState observed,
        PlannedAction action,
        Dictionary<string, string> firstNodeByRules
    )
    {
        var mayAffectFirewall = action.Cost == ActionCost.Install || action.Changes.Any(FirewallAccess.IsChangedBy);
        if (!mayAffectFirewall || desired.Configs.GetValueOrDefault(action.Target) is not { } config)
        {
            return null;
        }

        if (FirewallAccess.Read(desired.Spec, config.Reveal()) is not { } access)
        {
            // A rule also restricts its ports without the default to block, so a rule that is added or changed must stay visible.
            var onlyRemoves = action.Changes.Where(FirewallAccess.IsChangedBy).All(change => change.Kind == ChangeKind.Removed);
            string[] ended = [FirewallAccess.Ended];
            return action.Changes.Any(FirewallAccess.IsEndedBy) ? new(ended, onlyRemoves ? ended : []) : null;
        }

        var rules = access.Describe(desired.Spec);
        var previous = ReadActive(desired.Spec, observed.Nodes[action.Target]);
        var changes = previous is null ? rules : access.DescribeChangeFrom(previous, desired.Spec);
        var key = string.Join('\n', rules);
        if (firstNodeByRules.TryGetValue(key, out var firstNode))
        {
            return new([$"Talos' firewall has the same rules as on {firstNode}"], changes);
        }

        firstNodeByRules.Add(key, action.Target);
        return new(rules, changes);
    }

    /// <summary>Returns the action with its firewall documents replaced by the rules that change.</summary>
    public static PlannedAction DescribeByRules(PlannedAction action)
    {
        var documents = action.Changes.Where(FirewallAccess.IsChangedBy).ToList();
        if (documents.Count == 0 || action.Firewall is not { RuleChanges.Count: > 0 } firewall)
        {
            return action;
        }

        var others = action.Changes.Except(documents).ToList();
        var notes = documents.Select(change => change.Note).OfType<string>().Distinct().Select(note => $"firewall change: {note}");
        return action with
        {
            Summary = others.Count switch
            {
                0 => "change Talos' firewall",
                1 => "change Talos' firewall and 1 other setting",
                _ => $"change Talos' firewall and {others.Count} other settings",
            },
            Consequences = [.. action.Consequences.Except(firewall.Consequences), .. firewall.RuleChanges, .. notes],
            Changes = others,
        };
    }

    private static FirewallAccess? ReadActive(ClusterSpec spec, NodeObservation seen) =>
        (seen.ActiveConfig ?? seen.Config) is { } config ? FirewallAccess.Read(spec, config.Reveal()) : null;
}
