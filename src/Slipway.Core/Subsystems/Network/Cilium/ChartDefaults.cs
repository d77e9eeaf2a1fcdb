using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// The Cilium chart's defaults for the values that the spec controls and the values that define the pod network. They are the same from
/// 1.16 to 1.20 (Cilium: install/kubernetes/cilium/values.yaml, or the agent's default where that file has none).
/// </summary>
internal static class ChartDefaults
{
    /// <summary>Maps the path of a helm value to its key in the ConfigMap cilium-config and to its default.</summary>
    private static readonly Dictionary<string, (string Setting, JsonNode Value)> s_all = new(StringComparer.Ordinal)
    {
        ["cluster/name"] = ("cluster-name", "default"),
        ["ipam/mode"] = ("ipam", "cluster-pool"),
        ["ipam/operator/clusterPoolIPv4PodCIDRList"] = ("cluster-pool-ipv4-cidr", new JsonArray("10.0.0.0/8")),
        ["ipam/operator/clusterPoolIPv4MaskSize"] = ("cluster-pool-ipv4-mask-size", 24),
        ["ipam/operator/clusterPoolIPv6PodCIDRList"] = ("cluster-pool-ipv6-cidr", new JsonArray("fd00::/104")),
        ["ipam/operator/clusterPoolIPv6MaskSize"] = ("cluster-pool-ipv6-mask-size", 120),
        ["ipv4/enabled"] = ("enable-ipv4", true),
        ["ipv6/enabled"] = ("enable-ipv6", false),
        ["routingMode"] = ("routing-mode", "tunnel"),
        ["tunnelProtocol"] = ("tunnel-protocol", "vxlan"),
        ["tunnelPort"] = ("tunnel-port", 0),
        ["autoDirectNodeRoutes"] = ("auto-direct-node-routes", false),
        ["MTU"] = ("mtu", 0),
        ["ipv4NativeRoutingCIDR"] = ("ipv4-native-routing-cidr", ""),
        ["ipv6NativeRoutingCIDR"] = ("ipv6-native-routing-cidr", ""),
        ["bpf/masquerade"] = ("enable-bpf-masquerade", false),
        ["enableIPv4Masquerade"] = ("enable-ipv4-masquerade", true),
        ["enableIPv6Masquerade"] = ("enable-ipv6-masquerade", true),
        ["kubeProxyReplacement"] = ("kube-proxy-replacement", false),
        ["loadBalancer/mode"] = ("bpf-lb-mode", "snat"),
        ["loadBalancer/dsrDispatch"] = ("bpf-lb-dsr-dispatch", "opt"),
        ["loadBalancer/acceleration"] = ("bpf-lb-acceleration", "disabled"),
        ["hostFirewall/enabled"] = ("enable-host-firewall", false),
        ["policyAuditMode"] = ("policy-audit-mode", false),
        ["hubble/enabled"] = ("enable-hubble", true),
    };

    /// <summary>Further settings that affect the pod network. By default they are disabled or chosen by the agent.</summary>
    private static readonly Dictionary<string, string> s_optional = new(StringComparer.Ordinal)
    {
        ["underlayProtocol"] = "underlay-protocol",
        ["egressMasqueradeInterfaces"] = "egress-masquerade-interfaces",
        ["enableMasqueradeRouteSource"] = "enable-masquerade-to-route-source",
        ["ipMasqAgent/enabled"] = "enable-ip-masq-agent",
        ["bpf/hostLegacyRouting"] = "enable-host-legacy-routing",
        ["bpf/vlanBypass"] = "vlan-bpf-bypass",
    };

    /// <summary>Returns the cilium-config key that a helm value sets; null if Slipway does not know the key.</summary>
    public static string? Setting(string path) =>
        s_all.TryGetValue(path, out var known) ? known.Setting : s_optional.GetValueOrDefault(path);

    public static bool Knows(string path) => s_all.ContainsKey(path);

    /// <summary>Returns the effective value, formatted as in cilium-config. An entry in extraConfig overrides the helm value.</summary>
    public static string InForce(JsonObject values, string path)
    {
        var text = Format(new ValueReader(values).Node(path));
        return text.Length == 0 && Knows(path) ? Format(Default(values, path)) : text;

        static string Format(JsonNode? value) => value is JsonArray list ? string.Join(' ', list) : $"{value}".ToLowerInvariant();
    }

    public static bool IsOn(JsonObject values, string path) => InForce(values, path) == "true";

    /// <summary>
    /// Returns a copy of <paramref name="values"/> with the chart's default filled in wherever only <paramref name="other"/> has a value.
    /// Also replaces "" and null, which mean "use the default" in the chart's values.yaml.
    /// </summary>
    public static JsonObject Complete(JsonObject values, JsonObject other)
    {
        var copy = values.DeepClone().AsObject();
        foreach (var path in s_all.Keys.Where(path => (Has(other, path) || Has(values, path)) && IsBlank(values, path)))
        {
            copy.SetPath(path, Default(values, path));
        }

        return copy;
    }

    /// <summary>Returns a copy of the values that is updated to match cilium-config, for all values with a known default.</summary>
    public static JsonObject Correct(JsonObject values, JsonObject settings)
    {
        var copy = values.DeepClone().AsObject();
        foreach (var (path, (setting, byDefault)) in s_all)
        {
            var text = $"{settings[setting]}";
            var live = byDefault.GetValueKind() switch
            {
                _ when text.Length == 0 => byDefault,
                JsonValueKind.True or JsonValueKind.False when bool.TryParse(text, out var flag) => flag,
                JsonValueKind.Number when int.TryParse(text, out var number) => number,
                JsonValueKind.Array => new JsonArray([.. text.Split(' ').Select(item => JsonValue.Create(item))]),
                _ => (JsonNode)text,
            };
            var seen = new JsonObject();
            seen.SetPath(path, live);
            if (InForce(seen, path) != InForce(copy, path))
            {
                (copy["extraConfig"] as JsonObject)?.Remove(setting);
                copy.SetPath(path, live);
            }
        }

        return copy;
    }

    /// <summary>
    /// Returns the default of a value. With upgradeCompatibility 1.8 or 1.9, eBPF masquerading is on by default (the chart's
    /// cilium-configmap.yaml).
    /// </summary>
    private static JsonNode Default(JsonObject values, string path) =>
        path == "bpf/masquerade" && $"{values["upgradeCompatibility"]}".TrimStart('v').Split('.') is ["1", "8" or "9", ..]
            ? JsonValue.Create(true)
            : s_all[path].Value;

    private static bool IsBlank(JsonObject values, string path) =>
        $"{path.Split('/').Aggregate((JsonNode?)values, (at, key) => (at as JsonObject)?[key])}".Length == 0;

    private static bool Has(JsonObject values, string path) =>
        path.Split('/', 2) is [var key, var rest] ? values[key] is JsonObject inner && Has(inner, rest) : values.ContainsKey(path);
}
