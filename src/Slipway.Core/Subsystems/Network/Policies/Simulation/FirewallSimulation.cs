using Slipway.Core.Cilium;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Evaluates connections to the nodes' own addresses against Talos' firewall, which identifies senders only by address.</summary>
/// <param name="chains">The firewall of each node by name; null for a node whose config cannot be read.</param>
internal sealed class FirewallSimulation(ClusterSpec spec, IReadOnlyDictionary<string, FirewallChain?> chains)
{
    private const int MaxNamed = 4;

    private const string AnyAddress = "0.0.0.0/0";

    /// <summary>
    /// The source ranges of pod traffic. With a tunnel, they include the node addresses, because pod traffic to another node may be
    /// masqueraded.
    /// </summary>
    private readonly IReadOnlyList<string> _pods =
    [
        .. PodRanges.For(spec),
        .. PodRouting.For(spec).IsTunnel ? NodeAddresses.Collect(spec.Nodes) : [],
    ];

    /// <summary>Why a node's firewall may be unknown.</summary>
    public string Gap { get; init; } = "a patch or base config has errors";

    public bool IsWhole => chains.Values.All(chain => chain is not null);

    /// <summary>
    /// The networks that firewall rules list explicitly. The simulation must not pick its unknown sender's address from them.
    /// </summary>
    public IEnumerable<string> NamedNetworks =>
        Cidrs
            .ParseAll(
                chains
                    .Values.Distinct()
                    .SelectMany(chain => chain?.Rules ?? [])
                    .SelectMany(rule => rule.Subnets.Concat(rule.Except))
                    .Distinct()
            )
            .Where(network => !PortOpening.MeansEverybody(network))
            .Select(network => $"{network}");

    public bool MayGuard(NetworkEnd end) => end.Kind == EndKind.Node && ChainOf(end) is not { IsOn: false };

    /// <summary>Returns a key that is equal for nodes with the same firewall.</summary>
    public string KindOf(NetworkEnd node) =>
        ChainOf(node) is { } chain
            ? string.Join(
                ';',
                chain
                    .Rules.Select(rule =>
                        string.Join(' ', [rule.Protocol, string.Concat(rule.Ports), .. rule.Subnets, "!", .. rule.Except])
                    )
                    .Prepend($"{chain.Blocks}")
            )
            : "";

    /// <summary>Finds the ports inside a range that a rule may block even if the range's first and last ports are open.</summary>
    public IEnumerable<int> FindRestricted(NetworkEnd node, PortRange ports) =>
        ChainOf(node) is { Blocks: false } chain
            ? chain.Rules.SelectMany(rule => rule.Ports).Select(range => range.From).Where(port => ports.First < port && port < ports.Last)
            : [];

    /// <summary>Says why the firewall drops a connection, or may drop it. Returns null when the connection passes.</summary>
    public PolicyVerdict? FindObstacle(NetworkEnd source, NetworkEnd destination, int port, Transport transport)
    {
        if (!MayGuard(destination))
        {
            return null;
        }

        if (ChainOf(destination) is not { } chain)
        {
            return new PolicyVerdict(PolicyOutcome.Unknown, $"Talos' firewall is unknown: {Gap}");
        }

        var target = spec.Nodes.First(node => node.Name == destination.On);
        var ranges = AddressesOf(source, target).DefaultIfEmpty(AnyAddress).ToList();
        var protocol = $"{transport}";
        var isLookup = source.Kind == EndKind.Pod && port == HostDns.Port && transport != Transport.Sctp;
        if (isLookup && chain.Blocks && HostDns.ServesPods(spec, target))
        {
            // Talos itself allows the pod ranges of the machine config to reach its resolver (network/nftables_chain_config.go).
            ranges = [.. PodRanges.OutsideSpec(spec, PodRanges.For(spec))];
        }

        // For a sender with an unknown address, assume that the exceptions of a rule that allows everyone do not apply.
        var closed = ranges.FindAll(range =>
            !chain.Admits(protocol, port, rule => range == AnyAddress ? rule.Admits(range) : rule.AdmitsAll(range))
        );
        if (closed.Count == 0 || (source.Kind == EndKind.Node && spec.NetworkOf(target).HasKubeSpan))
        {
            return null;
        }

        return ranges.Exists(range => chain.Admits(protocol, port, rule => rule.AdmitsPart(range)))
            ? new PolicyVerdict(
                PolicyOutcome.Unknown,
                $"the sender's address decides: Talos' firewall does not admit all of {ShortList.Names(closed, MaxNamed)}"
            )
            : new PolicyVerdict(PolicyOutcome.Dropped, "ingress not allowed by Talos' firewall");
    }

    private FirewallChain? ChainOf(NetworkEnd node) => chains.GetValueOrDefault(node.On ?? "");

    /// <summary>Lists the possible source ranges of an endpoint; empty if they are unknown.</summary>
    private IReadOnlyList<string> AddressesOf(NetworkEnd source, NodeSpec target) =>
        source switch
        {
            { Address: { } address } => [$"{Cidr.Host(address)}"],
            { Kind: EndKind.Outside } => [],
            { Kind: EndKind.Node, On: "" } => NodeAddresses.Collect(OtherNodes(source, target)),
            { Kind: EndKind.Node } => NodeAddresses.Collect(spec.Nodes.Where(node => node.Name == source.On)),
            _ => _pods,
        };

    /// <summary>
    /// Returns the nodes that an unnamed source node represents: all nodes of its role except the target, or all nodes if that leaves none.
    /// </summary>
    private IReadOnlyList<NodeSpec> OtherNodes(NetworkEnd source, NodeSpec target)
    {
        var others = (source.HasKubernetesApi ? spec.ControlPlanes : spec.Workers).Where(node => node.Name != target.Name).ToList();
        return others.Count > 0 ? others : spec.Nodes;
    }
}
