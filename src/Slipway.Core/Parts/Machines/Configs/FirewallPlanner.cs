using System.ComponentModel;
using Slipway.Core.Identity;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Talos' firewall knows nodes by their addresses. A run for some nodes adds theirs to the rules of all others, and leaves the rest of
/// those configs alone.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FirewallPlanner
{
    private const string Rule = "NetworkRuleConfig";

    /// <summary>Nodes outside the run's scope that have a firewall.</summary>
    public static IEnumerable<NodeSpec> Others(DesiredState desired) =>
        desired is { Scope: null, Deferral: null }
            ? []
            : desired
                .Spec.Nodes.Where(node => !desired.Concerns(node.Name))
                .Where(node => desired.Configs[node.Name].Reveal().Contains(Rule, StringComparison.Ordinal));

    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [
            .. from node in Others(desired)
            let seen = observed.Nodes.GetValueOrDefault(node.Name)
            let opened = Open(desired, node, seen)
            where opened is not null
            select PlannedAction.Update(node.Name, $"let {Names(desired.NodesInScope)} in through Talos' firewall") with
            {
                Changes = ConfigDiff.Between(seen.Config!.Reveal(), opened.Reveal()),
            },
        ];

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        var joining = desired.NodesInScope.Where(node => observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Maintenance });
        var unknown = Others(desired)
            .Where(node =>
                observed.Nodes.GetValueOrDefault(node.Name)
                    is not ({ Mode: NodeMode.Maintenance } or { ActiveConfig: null, Config: not null })
            )
            .ToList();
        if (joining.Any() && unknown.Count > 0)
        {
            yield return $"the firewall of {Names(unknown)} may stay closed to {Names(joining)}: the node does not respond, or another "
                + "config is staged there; run 'slipway up' afterwards";
        }
    }

    /// <summary>The node's config with what its rules lack; null when they lack nothing, or are not known.</summary>
    public static Sensitive? Open(DesiredState desired, NodeSpec node, NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, ActiveConfig: null, Config: { } live } && NodeIdentityCheck.Mismatches(node, seen).Count == 0
            ? Open(live, desired.Configs[node.Name], desired.NodesInScope)
            : null;

    /// <summary>Adds the sources of another config's rules that let some nodes in; null when none is missing.</summary>
    public static Sensitive? Open(Sensitive config, Sensitive other, IEnumerable<NodeSpec> nodes)
    {
        var peers = NodeAddresses.Collect(nodes);
        var wanted = Documents(other).Where(IsRule).ToDictionary(rule => rule.Label, Sources);
        var documents = Documents(config);
        var isOpened = false;
        foreach (var rule in documents.Where(rule => IsRule(rule) && wanted.ContainsKey(rule.Label)))
        {
            var there = Sources(rule).DistinctBy(Text).ToDictionary(Text);
            var sources = wanted[rule.Label].Where(source => there.ContainsKey(Text(source)) || peers.Any(peer => Admits(source, peer)));
            var all = sources.UnionBy(there.Values, Text).ToList();
            if (all.Count > there.Count)
            {
                rule.Root.Put("ingress", new YamlSequenceNode(all.Select(source => source.Copy())));
                isOpened = true;
            }
        }

        return isOpened ? new Sensitive(MachineConfigText.Write(documents)) : null;
    }

    private static IReadOnlyList<ConfigDocument> Documents(Sensitive config) =>
        MachineConfigText.Parse("config", config.Reveal(), new List<Diagnostic>());

    private static bool IsRule(ConfigDocument document) => document.Kind == Rule;

    private static IEnumerable<YamlMappingNode> Sources(ConfigDocument rule) => rule.Root.Find("ingress").Maps();

    private static string Text(YamlMappingNode source) => $"{source.Find("subnet").Text()} {source.Find("except").Text()}";

    private static bool Admits(YamlMappingNode source, string peer) =>
        Cidrs.TryParse(source.Find("subnet").Text() ?? "", out var subnet)
        && Cidrs.TryParse(peer, out var address)
        && Cidrs.Contains(subnet, address);

    private static string Names(IEnumerable<NodeSpec> nodes) => string.Join(", ", nodes.Select(node => node.Name));
}
