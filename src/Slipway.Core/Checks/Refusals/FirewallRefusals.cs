using Slipway.Core.Configs;
using Slipway.Core.Configs.Final;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses firewall changes that would cut off a machine of the cluster, or open a port by accident. Slipway's own rules admit every
/// machine, so only a deny list or the user's own rules can do either.
/// </summary>
internal static class FirewallRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var members = new LiveMembers(desired, observed);
        var chains = new FirewallCache(desired.Spec);
        foreach (var node in desired.NodesInScope.Where(node => desired.Configs.ContainsKey(node.Name)))
        {
            if (observed.Nodes.GetValueOrDefault(node.Name) is not { Mode: not NodeMode.Unreachable } seen)
            {
                continue;
            }

            var config = members.Complete(node);
            if (seen.RunningConfig is { } running && FirewallConfig.Read(running).HasSameRules(config))
            {
                continue;
            }

            var live = chains.Read(seen.RunningConfig);
            var wanted = chains.Read(config.Text);
            if ((FindCutOff(desired.Spec, node, observed.Cluster, members, live, wanted) ?? FindWidened(node, live, wanted)) is { } refusal)
            {
                yield return refusal;
            }
        }
    }

    private static ChangeRefusal? FindCutOff(
        ClusterSpec spec,
        NodeSpec node,
        ClusterObservation cluster,
        LiveMembers members,
        FirewallChain live,
        FirewallChain wanted
    )
    {
        var denied = DenyPolicies.ListDeniedRanges(spec);
        if (members.Needed.Nodes.FirstOrDefault(address => denied.Any(range => Cidrs.Overlaps(range, address))) is { } covered)
        {
            return new(
                [node.Name],
                $"policies.denyCIDRs covers {members.Name(covered)}, which is part of the cluster",
                "networks without nodes",
                covered,
                "remove that network from policies.denyCIDRs, or narrow it"
            );
        }

        var kubelets = (cluster.Nodes ?? [])
            .Where(peer => !peer.IsLost && peer != cluster.NodeFor(node))
            .SelectMany(peer => peer.InternalAddresses);
        var etcd = (node.Role == NodeRole.ControlPlane ? cluster.Etcd ?? [] : [])
            .Where(peer => !peer.IsOn(node))
            .SelectMany(peer => peer.PeerAddresses);
        return (
            from peer in kubelets
                .Select(address => (address, Port: InternalPorts.Health.First))
                .Concat(etcd.Select(address => (address, Port: InternalPorts.EtcdPeers)))
            let range = Cidrs.Single(peer.address)
            where range is not null && live.Admits("tcp", peer.Port, range) && !wanted.Admits("tcp", peer.Port, range)
            select new ChangeRefusal(
                [node.Name],
                $"Talos' firewall would close port {peer.Port} to {members.Name(range)}, which is part of the cluster",
                "a rule that admits the address",
                peer.address,
                $"add {range} to your NetworkRuleConfig for that port"
            )
        ).FirstOrDefault();
    }

    /// <summary>Finds two of the user's rules that intersect on the node now, and would add up afterwards.</summary>
    private static ChangeRefusal? FindWidened(NodeSpec node, FirewallChain live, FirewallChain wanted)
    {
        // Under the default action block, the rules add up already.
        var own = live.Blocks ? [] : live.Rules.Where(rule => !rule.IsSlipways).ToList();
        var refusals =
            from rule in own
            from other in own
            where other != rule
            from port in ListSharedPorts(rule, other, wanted)
            from subnet in rule.Subnets
            where !other.Admits(subnet) && wanted.Admits(rule.Protocol, port, candidate => candidate.Admits(subnet))
            select new ChangeRefusal(
                [node.Name],
                $"port {port}/{rule.Protocol} would open to {subnet}: the rules {rule.Name} and {other.Name} would add up",
                "one NetworkRuleConfig for each port",
                "two rules, which now admit only the sources that both list",
                "change the ports of these rules so that they do not overlap"
            );
        return refusals.FirstOrDefault();
    }

    /// <summary>Lists the first port of each range that both rules cover, now and in the wanted firewall.</summary>
    private static IEnumerable<int> ListSharedPorts(FirewallOpening rule, FirewallOpening other, FirewallChain wanted) =>
        from port in rule.Ranges.Concat(other.Ranges).Select(range => range.First)
        where rule.Concerns(other.Protocol, port) && other.Concerns(rule.Protocol, port)
        where HasRule(wanted, rule, port) && HasRule(wanted, other, port)
        select port;

    private static bool HasRule(FirewallChain chain, FirewallOpening rule, int port) =>
        chain.Rules.Any(other => other.Concerns(rule.Protocol, port) && FirewallOpening.SplitNames(other.Name).Contains(rule.Name));
}
