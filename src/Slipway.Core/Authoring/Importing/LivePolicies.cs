using System.Text.Json.Nodes;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Recovers the spec's settings from the network policies that Slipway generated from them.</summary>
internal sealed class LivePolicies
{
    private const string RpcOperators = "operators";
    private const int DhcpClientPort = 68;
    private const int EtcdPort = 2379;
    private const int TalosApiPort = 50000;

    private static readonly PolicySpec s_defaults = new();

    private readonly Dictionary<string, JsonObject> _specs;

    public LivePolicies(ClusterObservation cluster) =>
        _specs = cluster
            .OwnedPolicies.Where(policy => policy.Value["spec"] is JsonObject)
            .ToDictionary(policy => policy.Key.Name, policy => (JsonObject)policy.Value["spec"]!);

    public bool Any => _specs.Count > 0;

    public bool AllowsDaemon => Rules("slipway-validators", "ingress").Any(IsForDaemon);

    public bool AllowsDhcp => Rules("slipway-validators", "ingress").Any(rule => Ports(rule).Contains(DhcpClientPort));

    /// <summary>Networks that reach the Talos API and the Kubernetes API, but not etcd.</summary>
    public IReadOnlyList<string> OperatorCidrs =>
        Rules("slipway-validators", "ingress").Where(IsForOperators).Select(rule => Texts(rule["fromCIDR"])).FirstOrDefault()
        ?? Rules("slipway-hubble", "ingress").Select(rule => Texts(rule["fromCIDR"])).FirstOrDefault(cidrs => cidrs.Count > 0)
        ?? [];

    /// <summary>Writes the spec's 'policies' section. Settings that have their default value are omitted.</summary>
    public YamlMappingNode Section(bool audit, bool hostFirewall)
    {
        var auditSetting = audit ? null : YamlBuilder.False;
        if (!Any)
        {
            return YamlBuilder.Map(("enabled", YamlBuilder.False), ("audit", auditSetting));
        }

        // Find the ingress rule for the Jupiter (swap API) pods, which has both their labels and the validator's RPC ports.
        var jupiterRule = ValidatorIngress().FirstOrDefault(rule => rule.ContainsKey("fromEndpoints") && !IsForDaemon(rule));
        var rpcPorts = jupiterRule is null ? null : Ranges(jupiterRule).FirstOrDefault().Ports;
        var domains = Domains();
        return YamlBuilder.Map(
            ("audit", auditSetting),
            ("hostFirewall", hostFirewall ? YamlBuilder.True : null),
            ("gossip", WriteUnlessDefault(FindGossipPorts(), s_defaults.Gossip)),
            ("rpc", WriteUnlessDefault(rpcPorts, s_defaults.Rpc)),
            ("rpcClients", WriteUnlessEmpty(ListRpcClients(rpcPorts))),
            ("open", NotEmpty(YamlBuilder.Map(Openings()))),
            ("validatorPods", WriteUnlessDefault(ValidatorPodLabels(), s_defaults.ValidatorPods)),
            ("jupiter", WriteJupiter(jupiterRule)),
            ("allowedDomains", domains.SequenceEqual(s_defaults.AllowedDomains) ? null : YamlBuilder.Texts(domains)),
            ("denyCIDRs", WriteUnlessEmpty(DeniedCidrs()))
        );
    }

    private IEnumerable<JsonObject> ValidatorIngress() =>
        Rules("slipway-validators", "ingress").Concat(Rules("slipway-validator-pods", "ingress"));

    private PortRange? FindGossipPorts() =>
        ValidatorIngress()
            .Where(rule => Texts(rule["fromEntities"]) is ["all"])
            .SelectMany(Ranges)
            .FirstOrDefault(range => range.Protocol == "UDP" && range.Ports.First > 1024)
            .Ports;

    private IEnumerable<string> ListRpcClients(PortRange? rpcPorts) =>
        ValidatorIngress()
            .Where(rule => rpcPorts is not null && Ranges(rule).Any(range => range.Ports == rpcPorts) && !rule.ContainsKey("fromEndpoints"))
            .Select(rule => rule.ContainsKey("fromCIDR") ? RpcOperators : "nodes")
            .Distinct();

    private Dictionary<string, string> ValidatorPodLabels() =>
        _specs.TryGetValue("slipway-validator-pods", out var policy)
            ? Labels(policy["endpointSelector"]).Select(TrimSource).ToDictionary()
            : [];

    private YamlMappingNode? WriteJupiter(JsonObject? jupiterRule)
    {
        var selector = jupiterRule is null ? null : Labels(jupiterRule["fromEndpoints"]?[0]);
        var ns = selector?.GetValueOrDefault(PolicyJson.NamespaceLabel) ?? s_defaults.JupiterNamespace;
        var labels = selector?.Where(label => label.Key != PolicyJson.NamespaceLabel).Select(TrimSource).ToDictionary();
        var clients = Rules("slipway-jupiter", "ingress").SelectMany(ListNamespacesAndCidrs).Where(client => client != ns);
        return YamlBuilder.Section(
            ("namespace", ns == s_defaults.JupiterNamespace ? null : YamlBuilder.Text(ns)),
            ("labels", WriteUnlessDefault(labels, s_defaults.JupiterLabels)),
            ("clients", WriteUnlessEmpty(clients))
        );
    }

    private static IEnumerable<string> ListNamespacesAndCidrs(JsonObject rule) =>
        Items(rule["fromEndpoints"])
            .Select(peer => Labels(peer).GetValueOrDefault(PolicyJson.NamespaceLabel))
            .OfType<string>()
            .Concat(Texts(rule["fromCIDR"]));

    /// <summary>
    /// Rebuilds the entries of policies.open from the running policies. Each entry's sources are read from the rules for its first port
    /// only, because a preset may add ports with other sources.
    /// </summary>
    private IEnumerable<(string Name, YamlNode? Entry)> Openings()
    {
        var policies = _specs.Keys.Where(name => name.StartsWith(OpeningPolicies.Prefix, StringComparison.Ordinal));
        foreach (var policy in policies.Order(StringComparer.Ordinal))
        {
            var name = policy[OpeningPolicies.Prefix.Length..];
            var rules = Rules(policy, "ingress").Select(rule => (Rule: rule, Ports: Ranges(rule).Select(Format).ToList())).ToList();
            var ports = rules.SelectMany(rule => rule.Ports).Distinct().ToList();
            var sources = rules.Where(rule => rule.Ports.Intersect(ports.Take(1)).Any()).SelectMany(rule => Sources(rule.Rule));
            var isPreset = ports.ToHashSet().SetEquals(PortOpening.Resolve(name, new OpeningSpec()).Select(opening => opening.Text));
            yield return (
                name,
                YamlBuilder.Map(("ports", isPreset ? null : YamlBuilder.Texts(ports)), ("from", YamlBuilder.Texts(sources)))
            );
        }

        static string Format((string Protocol, PortRange Ports) range) =>
            range.Protocol == "GRE" ? PortOpening.Gre : $"{range.Ports.Text}/{range.Protocol.ToLowerInvariant()}";

        static IEnumerable<string> Sources(JsonObject rule) =>
            Texts(rule["fromCIDR"])
                .Concat(
                    OpeningPolicies
                        .Groups.Where(group => Texts(rule["fromEntities"]).Contains(group.Entities[0]))
                        .Select(group => group.Source)
                );
    }

    /// <summary>Lists the allowed domains, without the patterns for deeper subdomains that the policy adds.</summary>
    private List<string> Domains()
    {
        var all = Rules("slipway-jupiter", "egress")
            .SelectMany(rule => Items(rule["toFQDNs"]))
            .Select(name => $"{name?["matchPattern"] ?? name?["matchName"]}")
            .ToList();
        return [.. all.Where(name => !name.StartsWith("*.*.", StringComparison.Ordinal) || !all.Contains(name[2..]))];
    }

    private List<string> DeniedCidrs() =>
        [.. Rules("slipway-deny-nodes", "ingressDeny").SelectMany(rule => Items(rule["fromCIDRSet"])).Select(set => $"{set?["cidr"]}")];

    private IEnumerable<JsonObject> Rules(string policy, string section) =>
        _specs.TryGetValue(policy, out var spec) ? Items(spec[section]).OfType<JsonObject>() : [];

    private static bool IsForDaemon(JsonObject rule) => rule.ContainsKey("fromEndpoints") && Ports(rule).Contains(TalosApiPort);

    private static bool IsForOperators(JsonObject rule) =>
        rule.ContainsKey("fromCIDR") && Ports(rule).Contains(TalosApiPort) && !Ports(rule).Contains(EtcdPort);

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

    /// <summary>Removes the source prefix "k8s:" that Cilium puts before a label's name.</summary>
    private static KeyValuePair<string, string> TrimSource(KeyValuePair<string, string> label) =>
        new(label.Key.StartsWith("k8s:", StringComparison.Ordinal) ? label.Key[4..] : label.Key, label.Value);

    private static YamlScalarNode? WriteUnlessDefault(PortRange? ports, PortRange? defaults) =>
        ports is null || ports == defaults ? null : YamlBuilder.Text($"{ports.First}-{ports.Last}");

    private static YamlMappingNode? WriteUnlessDefault(Dictionary<string, string>? labels, IReadOnlyDictionary<string, string> defaults) =>
        labels is null || AreEqual(labels, defaults) ? null : YamlBuilder.Map(labels);

    private static YamlSequenceNode? WriteUnlessEmpty(IEnumerable<string> items) =>
        items.ToList() is { Count: > 0 } list ? YamlBuilder.Texts(list) : null;

    private static bool AreEqual(Dictionary<string, string> left, IReadOnlyDictionary<string, string> right) =>
        left.Count == right.Count && left.All(pair => right.GetValueOrDefault(pair.Key) == pair.Value);

    internal static YamlMappingNode? NotEmpty(YamlMappingNode map) => map.Children.Count == 0 ? null : map;
}
