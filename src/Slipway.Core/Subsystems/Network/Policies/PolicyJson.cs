using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Helpers that build the JSON of network policies.</summary>
internal static class PolicyJson
{
    public const string CiliumApi = "cilium.io/v2";

    /// <summary>
    /// The label that Cilium uses for a pod's namespace. Without it, a cluster-wide policy selects pods in all namespaces.
    /// </summary>
    public const string NamespaceLabel = "k8s:io.kubernetes.pod.namespace";

    public const string ManagedBy = "app.kubernetes.io/managed-by";

    public static Manifest Object(string apiVersion, string kind, string ns, string name, string? specKey, JsonObject? spec)
    {
        var metadata = new JsonObject { ["name"] = name };
        if (ns.Length > 0)
        {
            metadata["namespace"] = ns;
        }

        // Slipway only ensures that a namespace exists. It may have another owner, with its own managed-by label.
        if (kind != "Namespace")
        {
            metadata["labels"] = new JsonObject { [ManagedBy] = "slipway" };
        }

        var content = new JsonObject
        {
            ["apiVersion"] = apiVersion,
            ["kind"] = kind,
            ["metadata"] = metadata,
        };
        if (specKey is not null)
        {
            content[specKey] = spec;
        }

        return new Manifest(new ManifestId(apiVersion, kind, ns, name), content);
    }

    public static Manifest ClusterPolicy(string name, JsonObject spec) =>
        Object(CiliumApi, "CiliumClusterwideNetworkPolicy", "", name, "spec", spec);

    public static JsonArray List(params IEnumerable<JsonNode> items) => [.. items];

    public static JsonArray Texts(params IEnumerable<string> items) => new([.. items.Select(item => JsonValue.Create(item))]);

    public static JsonObject Labels(params IEnumerable<KeyValuePair<string, string>> labels)
    {
        var map = new JsonObject();
        foreach (var (key, value) in labels)
        {
            map[key] = value;
        }

        return new JsonObject { ["matchLabels"] = map };
    }

    /// <summary>Builds a selector for pods in one namespace. Label keys get Cilium's source prefix <c>k8s:</c>.</summary>
    public static JsonObject Pods(string ns, params IEnumerable<KeyValuePair<string, string>> labels) =>
        Labels([
            new(NamespaceLabel, ns),
            .. labels
                .OrderBy(label => label.Key, StringComparer.Ordinal)
                .Select(label => new KeyValuePair<string, string>($"k8s:{label.Key}", label.Value)),
        ]);

    /// <summary>
    /// Builds a selector for pods in all namespaces. Without a namespace expression, a namespaced policy would match only its own
    /// namespace.
    /// </summary>
    public static JsonObject PodsAnywhere(params IEnumerable<KeyValuePair<string, string>> labels)
    {
        var selector = PodLabels(labels);
        selector["matchExpressions"] = new JsonArray(new JsonObject { ["key"] = NamespaceLabel, ["operator"] = "Exists" });
        return selector;
    }

    public static JsonObject PodLabels(params IEnumerable<KeyValuePair<string, string>> labels) =>
        Labels(
            labels
                .OrderBy(label => label.Key, StringComparer.Ordinal)
                .Select(label => new KeyValuePair<string, string>($"k8s:{label.Key}", label.Value))
        );

    /// <summary>Builds an ingress rule that allows the given peers on the given ports.</summary>
    public static JsonObject From(string peers, JsonArray who, params IEnumerable<JsonObject> ports) =>
        new() { [peers] = who, ["toPorts"] = ToPorts(ports) };

    /// <summary>
    /// Builds a port entry, with endPort for a range. The API server accepts a port such as "8000-8002", but the agent then rejects the
    /// policy and enforces nothing (cilium/cilium#26384).
    /// </summary>
    public static JsonObject Port(PortRange range, string protocol)
    {
        var port = new JsonObject { ["port"] = $"{range.First}" };
        if (range.Last > range.First)
        {
            port["endPort"] = range.Last;
        }

        port["protocol"] = protocol;
        return port;
    }

    public static JsonObject Port(int port, string protocol) => Port(new PortRange(port, port), protocol);

    public static JsonArray ToPorts(params IEnumerable<JsonObject> ports) => new(new JsonObject { ["ports"] = new JsonArray([.. ports]) });
}
