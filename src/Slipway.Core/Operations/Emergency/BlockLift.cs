using Slipway.Core.Configs.Final;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Operating;

/// <summary>
/// Decides whether 'slipway policy audit' may lift a node's default block. The new rules come from the spec, and nobody reviews them, so
/// they must neither drop more than before nor open a port that stays restricted in audit mode.
/// </summary>
internal static class BlockLift
{
    /// <summary>Returns why the new rules need an ordinary run, or null if they do not.</summary>
    /// <param name="running">The addresses of the cluster's running machines, which may be admitted.</param>
    public static string? FindObstacle(ClusterSpec spec, NodeSpec node, FirewallChain live, FirewallChain wanted, MemberAddresses running)
    {
        var stranger = Cidrs.Single($"{ClusterEnds.Stranger(spec).Address}")!;
        var segments = PortRange.Split(live.Rules.Concat(wanted.Rules).SelectMany(rule => rule.Ranges)).ToList();
        var closed =
            from rule in live.Rules
            from port in segments.Select(segment => segment.First)
            where rule.Concerns(rule.Protocol, port)
            from source in rule.ListAdmitted()
            where !wanted.Admits(rule.Protocol, port, source)
            select $"the spec's rules would close port {port}/{rule.Protocol} to {source}";
        var opened =
            from rule in wanted.Rules
            from port in segments.Select(segment => segment.First)
            where !rule.IsDenyList && rule.Concerns(rule.Protocol, port)
            from source in rule.ListAdmitted().Except(running.Nodes)
            where !live.Admits(rule.Protocol, port, source) && wanted.Admits(rule.Protocol, port, source)
            select $"the spec's rules would open port {port}/{rule.Protocol} to {source}";
        var unblocked =
            from rule in live.Rules
            from source in rule.Except
            where wanted.Admits(rule.Protocol, rule.Ports[0].From, source) && !live.Admits(rule.Protocol, rule.Ports[0].From, source)
            select $"the spec's rules would no longer block {source}";
        var exposed =
            from rule in live.Rules
            where FirewallOpening.SplitNames(rule.Name).Contains(IngressRules.ForRpc)
            from port in rule.Ports.Select(ports => ports.From)
            where wanted.Admits(rule.Protocol, port, stranger) && !live.Admits(rule.Protocol, port, stranger)
            select $"the spec's rules would open the RPC port {port} to anyone";
        var dropped =
            from rule in wanted.Rules
            where !rule.IsDenyList && !rule.Admits(stranger)
            where rule.Ranges.Any(ports => EphemeralPorts.AreBrokenBy(ports, spec.TalosOf(node)))
            select $"without the block, the rule {rule.Name} would drop replies to the node's own connections";
        return closed.Concat(exposed).Concat(opened).Concat(unblocked).Concat(dropped).FirstOrDefault();
    }
}
