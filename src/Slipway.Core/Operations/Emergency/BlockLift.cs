using Slipway.Core.Configs.Final;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Operating;

/// <summary>
/// Decides whether 'slipway policy audit' may lift a node's default block. The new rules come from the spec, and nobody reviews them, so
/// they must neither drop more than before nor open a port that stays restricted in audit mode.
/// </summary>
internal sealed class BlockLift(ClusterSpec spec, NodeSpec node, FirewallChain live, FirewallChain wanted)
{
    private readonly string _stranger = Cidrs.Single($"{ClusterEnds.Stranger(spec).Address}")!;

    /// <summary>One port for each range in which neither firewall changes its verdicts.</summary>
    private readonly List<int> _ports =
    [
        .. PortRange.Split(live.Rules.Concat(wanted.Rules).SelectMany(rule => rule.Ranges)).Select(range => range.First),
    ];

    /// <summary>Returns why the new rules need an ordinary run, or null if they do not.</summary>
    /// <param name="running">The addresses of the cluster's running machines, which may be admitted.</param>
    public string? FindObstacle(MemberAddresses running) =>
        ListClosed()
            .Concat(ListExposedRpc())
            .Concat(ListOpened(running))
            .Concat(ListUnblocked())
            .Concat(ListDroppedReplies())
            .FirstOrDefault();

    private IEnumerable<string> ListClosed() =>
        from rule in live.Rules
        from port in _ports
        where rule.Concerns(rule.Protocol, port)
        from source in rule.ListAdmitted()
        where !wanted.Admits(rule.Protocol, port, source)
        select $"the spec's rules would close port {port}/{rule.Protocol} to {source}";

    private IEnumerable<string> ListExposedRpc() =>
        from rule in live.Rules
        where FirewallOpening.SplitNames(rule.Name).Contains(IngressRules.ForRpc)
        from ports in rule.Ranges
        where IsNewlyAdmitted(rule.Protocol, ports.First, _stranger)
        select $"the spec's rules would open the RPC port {ports.First} to anyone";

    private IEnumerable<string> ListOpened(MemberAddresses running) =>
        from rule in wanted.Rules
        from port in _ports
        where !rule.IsDenyList && rule.Concerns(rule.Protocol, port)
        from source in rule.ListAdmitted().Except(running.Nodes)
        where IsNewlyAdmitted(rule.Protocol, port, source)
        select $"the spec's rules would open port {port}/{rule.Protocol} to {source}";

    private IEnumerable<string> ListUnblocked() =>
        from rule in live.Rules
        from source in rule.Except
        where IsNewlyAdmitted(rule.Protocol, rule.Ports[0].From, source)
        select $"the spec's rules would no longer block {source}";

    private IEnumerable<string> ListDroppedReplies() =>
        from rule in wanted.Rules
        where !rule.IsDenyList && !rule.Admits(_stranger)
        where rule.Ranges.Any(ports => EphemeralPorts.AreBrokenBy(ports, spec.TalosOf(node)))
        select $"without the block, the rule {rule.Name} would drop replies to the node's own connections";

    private bool IsNewlyAdmitted(string protocol, int port, string source) =>
        wanted.Admits(protocol, port, source) && !live.Admits(protocol, port, source);
}
