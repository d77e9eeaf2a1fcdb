using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>The nodes that a rule admits.</summary>
internal enum NodeGroup
{
    None,
    ControlPlanes,
    All,
}

/// <summary>One of Slipway's rules for Talos' firewall: the sources that may connect to a set of ports.</summary>
/// <param name="Networks">The sources other than nodes.</param>
internal sealed record IngressRule(
    string Name,
    string Protocol,
    IReadOnlyList<PortRange> Ports,
    NodeGroup Nodes,
    IReadOnlyList<string> Networks
)
{
    public static IReadOnlyList<string> Everybody { get; } = ["0.0.0.0/0", "::/0"];

    public bool IsForEverybody => Everybody.All(Networks.Contains);
}

/// <summary>
/// Slipway's rules for Talos' firewall on one node (Talos: internal/app/machined/pkg/controllers/network/nftables_chain_config.go). The
/// firewall filters only what ends in the node's own network, so neither pods nor NodePorts.
/// </summary>
internal sealed class IngressRules(ClusterSpec spec, NodeSpec node)
{
    /// <summary>A rule that admits all nodes, in every mode.</summary>
    public const string ForNodes = "slipway-cilium";

    /// <summary>The rule that admits only the control planes.</summary>
    public const string ForControlPlanes = "slipway-etcd";

    /// <summary>A rule that admits the operators, in every mode.</summary>
    public const string ForKubelet = "slipway-kubelet";

    public const string ForRpc = "slipway-rpc";

    private const string Tcp = "tcp";
    private const string Udp = "udp";

    /// <summary>Agave's default --dynamic-port-range (net-utils, VALIDATOR_PORT_RANGE), which also contains Firedancer's ports.</summary>
    private static readonly PortRange s_dynamic = new(8000, 10000);

    private readonly IReadOnlyList<string> _operators = spec.Network.OperatorCidrs;
    private readonly IReadOnlyList<string> _pods = PodRanges.For(spec);
    private readonly PodRouting _routing = PodRouting.For(spec);

    /// <summary>Lists the rules of a node that blocks by default. Each rule opens its ports.</summary>
    public IReadOnlyList<IngressRule> ListOpening() =>
        [
            .. ListManagement(),
            .. ListInternal(_routing.OpenedPorts, hasRpc: ValidatorNodes.Contains(node)),
            .. ListOpenings(),
            .. ListPublic(),
        ];

    /// <summary>
    /// Lists the rules of a node without a default action. Each rule closes its ports to all other sources, and all other ports stay open.
    /// </summary>
    public IReadOnlyList<IngressRule> ListClosing()
    {
        var tunnels = _routing.OpenedPorts.Except([PodRouting.WireGuardPort, PodRouting.KubeSpanPort]);
        var open = ListPublic().ToLookup(rule => rule.Protocol);
        return
        [
            .. from rule in ListInternal(tunnels, hasRpc: true).Concat(ListOpenings())
            let unrestricted = open[rule.Protocol].SelectMany(other => other.Ports).Concat(FindReplyPorts(rule))
            let ports = PortRange.Without(rule.Ports, unrestricted)
            where !rule.IsForEverybody && ports.Count > 0
            select rule with
            {
                Ports = ports,
            },
        ];
    }

    /// <summary>Lists the rules for the ports that a node's operators and peers need even if the user's own rules restrict them.</summary>
    public IEnumerable<IngressRule> ListRequired() =>
        ListManagement().Concat(ListInternal(_routing.OpenedPorts, hasRpc: true)).Concat(ListOpenings());

    private IEnumerable<IngressRule> ListManagement()
    {
        yield return new("slipway-talos", Tcp, [new(50000, 50001)], NodeGroup.All, _operators);
        yield return new("slipway-dhcpv6", Udp, [new(546, 546)], NodeGroup.None, ["fe80::/10"]);
        if (node.Role == NodeRole.ControlPlane)
        {
            yield return new("slipway-kubernetes", Tcp, [new(6443, 6443)], NodeGroup.All, [.. _operators, .. _pods]);
        }

        // Talos cannot tell the daemon's pods from others, but its API still requires a client certificate.
        if (spec.Daemon.InCluster)
        {
            yield return new("slipway-daemon", Tcp, [new(50000, 50000)], NodeGroup.None, _pods);
        }

        // Talos itself opens its DNS cache only to the pod ranges in the machine config.
        if (PodRanges.OutsideSpec(spec, _pods) is { Count: > 0 } pool)
        {
            yield return new("slipway-dns-udp", Udp, [new(HostDns.Port, HostDns.Port)], NodeGroup.None, pool);
            yield return new("slipway-dns-tcp", Tcp, [new(HostDns.Port, HostDns.Port)], NodeGroup.None, pool);
        }
    }

    private IEnumerable<IngressRule> ListInternal(IEnumerable<int> tunnels, bool hasRpc)
    {
        if (node.Role == NodeRole.ControlPlane)
        {
            yield return new(ForControlPlanes, Tcp, [InternalPorts.Etcd], NodeGroup.ControlPlanes, []);
        }

        yield return new(ForKubelet, Tcp, [InternalPorts.Kubelet], NodeGroup.All, [.. _operators, .. _pods]);
        PortRange[] cilium = [InternalPorts.Health, InternalPorts.Hubble, InternalPorts.Metrics, .. InternalPorts.ListMoved(spec)];
        yield return new(ForNodes, Tcp, cilium, NodeGroup.All, _pods);
        yield return new("slipway-cilium-tunnel", Udp, [.. tunnels.Select(port => new PortRange(port, port))], NodeGroup.All, []);
        if (hasRpc)
        {
            var operators = spec.Policies.RpcClients.Contains(RpcClient.Operators) ? _operators : [];
            yield return new(ForRpc, Tcp, [InternalPorts.Rpc(spec.Policies)], NodeGroup.All, [.. operators, .. _pods]);
        }
    }

    /// <summary>Lists the rules for <c>policies.open</c>. Talos' firewall has no rules for GRE.</summary>
    private IEnumerable<IngressRule> ListOpenings() =>
        from opening in PortOpening.All(spec.Policies)
        where opening.Ports is not null && opening.IsOn(node)
        group opening by (opening.Name, opening.Protocol) into rule
        let sources = rule.First().From
        select new IngressRule(
            $"{OpeningPolicies.Prefix}{rule.Key.Name}-{rule.Key.Protocol}",
            rule.Key.Protocol,
            PortRange.Merge(rule.Select(opening => opening.Ports!)),
            sources.Contains(PortOpening.Nodes) || sources.Contains(PortOpening.Cluster) ? NodeGroup.All : NodeGroup.None,
            [.. sources.SelectMany(ListNetworks)]
        );

    private IEnumerable<string> ListNetworks(string source) =>
        source switch
        {
            PortOpening.Everybody => IngressRule.Everybody,
            PortOpening.Operators => _operators,
            PortOpening.Cluster => _pods,
            PortOpening.Nodes => [],
            _ => [source],
        };

    /// <summary>Lists the ports that a validator opens to everybody.</summary>
    private IEnumerable<IngressRule> ListPublic()
    {
        if (!ValidatorNodes.Contains(node))
        {
            return [];
        }

        var gossip = spec.Policies.Gossip == new PolicySpec().Gossip ? s_dynamic : spec.Policies.Gossip;
        IngressRule[] rules =
        [
            Create("slipway-gossip-udp", Udp, _routing.WithoutTunnel(gossip)),
            Create("slipway-gossip-tcp", Tcp, ValidatorTraffic.GossipOnTcp(spec.Policies)),
            Create("slipway-client-udp", Udp, ClientPorts.ListAdditional(spec, [node], Udp).SelectMany(_routing.WithoutTunnel)),
            Create("slipway-client-tcp", Tcp, ClientPorts.ListAdditional(spec, [node], Tcp)),
        ];
        return rules.Where(rule => rule.Ports.Count > 0);

        static IngressRule Create(string name, string protocol, IEnumerable<PortRange> ports) =>
            new(name, protocol, [.. ports], NodeGroup.None, IngressRule.Everybody);
    }

    /// <summary>Returns the ephemeral ports if the rule would drop the replies to the node's own connections there.</summary>
    private IEnumerable<PortRange> FindReplyPorts(IngressRule rule) =>
        rule.Ports.Any(ports => EphemeralPorts.AreBrokenBy(ports, spec.TalosOf(node))) ? [EphemeralPorts.Range] : [];
}

/// <summary>
/// The source ports of a node's outgoing connections. Before Talos 1.14, a rule without the default action block also drops the replies
/// that arrive on them (siderolabs/talos#13926).
/// </summary>
internal static class EphemeralPorts
{
    /// <summary>A rule that covers fewer ports, such as the rule for the Talos API, rarely drops a reply.</summary>
    private const int MinOverlap = 100;

    /// <summary>Linux's default range.</summary>
    public static PortRange Range { get; } = new(32768, 60999);

    public static ReleaseVersion FirstToPassReplies { get; } = new(1, 14, 0);

    public static bool AreBrokenBy(PortRange ports, ReleaseVersion talos) =>
        talos < FirstToPassReplies && Math.Min(ports.Last, Range.Last) - Math.Max(ports.First, Range.First) >= MinOverlap;
}
