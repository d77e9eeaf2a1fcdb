using Slipway.Core.Identity;

namespace Slipway.Core.Configs;

/// <summary>A change of a running node's firewall. The config is the node's own, with nothing else changed.</summary>
internal sealed record FirewallChange(NodeSpec Node, PlannedAction Action, FirewallConfig Config);

/// <summary>
/// Plans the firewalls of running nodes, in three steps. All nodes admit new addresses before a run installs anything. Then each node of
/// the run gets its whole set of rules in one apply, because a rule means the opposite under the default action block. Addresses that no
/// machine has any more are removed last.
/// </summary>
internal static class FirewallPlanner
{
    private const int MaxNamed = 5;

    /// <summary>Lists the nodes outside the run's scope whose firewalls must admit the nodes of the run.</summary>
    public static IEnumerable<NodeSpec> Others(DesiredState desired) =>
        TalosFirewall.IsOn(desired.Spec) ? desired.Spec.Nodes.Where(node => !desired.Concerns(node.Name)) : [];

    public static IReadOnlyList<PlannedAction> PlanAdmissions(DesiredState desired, ObservedState observed) =>
        [.. Admit(desired, observed).Select(change => change.Action)];

    public static IReadOnlyList<PlannedAction> PlanRules(DesiredState desired, ObservedState observed) =>
        [.. FirewallDescription.AddTo(desired, observed, ReplaceRules(desired, observed).Select(change => change.Action))];

    public static IReadOnlyList<PlannedAction> PlanCleanup(DesiredState desired, ObservedState observed) =>
        [.. CleanUp(desired, observed).Select(change => change.Action)];

    public static IEnumerable<FirewallChange> Admit(DesiredState desired, ObservedState observed)
    {
        var members = new LiveMembers(desired, observed);
        return ChangeAddresses(desired, observed, members, _ => MemberAddresses.None);
    }

    /// <summary>Removes vacant addresses, and admits those that the nodes have gained during the run.</summary>
    public static IEnumerable<FirewallChange> CleanUp(DesiredState desired, ObservedState observed)
    {
        var members = new LiveMembers(desired, observed);
        var vacant = observed.Cluster.VacantAddresses.Concat(desired.DepartedAddresses).ToHashSet();
        return ChangeAddresses(desired, observed, members, node =>
            desired.Concerns(node.Name) || desired.Steps is not null
                ? members.FindUnexplained(node).Where(vacant.Contains)
                : MemberAddresses.None
        );
    }

    /// <summary>Plans the control planes first, so that a mistake shows before the workers are changed.</summary>
    public static IEnumerable<FirewallChange> ReplaceRules(DesiredState desired, ObservedState observed)
    {
        var members = new LiveMembers(desired, observed);
        foreach (var (node, live) in ListEditable(desired.NodesInScope.OrderBy(node => node.Role != NodeRole.ControlPlane), observed))
        {
            var replaced = live.WithRulesOf(members.Complete(node));
            var differences = replaced == live ? [] : ConfigDiff.Compare(live.Text.Reveal(), replaced.Text.Reveal());
            var subnets = members.ChooseSubnets(node).FindMissing(live.Settings);
            if (differences.Count == 0 && subnets.IsEmpty)
            {
                continue;
            }

            var summary = differences.Count > 0 ? "change Talos' firewall" : "keep the node on its subnet";
            var action = PlannedAction
                .Update(node.Name, summary)
                .With(SettingRisks.Assess(differences, observed.Nodes[node.Name].Talos)) with
            {
                Intent = new(ActionVerb.ChangeFirewallRules, [.. subnets.Kubelet, .. subnets.Etcd]),
                Consequences = [.. subnets.Describe()],
                Trial = differences.Count > 0 ? new NetworkTrial(NetworkTrial.Usual, Refusal: null) : null,
            };
            yield return new(node, action, replaced.Edit(new(desired.Spec, node), MemberAddresses.None, MemberAddresses.None, subnets));
        }
    }

    /// <summary>Returns the observed state as it will be once the nodes have these changes.</summary>
    public static ObservedState Predict(ObservedState observed, IEnumerable<FirewallChange> changes)
    {
        var nodes = observed.Nodes.ToDictionary();
        foreach (var (node, _, config) in changes)
        {
            nodes[node.Name] = nodes[node.Name] with { Config = config.Text };
        }

        return observed with
        {
            Nodes = nodes,
        };
    }

    /// <summary>True if the node's firewall lacks an address of a machine that is already part of the cluster.</summary>
    public static bool LacksRunningMember(DesiredState desired, ObservedState observed, string node) =>
        observed.Nodes[node].Config is { } live
        && !FirewallConfig.Read(live).FindMissing(new LiveMembers(desired, observed).Running).IsEmpty;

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

    private static IEnumerable<FirewallChange> ChangeAddresses(
        DesiredState desired,
        ObservedState observed,
        LiveMembers members,
        Func<NodeSpec, MemberAddresses> findRemoved
    )
    {
        foreach (var (node, live) in ListEditable(TalosFirewall.IsOn(desired.Spec) ? desired.Spec.Nodes : [], observed))
        {
            var added = live.FindMissing(members.OfRun);
            var removed = findRemoved(node);
            var unused = removed.Where(removed.Nodes.Contains);
            var ofWorkers = removed.Except(unused);
            string?[] parts =
            [
                added.IsEmpty ? null : $"let {Describe(added)} in through Talos' firewall",
                unused.IsEmpty ? null : $"close Talos' firewall to {Describe(unused)}, which no node has",
                ofWorkers.IsEmpty ? null : $"close etcd's ports to {Describe(ofWorkers)}, which no control plane has",
            ];
            if (string.Join("; ", parts.OfType<string>()) is { Length: > 0 } summary)
            {
                yield return new(
                    node,
                    PlannedAction
                        .Update(node.Name, summary)
                        .To(
                            ActionVerb.ChangeFirewallAddresses,
                            [.. Mark("admit", added), .. Mark("close", unused), .. Mark("close etcd", ofWorkers)]
                        ),
                    live.Edit(new(desired.Spec, node), added, removed, NodeSubnets.None)
                );
            }
        }

        static IEnumerable<string> Mark(string change, MemberAddresses addresses) =>
            addresses.Select(NodeGroup.All).Select(address => $"{change} {address}");

        string Describe(MemberAddresses addresses) => ShortList.Names([.. addresses.Select(NodeGroup.All).Select(members.Name)], MaxNamed);
    }

    /// <summary>
    /// Lists the running nodes with their configs. A node with a staged config is omitted, because an edit would discard it.
    /// </summary>
    private static IEnumerable<(NodeSpec Node, FirewallConfig Live)> ListEditable(IEnumerable<NodeSpec> nodes, ObservedState observed) =>
        from node in nodes
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where
            seen is { Mode: NodeMode.Configured, ActiveConfig: null, Config: not null }
            && NodeIdentityCheck.Mismatches(node, seen).Count == 0
        select (node, FirewallConfig.Read(seen.Config!));

    private static string Names(IEnumerable<NodeSpec> nodes) => string.Join(", ", nodes.Select(node => node.Name));
}
