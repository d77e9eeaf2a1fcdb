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
            var mayAffectFirewall = action.Cost == ActionCost.Install || action.Changes.Any(FirewallAccess.IsChangedBy);
            if (!mayAffectFirewall || desired.Configs.GetValueOrDefault(action.Target) is not { } config)
            {
                yield return action;
            }
            else if (FirewallAccess.Read(desired.Spec, config.Reveal()) is { } access)
            {
                var rules = access.Describe(desired.Spec);
                var previous = ReadActive(desired.Spec, observed.Nodes[action.Target]);
                var changes = previous is null ? rules : access.DescribeChangeFrom(previous, desired.Spec);
                yield return Attach(action, new(ListOnce(rules, action.Target), changes));
            }
            else
            {
                string[] ended = action.Changes.Any(FirewallAccess.IsEndedBy) ? [FirewallAccess.Ended] : [];
                yield return Attach(action, new(ended, ended));
            }
        }

        IReadOnlyList<string> ListOnce(IReadOnlyList<string> rules, string node)
        {
            var key = string.Join('\n', rules);
            return firstNodeByRules.TryAdd(key, node) ? rules : [$"Talos' firewall has the same rules as on {firstNodeByRules[key]}"];
        }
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
            Summary = others.Count == 0 ? "change Talos' firewall" : action.Summary,
            Consequences = [.. action.Consequences.Except(firewall.Consequences), .. firewall.RuleChanges, .. notes],
            Changes = others,
        };
    }

    private static FirewallAccess? ReadActive(ClusterSpec spec, NodeObservation seen) =>
        (seen.ActiveConfig ?? seen.Config) is { } config ? FirewallAccess.Read(spec, config.Reveal()) : null;

    private static PlannedAction Attach(PlannedAction action, PlannedFirewall firewall) =>
        firewall.Consequences.Count == 0
            ? action
            : action with
            {
                Consequences = [.. action.Consequences, .. firewall.Consequences],
                Firewall = firewall,
            };
}
