using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Final;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Computes who can reach what now, from the nodes' active configs, the cluster's policies and Cilium's release. The spec only names the
/// nodes and their internal ports.
/// </summary>
internal sealed class LiveReach
{
    /// <summary>Candidate addresses for an unknown IPv6 sender: two documentation addresses (RFC 3849, 9637) and a DNS server.</summary>
    private static readonly string[] s_ipv6Strangers = ["2001:db8::1", "3fff::1", "2620:fe::fe"];

    private readonly ClusterSpec _spec;
    private readonly ClusterObservation _cluster;
    private readonly FirewallCache _cache;
    private readonly Dictionary<string, FirewallChain?> _chains;
    private readonly LiveAgents _agents;
    private readonly Dictionary<NodeKind, OpenPorts> _open = [];
    private readonly Dictionary<(NodeKind, FirewallChain), IReadOnlyList<Exposure>> _exposures = [];
    private readonly Dictionary<FirewallOpening, (IPNetwork[] Subnets, IPNetwork[] Except)> _sources = [];

    public LiveReach(ClusterSpec spec, ObservedState observed)
    {
        _spec = spec;
        _cluster = observed.Cluster;
        _cache = new FirewallCache(spec);
        _chains = spec.Nodes.ToDictionary(
            node => node.Name,
            node =>
                observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured, RunningConfig: { } config }
                    ? _cache.Read(config)
                    : null
        );
        _agents = new LiveAgents(spec, _cluster);
        Policies =
        [
            .. _cluster
                .Objects.Concat(_cluster.OwnedPolicies)
                .Select(policy => new Manifest(policy.Key, policy.Value))
                .Concat(_cluster.OtherPolicies)
                .Where(policy => policy.Id.IsPolicy)
                .DistinctBy(policy => policy.Id),
        ];
    }

    /// <summary>The cluster's Cilium policies, whoever owns them.</summary>
    public IReadOnlyList<Manifest> Policies { get; }

    /// <summary>The Helm values of the running Cilium release; empty if there is none.</summary>
    public JsonObject Values => _cluster.RunningRelease?.Values ?? [];

    public PolicySimulation Simulation => field ??= Simulate([], forwarded: null, filters: null);

    /// <summary>An IPv4 and an IPv6 address that no rule and no policy singles out.</summary>
    private IReadOnlyList<IPAddress> Strangers => field ??= PickStrangers();

    /// <summary>The addresses of the cluster's own machines, which are not outsiders.</summary>
    private HashSet<IPAddress> NodeHosts =>
        field ??= [
            .. Cidrs
                .ParseAll(
                    _spec.Nodes.SelectMany(NodeAddresses.List).Concat((_cluster.Nodes ?? []).SelectMany(node => node.InternalAddresses))
                )
                .Select(host => host.BaseAddress),
        ];

    private IEnumerable<JsonObject> IngressRules =>
        from policy in Policies
        from entry in PolicyRules.Specs(policy.Content)
        where entry.Spec.ContainsKey("nodeSelector")
        from rule in PolicyRules.Items(entry.Spec["ingress"]).Concat(PolicyRules.Items(entry.Spec["ingressDeny"]))
        select rule.Item;

    /// <param name="added">Policies to evaluate together with the cluster's Cilium policies.</param>
    public PolicySimulation Simulate(IEnumerable<Manifest> added, ForwardedPorts? forwarded, IPacketFilters? filters) =>
        new(_cluster.RunningRelease is null ? [] : [.. Policies, .. added], mode: PolicyMode.Read(_spec, Values))
        {
            Agents = _agents,
            Firewalls = new FirewallSimulation(_spec, _chains) { Gap = "the node's machine config was not read" },
            Forwarded = forwarded,
            Filters = filters,
            DroppedFamily = new ValueReader(Values).DroppedFamily,
        };

    /// <summary>Finds the ports of a node that an unknown sender can reach; null if the node's machine config was not read.</summary>
    public OpenPorts? FindOpenPorts(NodeSpec node)
    {
        if (Classify(node) is not { } kind)
        {
            return null;
        }

        if (!_open.TryGetValue(kind, out var open))
        {
            var internalPorts = InternalPorts.For(_spec, node).ToList();
            var ranges = SplitPorts(kind.Chain.Rules, internalPorts).ToList();
            open = new OpenPorts([
                .. from transport in (Transport[])[Transport.Tcp, Transport.Udp]
                from range in ranges
                let outcome = Strangers.Select(source => Judge(source, node, range.First, transport)).MinBy(Rank)!
                let isInternal = internalPorts.Exists(port => ToTransport(port) == transport && port.Ports.Overlaps(range))
                select new PortState(range, transport, isInternal, outcome.Outcome),
            ]);
            _open[kind] = open;
        }

        return open;

        static int Rank(PolicyVerdict verdict) =>
            verdict.GetsThrough ? 0
            : verdict.Outcome == PolicyOutcome.Unknown ? 1
            : 2;
    }

    /// <summary>
    /// Finds the internal ports of a node that a sender can or may reach, although the wanted config does not admit that sender. Returns
    /// null if the node's machine config was not read.
    /// </summary>
    public IReadOnlyList<Exposure>? FindExposures(NodeSpec node, Sensitive wantedConfig)
    {
        if (Classify(node) is not { } kind)
        {
            return null;
        }

        var wanted = _cache.Read(wantedConfig);
        if (!_exposures.TryGetValue((kind, wanted), out var found))
        {
            found = kind.Chain == wanted ? [] : [.. Compare(node, kind.Chain, wanted)];
            _exposures[(kind, wanted)] = found;
        }

        return found;
    }

    private IEnumerable<Exposure> Compare(NodeSpec node, FirewallChain live, FirewallChain wanted)
    {
        FirewallOpening[] rules = [.. live.Rules, .. wanted.Rules];
        var services = InternalPorts.For(_spec, node).ToList();
        var ranges = SplitPorts(rules, services).ToList();
        var sources = Strangers.Union(SplitAddresses(rules)).ToList();
        foreach (var service in services)
        {
            var attempts =
                from source in sources
                from port in ranges.Where(service.Ports.Overlaps).Select(range => range.First)
                where Admits(live, service, port, source) && !Admits(wanted, service, port, source)
                let verdict = Judge(source, node, port, ToTransport(service))
                where verdict.Outcome != PolicyOutcome.Dropped
                let rule = live.Rules.FirstOrDefault(rule => rule.Concerns(service.Protocol, port) && Lists(rule, source))
                select new Exposure(source, Strangers.Contains(source), service, port, rule?.Name, verdict);
            if ((attempts.FirstOrDefault(attempt => attempt.Verdict.GetsThrough) ?? attempts.FirstOrDefault()) is { } exposure)
            {
                yield return exposure;
            }
        }
    }

    private PolicyVerdict Judge(IPAddress source, NodeSpec node, int port, Transport transport) =>
        Simulation.Judge(NetworkEnd.Outside(source), ClusterEnds.Node(node), port, transport);

    private NodeKind? Classify(NodeSpec node) =>
        _chains.GetValueOrDefault(node.Name) is { } chain ? new(node.Role, chain, Simulation.SelectionOf(ClusterEnds.Node(node))) : null;

    private bool Admits(FirewallChain chain, InternalPort service, int port, IPAddress source) =>
        chain.Admits(service.Protocol, port, rule => Lists(rule, source));

    private bool Lists(FirewallOpening rule, IPAddress source)
    {
        if (!_sources.TryGetValue(rule, out var parsed))
        {
            parsed = ([.. Cidrs.ParseAll(rule.Subnets)], [.. Cidrs.ParseAll(rule.Except)]);
            _sources[rule] = parsed;
        }

        return parsed.Subnets.Any(subnet => subnet.Contains(source)) && !parsed.Except.Any(subnet => subnet.Contains(source));
    }

    /// <summary>Splits all ports into ranges within which no rule and no policy tells ports apart.</summary>
    private IEnumerable<PortRange> SplitPorts(IEnumerable<FirewallOpening> rules, IEnumerable<InternalPort> services)
    {
        var ofPolicies =
            from rule in IngressRules
            from entry in PolicyRules.Items(rule["toPorts"])
            from port in PolicyRules.Items(entry.Item["ports"])
            select PortMatch.Range(port.Item["port"], port.Item["endPort"]);
        return PortRange
            .Split([
                .. rules.SelectMany(rule => rule.Ranges),
                .. ofPolicies.OfType<PortRange>(),
                .. services.Select(service => service.Ports),
                PortMatch.All,
            ])
            .Where(segment => segment.First >= PortMatch.All.First && segment.Last <= PortMatch.All.Last);
    }

    /// <summary>Returns an address that is not a node's from each range of senders that all rules and policies treat alike.</summary>
    private IEnumerable<IPAddress> SplitAddresses(IEnumerable<FirewallOpening> rules)
    {
        var networks = ListNetworks(rules).Where(network => !(IsHost(network) && NodeHosts.Contains(network.BaseAddress))).ToList();
        var starts = networks.Select(network => network.BaseAddress).Concat(networks.Select(FindNextAddress));
        foreach (var start in starts)
        {
            var address = start;
            while (NodeHosts.Contains(address))
            {
                address = FindNextAddress(new IPNetwork(address, Cidrs.Bits(address)));
            }

            yield return address;
        }

        static bool IsHost(IPNetwork network) => network.PrefixLength == Cidrs.Bits(network.BaseAddress);
    }

    private IEnumerable<IPNetwork> ListNetworks(IEnumerable<FirewallOpening> rules)
    {
        var sets = IngressRules.SelectMany(rule => PolicyRules.Items(rule["fromCIDRSet"])).Select(set => set.Item).ToList();
        var ofPolicies = IngressRules
            .SelectMany(rule => rule["fromCIDR"] as JsonArray ?? [])
            .Concat(sets.SelectMany(set => (set["except"] as JsonArray ?? []).Prepend(set["cidr"])))
            .Select(network => $"{network}");
        return Cidrs.ParseAll(rules.SelectMany(rule => rule.Subnets.Concat(rule.Except)).Union(ofPolicies));
    }

    private IPAddress[] PickStrangers()
    {
        var rules = _chains.Values.Distinct().SelectMany(chain => chain?.Rules ?? []);
        var named = ListNetworks(rules)
            .Concat(Cidrs.ParseAll([.. _spec.Network.OperatorCidrs, .. _spec.Policies.DenyCidrs]))
            .Where(network => !PortOpening.MeansEverybody(network))
            .ToList();
        return [ClusterEnds.PickUnlisted(ClusterEnds.Ipv4Strangers, named), ClusterEnds.PickUnlisted(s_ipv6Strangers, named)];
    }

    /// <summary>Returns the first address after a network, which wraps around at the end of the address space.</summary>
    private static IPAddress FindNextAddress(IPNetwork network)
    {
        var bytes = network.BaseAddress.GetAddressBytes();
        for (var bit = network.PrefixLength - 1; bit >= 0; bit--)
        {
            var mask = (byte)(0x80 >> (bit % 8));
            bytes[bit / 8] ^= mask;
            if ((bytes[bit / 8] & mask) != 0)
            {
                break;
            }
        }

        return new IPAddress(bytes);
    }

    private static Transport ToTransport(InternalPort port) => port.Protocol == "tcp" ? Transport.Tcp : Transport.Udp;

    /// <summary>A key that is equal for nodes that treat all senders alike.</summary>
    private sealed record NodeKind(NodeRole Role, FirewallChain Chain, string Selection);
}

/// <summary>A connection to an internal port that the spec does not ask for, and that nothing is known to drop.</summary>
/// <param name="IsStranger">True if the source stands for all unknown addresses of its family.</param>
/// <param name="Rule">The name of the firewall rule that admits the source; null if no rule covers the port.</param>
internal sealed record Exposure(IPAddress Source, bool IsStranger, InternalPort Service, int Port, string? Rule, PolicyVerdict Verdict);
