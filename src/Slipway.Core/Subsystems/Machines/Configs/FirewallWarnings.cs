using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Configs;

/// <summary>
/// Warns about ports that a user's Cilium policy opens on a node but Talos' firewall blocks, because Cilium's reports do not show those
/// drops. If a policy opens a validator's RPC to everyone, the warning advises closing it instead.
/// </summary>
internal static class FirewallWarnings
{
    private const int MaxNamed = 5;

    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed)
    {
        // Check only the user's policies. Slipway's own policies never allow a port that the firewall blocks.
        var live = LiveLabels.AddTo(desired.Spec, observed.Cluster).Nodes;
        foreach (var policy in observed.Cluster.OtherPolicies)
        {
            foreach (var (_, spec) in PolicyRules.Specs(policy.Content).Where(entry => OpensNodes(entry.Spec)))
            {
                var simulation = new PolicySimulation([policy with { Content = new JsonObject { ["spec"] = spec.DeepClone() } }]);
                var nodes = live.Where(node => simulation.SelectionOf(ClusterEnds.Node(node)).Length > 0).ToList();
                var rules = PolicyRules.Items(spec["ingress"]).Select(rule => rule.Item).ToList();
                if (FindOpenRpc(desired, observed, policy.Id, rules, nodes) is { } openRpc)
                {
                    yield return openRpc;
                    continue;
                }

                foreach (var warning in Find(desired, policy.Id, rules, nodes))
                {
                    yield return warning;
                }
            }
        }
    }

    private static bool OpensNodes(JsonObject spec) => spec.ContainsKey("nodeSelector") && spec.ContainsKey("ingress");

    /// <summary>
    /// Warns if the policy opens a validator's RPC to everyone. Cilium's policies are additive, so one such rule defeats the protection by
    /// Slipway's policies.
    /// </summary>
    private static string? FindOpenRpc(
        DesiredState desired,
        ObservedState observed,
        ManifestId policy,
        List<JsonObject> rules,
        List<NodeSpec> nodes
    )
    {
        var port = desired.Spec.Policies.Rpc.First;
        var opensPort = rules.Exists(rule => IsForEverybody(rule) && Ports(rule).Exists(Includes));
        if (!opensPort)
        {
            return null;
        }

        var own = new PolicySimulation(desired.Policies);
        var all = new PolicySimulation([.. desired.Policies, .. observed.Cluster.OtherPolicies]);
        var exposed = nodes.Where(node => ValidatorNodes.Contains(node) && Drops(own, node) && !Drops(all, node)).ToList();
        if (exposed.Count == 0)
        {
            return null;
        }

        var hasFirewall = exposed.TrueForAll(node => !Read(desired, node).Admits("tcp", port, rule => rule.Admits("0.0.0.0/0")));
        var guard = hasFirewall ? "only Talos' firewall still protects it" : "Talos' firewall does not protect it either";
        return $"{policy} opens the validator's RPC (port {port}) of {List(exposed.Select(node => node.Name))} to everybody, and {guard}: "
            + "remove the validator nodes from that policy, or deny this port in it";

        bool IsForEverybody(JsonObject rule) => Sources(desired.Spec, rule).Exists(source => source.Ranges.Contains("0.0.0.0/0"));

        bool Includes((string Protocol, PortRange Range) open) =>
            ExpandProtocol(open.Protocol).Contains("tcp") && open.Range.First <= port && port <= open.Range.Last;

        bool Drops(PolicySimulation policies, NodeSpec node) =>
            policies.Judge(ClusterEnds.Stranger(desired.Spec), ClusterEnds.Node(node), port, Transport.Tcp).Outcome
            == PolicyOutcome.Dropped;
    }

    /// <summary>Creates one warning for each rule whose ports the firewall blocks.</summary>
    private static IEnumerable<string> Find(DesiredState desired, ManifestId policy, IReadOnlyList<JsonObject> rules, List<NodeSpec> nodes)
    {
        var guarded = nodes.ConvertAll(node => (node.Name, Access: Read(desired, node)));
        foreach (var rule in rules)
        {
            var sources = Sources(desired.Spec, rule);
            var ports = Ports(rule);
            var closed = guarded.Where(node => ports.Any(port => IsClosed(node.Access, port, sources))).ToList();
            if (closed.Count > 0)
            {
                var others = closed.Count > 1 ? $" and {closed.Count - 1} more nodes" : "";
                var blockedPorts = List(ports.Where(port => IsClosed(closed[0].Access, port, sources)).Select(Show));
                var sourceNames = List(sources.Select(source => source.Name));
                yield return $"{policy} opens {blockedPorts} of {closed[0].Name}{others} to {sourceNames}, "
                    + "but Talos' firewall drops these connections: add the ports to policies.open";
            }
        }
    }

    /// <summary>True if the firewall blocks the port for at least one address range of the sources.</summary>
    private static bool IsClosed(FirewallChain access, (string Protocol, PortRange Range) port, List<Source> sources) =>
        sources.SelectMany(source => source.Ranges).Any(range => !AdmitsAnyProtocol(access, range, port));

    private static bool AdmitsAnyProtocol(FirewallChain access, string range, (string Protocol, PortRange Range) port) =>
        ExpandProtocol(port.Protocol)
            .Any(protocol => ListFirstPorts(access, port.Range).All(first => access.Admits(protocol, first, rule => rule.Admits(range))));

    /// <summary>Lists one port for each part of the range that the firewall may treat differently.</summary>
    private static IEnumerable<int> ListFirstPorts(FirewallChain chain, PortRange ports) =>
        PortRange.Split(chain.Rules.SelectMany(rule => rule.Ranges).Append(ports)).Where(ports.Overlaps).Select(segment => segment.First);

    private static FirewallChain Read(DesiredState desired, NodeSpec node) =>
        FirewallChain.Read(desired.Spec, desired.Configs.GetValueOrDefault(node.Name) ?? new Sensitive(""));

    private static string[] ExpandProtocol(string protocol) => protocol is "" or "any" ? ["tcp", "udp"] : [protocol];

    /// <summary>Lists the sources that a rule allows. A rule without sources opens its ports to everyone.</summary>
    private static List<Source> Sources(ClusterSpec spec, JsonObject rule)
    {
        if (!rule.Any(field => field.Key.StartsWith("from", StringComparison.Ordinal)))
        {
            return rule.ContainsKey("toPorts") ? [new Source("everybody", ["0.0.0.0/0"])] : [];
        }

        var ranges = Texts(rule["fromCIDR"]).Concat(PolicyRules.Items(rule["fromCIDRSet"]).Select(set => $"{set.Item["cidr"]}"));
        var sources = ranges.Where(range => range.Length > 0).Select(range => new Source(range, [Cidrs.Canonical(range)])).ToList();

        var entities = Texts(rule["fromEntities"]).ToList();
        if (entities.Find(IsWorld) is { } world)
        {
            sources.Add(new Source("everybody", [world == "world-ipv6" ? "::/0" : "0.0.0.0/0"]));
        }

        var hasClusterEntity = entities.Exists(entity => !IsWorld(entity));
        var hasSelector = rule["fromEndpoints"] is JsonArray { Count: > 0 } || rule["fromNodes"] is JsonArray { Count: > 0 };
        if (hasClusterEntity || hasSelector)
        {
            sources.Add(new Source("nodes and pods", [.. NodeAddresses.Collect(spec.Nodes), .. PodRanges.For(spec)]));
        }

        return sources;
    }

    private static bool IsWorld(string entity) => entity is "all" or "world" or "world-ipv4" or "world-ipv6";

    /// <summary>
    /// Lists the ports that a rule opens. A rule without toPorts, or with port 0, opens all ports. Named ports are skipped, because a node
    /// has none.
    /// </summary>
    private static List<(string Protocol, PortRange Range)> Ports(JsonObject rule) =>
        rule.ContainsKey("toPorts")
            ?
            [
                .. from entry in PolicyRules.Items(rule["toPorts"])
                from port in PolicyRules.Items(entry.Item["ports"])
                let range = PortMatch.Range(port.Item["port"], port.Item["endPort"])
                where range is not null
                select ($"{port.Item["protocol"]}".ToLowerInvariant(), range),
            ]
            : [("", PortMatch.All)];

    private static IEnumerable<string> Texts(JsonNode? list) => (list as JsonArray ?? []).Select(item => $"{item}");

    private static string Show((string Protocol, PortRange Range) port)
    {
        var protocol = port.Protocol is "" or "any" ? "" : $"/{port.Protocol}";
        return port.Range == PortMatch.All ? $"all ports{protocol}"
            : port.Range.First == port.Range.Last ? string.Create(CultureInfo.InvariantCulture, $"{port.Range.First}{protocol}")
            : string.Create(CultureInfo.InvariantCulture, $"{port.Range.First}-{port.Range.Last}{protocol}");
    }

    private static string List(IEnumerable<string> names) => ShortList.Names([.. names.Distinct(StringComparer.Ordinal)], MaxNamed);

    private sealed record Source(string Name, IReadOnlyList<string> Ranges);
}
