using System.Text.Json.Nodes;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Reads the spec's words out of the policies that Slipway once made of them.</summary>
internal sealed class LivePolicies
{
    private const string RpcOperators = "operators";

    private readonly Dictionary<string, JsonObject> _specs;

    public LivePolicies(ClusterObservation cluster) =>
        _specs = cluster
            .OwnedPolicies.Where(policy => policy.Value["spec"] is JsonObject)
            .ToDictionary(policy => policy.Key.Name, policy => (JsonObject)policy.Value["spec"]!);

    public bool Any => _specs.Count > 0;

    public bool AllowsDaemon => Rules("slipway-validators", "ingress").Any(IsForDaemon);

    public bool AllowsDhcp => Rules("slipway-validators", "ingress").Any(rule => Ports(rule).Contains(68));

    /// <summary>Networks that reach the Talos API and the Kubernetes API, but not etcd.</summary>
    public IReadOnlyList<string> OperatorCidrs =>
        Rules("slipway-validators", "ingress")
            .Where(rule => rule.ContainsKey("fromCIDR") && Ports(rule) is var ports && ports.Contains(50000) && !ports.Contains(2379))
            .Select(rule => Texts(rule["fromCIDR"]))
            .FirstOrDefault()
        ?? [];

    /// <summary>Empty when there is nothing to say beyond the defaults.</summary>
    public YamlMappingNode Section(bool audit, bool hostFirewall)
    {
        if (!Any)
        {
            return Tree.Map(("enabled", Tree.False), ("audit", audit ? null : Tree.False));
        }

        var plain = new PolicySpec();
        var traffic = Rules("slipway-validators", "ingress").Concat(Rules("slipway-validator-pods", "ingress"));
        var gossip = traffic
            .Where(rule => Texts(rule["fromEntities"]) is ["all"])
            .SelectMany(Ranges)
            .FirstOrDefault(range => range.Protocol == "UDP" && range.Ports.First > 1024)
            .Ports;
        var (pods, rpc) = traffic
            .Where(rule => rule.ContainsKey("fromEndpoints") && !IsForDaemon(rule))
            .Select(rule => (Labels(rule["fromEndpoints"]?[0]), Ranges(rule).Select(range => range.Ports).FirstOrDefault()))
            .FirstOrDefault();
        var space = pods?.GetValueOrDefault(PolicyJson.NamespaceLabel) ?? plain.JupiterNamespace;
        var clients = Rules("slipway-jupiter", "ingress")
            .SelectMany(rule =>
                Items(rule["fromEndpoints"])
                    .Select(peer => Labels(peer).GetValueOrDefault(PolicyJson.NamespaceLabel))
                    .OfType<string>()
                    .Concat(Texts(rule["fromCIDR"]))
            )
            .Where(client => client != space)
            .ToList();
        var rpcClients = traffic
            .Where(rule => rpc is not null && Ranges(rule).Any(range => range.Ports == rpc) && !rule.ContainsKey("fromEndpoints"))
            .Select(rule => rule.ContainsKey("fromCIDR") ? RpcOperators : "nodes")
            .Distinct()
            .ToList();
        var labels = pods?.Where(label => label.Key != PolicyJson.NamespaceLabel).Select(Plain).ToDictionary() ?? plain.JupiterLabels;
        var validatorPods = _specs.TryGetValue("slipway-validator-pods", out var policy)
            ? Labels(policy["endpointSelector"]).Select(Plain).ToDictionary()
            : [];
        return Tree.Map(
            ("audit", audit ? null : Tree.False),
            ("hostFirewall", hostFirewall ? Tree.True : null),
            ("gossip", gossip is null || gossip == plain.Gossip ? null : Range(gossip)),
            ("rpc", rpc is null || rpc == plain.Rpc ? null : Range(rpc)),
            ("rpcClients", rpcClients.Count == 0 ? null : Tree.Texts(rpcClients)),
            ("open", NotEmpty(Tree.Map(Openings()))),
            ("validatorPods", Same(validatorPods, plain.ValidatorPods) ? null : Tree.Map(validatorPods)),
            (
                "jupiter",
                Tree.Section(
                    ("namespace", space == plain.JupiterNamespace ? null : Tree.Text(space)),
                    ("labels", Same(labels, plain.JupiterLabels) ? null : Tree.Map(labels)),
                    ("clients", clients.Count == 0 ? null : Tree.Texts(clients))
                )
            ),
            ("allowedDomains", Domains() is var domains && domains.SequenceEqual(plain.AllowedDomains) ? null : Tree.Texts(domains)),
            ("denyCIDRs", Denied() is { Count: > 0 } denied ? Tree.Texts(denied) : null)
        );
    }

    /// <summary>The entry's sources are those of the policy's first ports; a preset may add ports with other sources.</summary>
    private IEnumerable<(string Name, YamlNode? Entry)> Openings()
    {
        foreach (
            var policy in _specs
                .Keys.Where(name => name.StartsWith(OpeningPolicies.Prefix, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        )
        {
            var name = policy[OpeningPolicies.Prefix.Length..];
            var rules = Rules(policy, "ingress").Select(rule => (Rule: rule, Ports: Ranges(rule).Select(Written).ToList())).ToList();
            var ports = rules.SelectMany(rule => rule.Ports).Distinct().ToList();
            var sources = rules.Where(rule => rule.Ports.Intersect(ports.Take(1)).Any()).SelectMany(rule => Sources(rule.Rule));
            var isPreset = ports.ToHashSet().SetEquals(Opening.Resolve(name, new OpeningSpec()).Select(opening => opening.Text));
            yield return (name, Tree.Map(("ports", isPreset ? null : Tree.Texts(ports)), ("from", Tree.Texts(sources))));
        }

        static string Written((string Protocol, PortRange Ports) range) =>
            range.Protocol == "GRE" ? Opening.Gre : $"{range.Ports.Text}/{range.Protocol.ToLowerInvariant()}";

        static IEnumerable<string> Sources(JsonObject rule) =>
            Texts(rule["fromCIDR"])
                .Concat(
                    OpeningPolicies
                        .Groups.Where(group => Texts(rule["fromEntities"]).Contains(group.Entities[0]))
                        .Select(group => group.Source)
                );
    }

    /// <summary>Without the patterns for names below, which the policy adds.</summary>
    private List<string> Domains()
    {
        var all = Rules("slipway-jupiter", "egress")
            .SelectMany(rule => Items(rule["toFQDNs"]))
            .Select(name => $"{name?["matchPattern"] ?? name?["matchName"]}")
            .ToList();
        return [.. all.Where(name => !name.StartsWith("*.*.", StringComparison.Ordinal) || !all.Contains(name[2..]))];
    }

    private List<string> Denied() =>
        [.. Rules("slipway-deny-nodes", "ingressDeny").SelectMany(rule => Items(rule["fromCIDRSet"])).Select(set => $"{set?["cidr"]}")];

    private IEnumerable<JsonObject> Rules(string policy, string section) =>
        _specs.TryGetValue(policy, out var spec) ? Items(spec[section]).OfType<JsonObject>() : [];

    private static bool IsForDaemon(JsonObject rule) => rule.ContainsKey("fromEndpoints") && Ports(rule).Contains(50000);

    private static IEnumerable<JsonNode?> Items(JsonNode? list) => list as JsonArray ?? [];

    private static IReadOnlyList<string> Texts(JsonNode? list) => [.. Items(list).Select(item => $"{item}")];

    private static HashSet<int> Ports(JsonObject rule) => [.. Ranges(rule).Select(range => range.Ports.First)];

    private static IEnumerable<(string Protocol, PortRange Ports)> Ranges(JsonObject rule) =>
        from ports in Items(rule["toPorts"])
        from port in Items(ports?["ports"])
        let first = int.TryParse($"{port?["port"]}", out var number) ? number : 0
        select ($"{port?["protocol"]}", new PortRange(first, int.TryParse($"{port?["endPort"]}", out var last) ? last : first));

    private static Dictionary<string, string> Labels(JsonNode? selector) =>
        selector?["matchLabels"] is JsonObject labels ? labels.ToDictionary(label => label.Key, label => $"{label.Value}") : [];

    /// <summary>Cilium writes the source of a label before its name.</summary>
    private static KeyValuePair<string, string> Plain(KeyValuePair<string, string> label) =>
        new(label.Key.StartsWith("k8s:", StringComparison.Ordinal) ? label.Key[4..] : label.Key, label.Value);

    private static YamlScalarNode Range(PortRange ports) => Tree.Text($"{ports.First}-{ports.Last}");

    private static bool Same(IReadOnlyDictionary<string, string> left, IReadOnlyDictionary<string, string> right) =>
        left.Count == right.Count && left.All(pair => right.GetValueOrDefault(pair.Key) == pair.Value);

    internal static YamlMappingNode? NotEmpty(YamlMappingNode map) => map.Children.Count == 0 ? null : map;
}
