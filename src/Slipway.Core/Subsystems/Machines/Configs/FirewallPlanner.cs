using System.ComponentModel;
using Slipway.Core.Identity;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Plans firewall updates for a run that is limited to some nodes. Talos' firewall allows nodes by address, so the run adds these nodes'
/// addresses to the rules of all other nodes, and changes nothing else in their configs.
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
            .. from opening in FindOpenings(desired, observed)
            let live = observed.Nodes[opening.Node.Name].Config!
            select PlannedAction.Update(opening.Node.Name, $"let {Names(opening.Peers)} in through Talos' firewall") with
            {
                Changes = ConfigDiff.Between(live.Reveal(), opening.Config.Reveal()),
            },
        ];

    /// <summary>Lists the nodes whose rules must be extended, each with the peers to allow and its new config.</summary>
    internal static IEnumerable<(NodeSpec Node, List<NodeSpec> Peers, Sensitive Config)> FindOpenings(
        DesiredState desired,
        ObservedState observed
    )
    {
        var inScope = desired.NodesInScope.ToList();
        var waiting = inScope.FindAll(node => WaitsToJoin(node, observed));
        var candidates = Others(desired).Select(node => (Node: node, Peers: inScope));
        if (waiting.Count > 0)
        {
            // Also open the firewalls of this run's nodes to the nodes that are waiting to join. Leaving that to their new configs would
            // deadlock: the config change waits for the joining nodes, which the old rules block.
            candidates = candidates.Concat(inScope.Except(waiting).Select(node => (node, waiting)));
        }

        foreach (var (node, peers) in candidates)
        {
            if (Open(desired, node, observed.Nodes.GetValueOrDefault(node.Name), peers) is { } config)
            {
                yield return (node, peers, config);
            }
        }
    }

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

    /// <summary>
    /// Returns the node's live config with the missing firewall sources added; null if none is missing or the config is unknown.
    /// </summary>
    public static Sensitive? Open(DesiredState desired, NodeSpec node, NodeObservation? seen) =>
        Open(desired, node, seen, desired.NodesInScope);

    /// <summary>
    /// Returns <paramref name="config"/> plus the firewall sources with which <paramref name="other"/> allows the given nodes; null if no
    /// source is missing.
    /// </summary>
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

    private static Sensitive? Open(DesiredState desired, NodeSpec node, NodeObservation? seen, IEnumerable<NodeSpec> peers) =>
        seen is { Mode: NodeMode.Configured, ActiveConfig: null, Config: { } live }
        && live.Reveal().Contains(Rule, StringComparison.Ordinal)
        && NodeIdentityCheck.Mismatches(node, seen).Count == 0
            ? Open(live, desired.Configs[node.Name], peers)
            : null;

    /// <summary>True for a running node that Kubernetes or etcd does not list.</summary>
    private static bool WaitsToJoin(NodeSpec node, ObservedState observed)
    {
        var cluster = observed.Cluster;
        var lacksNode = cluster.Nodes is not null && cluster.NodeFor(node) is null;
        var lacksMember = node.Role == NodeRole.ControlPlane && cluster.Etcd?.Any(member => member.IsOn(node)) == false;
        return (lacksNode || lacksMember) && observed.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured;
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
