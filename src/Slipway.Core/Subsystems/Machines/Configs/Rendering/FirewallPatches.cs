using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Final;
using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Caches the patches for Talos' firewall, which all nodes of a spec share. The rules list every node, so without the cache each of 500
/// nodes would parse 500 addresses per rule.
/// </summary>
internal sealed class FirewallPatches
{
    private readonly Dictionary<TalosPatchVariant, PatchSource> _patches = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// The parsed rules, by document. Most nodes share their documents. The table is weak, so a document that was patched for a single node
    /// is garbage-collected with that node's config.
    /// </summary>
    private readonly ConditionalWeakTable<YamlNode, FirewallOpening> _openings = [];

    private Dictionary<string, YamlNode>? _values;

    /// <param name="write">Renders the variant with the given values.</param>
    public PatchSource Get(TalosPatchVariant variant, ClusterSpec spec, Func<IReadOnlyDictionary<string, YamlNode>, PatchSource> write)
    {
        if (!_patches.TryGetValue(variant, out var patch))
        {
            _values ??= FirewallRuleBuilder.Values(spec).ToDictionary(fact => fact.Name, fact => fact.Value, StringComparer.Ordinal);
            patch = write(_values);
            patch = patch with { Read = new ParsedSharedPatch(patch) };
            _patches.Add(variant, patch);
        }

        return patch;
    }

    /// <param name="document">A document of a fully patched config, which no longer changes.</param>
    /// <param name="rule">The same document as a value of that config; findings are reported at its location.</param>
    public FirewallOpening Read(ConfigDocument document, ConfigValue rule) =>
        _openings.GetValue(document.Root, _ => FirewallOpening.Read(rule)) with
        {
            Document = rule,
        };
}

/// <summary>Builds the address groups and rules for Talos' ingress firewall.</summary>
internal static class FirewallRuleBuilder
{
    /// <summary>Agave's default --dynamic-port-range (net-utils, VALIDATOR_PORT_RANGE), which also contains Firedancer's ports.</summary>
    private static readonly PortRange s_dynamic = new(8000, 10000);

    private static readonly PortRange s_unsaid = new PolicySpec().Gossip;

    private static readonly string[] s_protocols = ["udp", "tcp"];

    public static IEnumerable<(string Name, YamlNode Value)> Values(ClusterSpec spec)
    {
        var operators = spec.Network.OperatorCidrs;
        var nodes = NodeAddresses.Collect(spec.Nodes);
        var pods = PodRanges.For(spec);
        var routing = PodRouting.For(spec);
        var validator = spec.Policies.Gossip == s_unsaid ? s_dynamic : spec.Policies.Gossip;
        yield return ("nodes", Subnets(nodes));
        yield return ("control-planes", Subnets(NodeAddresses.Collect(spec.ControlPlanes)));
        yield return ("nodes-and-pods", Subnets([.. nodes, .. pods]));
        yield return ("operators-and-nodes", Subnets([.. operators, .. nodes]));
        yield return ("operators-nodes-and-pods", Subnets([.. operators, .. nodes, .. pods]));
        yield return (
            "rpc-clients",
            Subnets([.. nodes, .. pods, .. spec.Policies.RpcClients.Contains(RpcClient.Operators) ? operators : []])
        );
        yield return ("tunnel-ports", YamlBuilder.List(routing.OpenedPorts.Select(port => YamlBuilder.Number(port))));
        yield return ("everybody", Everybody(spec));
        yield return ("gossip-ports", YamlBuilder.List(ValidatorTraffic.GossipOnTcp(spec.Policies).Select(Ports)));
        yield return ("validator-ports", YamlBuilder.List(routing.WithoutTunnel(validator).Select(Ports)));
        yield return ("rpc-ports", Ports(spec.Policies.Rpc));
    }

    /// <summary>
    /// Opens Talos' DNS cache, which CoreDNS queries, to additional pod ranges. Talos itself opens it only to the pod ranges in the machine
    /// config.
    /// </summary>
    public static IEnumerable<YamlMappingNode> DnsForPool(ClusterSpec spec, NodeSpec node) =>
        TalosFirewall.IsOn(spec, node) && PodRanges.OutsideSpec(spec, PodRanges.For(spec)) is { Count: > 0 } pool
            ? s_protocols.Select(protocol => CreateRule($"slipway-dns-{protocol}", protocol, [new(53, 53)], Subnets(pool)))
            : [];

    /// <summary>
    /// Opens the Talos API to the in-cluster daemon. The rule must allow all pods, because Talos cannot distinguish them, but the API still
    /// requires a client certificate.
    /// </summary>
    public static IEnumerable<YamlMappingNode> TalosApiForDaemon(ClusterSpec spec, NodeSpec node) =>
        spec.Daemon.InCluster && TalosFirewall.IsOn(spec, node)
            ? [CreateRule("slipway-daemon", "tcp", [new(50000, 50000)], Subnets(PodRanges.For(spec)))]
            : [];

    /// <summary>Creates the rules for the fixed ports of a client such as Firedancer.</summary>
    public static IEnumerable<YamlMappingNode> ForClientPorts(ClusterSpec spec, NodeSpec node)
    {
        if (!TalosFirewall.IsOn(spec, node) || !ValidatorNodes.Contains(node))
        {
            return [];
        }

        List<PortRange> udp = [.. ClientPorts.ListAdditional(spec, [node], "udp").SelectMany(PodRouting.For(spec).WithoutTunnel)];
        var tcp = ClientPorts.ListAdditional(spec, [node], "tcp");
        return [.. OpenToEverybody("udp", udp), .. OpenToEverybody("tcp", tcp)];

        IEnumerable<YamlMappingNode> OpenToEverybody(string protocol, IReadOnlyList<PortRange> ports) =>
            ports.Count == 0 ? [] : [CreateRule($"slipway-client-{protocol}", protocol, ports, Everybody(spec))];
    }

    /// <summary>Creates the rules for <c>policies.open</c>. Talos' firewall has no rules for GRE.</summary>
    public static IEnumerable<YamlMappingNode> Openings(ClusterSpec spec, NodeSpec node) =>
        spec.Policies.Open.Count == 0 || !TalosFirewall.IsOn(spec, node) || !ValidatorNodes.Contains(node)
            ? []
            : from opening in PortOpening.All(spec.Policies)
            where opening.Ports is not null
            group opening by (opening.Name, opening.Protocol) into rule
            select CreateRule(
                $"{OpeningPolicies.Prefix}{rule.Key.Name}-{rule.Key.Protocol}",
                rule.Key.Protocol,
                Merge(rule.Select(opening => opening.Ports!)),
                Sources(spec, rule.First().From)
            );

    private static YamlMappingNode CreateRule(string name, string protocol, IEnumerable<PortRange> ports, YamlSequenceNode ingress) =>
        YamlBuilder.Document(
            "NetworkRuleConfig",
            ("name", YamlBuilder.Text(name)),
            ("portSelector", YamlBuilder.Map(("ports", YamlBuilder.List(ports.Select(Ports))), ("protocol", YamlBuilder.Text(protocol)))),
            ("ingress", ingress)
        );

    /// <summary>Merges overlapping ranges, because Talos rejects a rule that lists a port twice.</summary>
    private static List<PortRange> Merge(IEnumerable<PortRange> ranges)
    {
        var merged = new List<PortRange>();
        foreach (var range in ranges.OrderBy(range => range.First))
        {
            if (merged is [.., var last] && last.Overlaps(range))
            {
                merged[^1] = last with { Last = Math.Max(last.Last, range.Last) };
            }
            else
            {
                merged.Add(range);
            }
        }

        return merged;
    }

    private static YamlSequenceNode Sources(ClusterSpec spec, IReadOnlyList<string> sources) =>
        sources.Contains(PortOpening.Everybody)
            ? Everybody(spec)
            : Subnets(
                sources.SelectMany(source =>
                    source switch
                    {
                        PortOpening.Operators => spec.Network.OperatorCidrs,
                        PortOpening.Nodes => NodeAddresses.Collect(spec.Nodes),
                        PortOpening.Cluster => [.. NodeAddresses.Collect(spec.Nodes), .. PodRanges.For(spec)],
                        _ => [source],
                    }
                )
            );

    /// <summary>
    /// Builds ingress entries that allow every source except the ranges that Cilium's policies deny. Each denied range gets its own entry,
    /// because an entry can have only one exception. Talos applies every exception to the whole rule.
    /// </summary>
    private static YamlSequenceNode Everybody(ClusterSpec spec)
    {
        var kept = DenyPolicies.Protected(spec).ToList();
        var denied = DenyPolicies
            .Denied(spec)
            .SelectMany(range => Cidrs.TryParse(range.Cidr, out var network) ? Cidrs.Without(network, kept) : [])
            .Distinct()
            .ToLookup(range => range.BaseAddress.AddressFamily);
        return YamlBuilder.List([.. All("0.0.0.0/0", AddressFamily.InterNetwork), .. All("::/0", AddressFamily.InterNetworkV6)]);

        IEnumerable<YamlNode> All(string subnet, AddressFamily family) =>
            denied[family]
                .Select(range => YamlBuilder.Text($"{range}"))
                .DefaultIfEmpty(null)
                .Select(except => YamlBuilder.Map(("subnet", YamlBuilder.Text(subnet)), ("except", except)));
    }

    private static YamlSequenceNode Subnets(IEnumerable<string> subnets) =>
        YamlBuilder.List(subnets.Distinct(StringComparer.Ordinal).Select(subnet => YamlBuilder.Map(("subnet", YamlBuilder.Text(subnet)))));

    private static YamlScalarNode Ports(PortRange ports) =>
        ports.First == ports.Last ? YamlBuilder.Number(ports.First) : YamlBuilder.Text(ports.Text);
}
