using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Evaluates the selectors of Cilium policies against pods and nodes.</summary>
internal static class LabelMatch
{
    public const string NamespaceKey = "io.kubernetes.pod.namespace";
    private const string NamespaceLabels = "io.cilium.k8s.namespace.labels.";

    /// <summary>
    /// The label prefixes that Cilium excludes from identities (pkg/labelsfilter, defaultLabelPrefixCfg). A selector that requires such a
    /// label matches nothing.
    /// </summary>
    private static readonly string[] s_ignored =
    [
        "io.kubernetes",
        "kubernetes.io",
        "beta.kubernetes.io",
        "k8s.io",
        "pod-template-generation",
        "pod-template-hash",
        "controller-revision-hash",
        "annotation",
        "etcd_node",
        // Cilium excludes this prefix since cilium/cilium#43725.
        "topology.kubernetes.io",
    ];

    /// <summary>Returns the labels that the selector requires but that Cilium excludes from identities.</summary>
    public static IEnumerable<string> FindIgnored(JsonNode? selector) =>
        (selector?["matchLabels"] as JsonObject ?? [])
            .Select(label => label.Key)
            .Concat(
                PolicyRules
                    .Items(selector?["matchExpressions"])
                    .Where(expression => $"{expression.Item["operator"]}" is "In" or "Exists")
                    .Select(expression => $"{expression.Item["key"]}")
            )
            .Select(key => Split(key).Name)
            .Where(name => name != NamespaceKey && IsIgnored(name));

    /// <summary>True if a policy's endpointSelector or nodeSelector selects the endpoint.</summary>
    /// <param name="ns">The policy's namespace; empty for a cluster-wide policy.</param>
    public static bool SelectsSubject(JsonNode? selector, string ns, NetworkEnd end) =>
        (ns.Length == 0 || end.Namespace == ns) && Matches(selector, Identity(end, end));

    /// <summary>
    /// True if a rule's peer selector matches the endpoint. A selector without a namespace label matches only the policy's namespace, or
    /// all namespaces in a cluster-wide policy.
    /// </summary>
    /// <param name="subject">The endpoint that the policy selects.</param>
    public static bool SelectsPeer(JsonNode? selector, string ns, NetworkEnd subject, NetworkEnd end)
    {
        var keys = Keys(selector).ToList();
        if (!keys.Exists(key => key.Source == "reserved") && !keys.Exists(key => key.Name == NamespaceKey))
        {
            var namesLabels = keys.Exists(key => key.Name.StartsWith(NamespaceLabels, StringComparison.Ordinal));
            if (end.Namespace.Length == 0 || (ns.Length > 0 && !namesLabels && end.Namespace != ns))
            {
                return false;
            }
        }

        return Matches(selector, Identity(end, subject));
    }

    /// <summary>Checks the namespaceSelector of a Kubernetes NetworkPolicy against a Namespace object.</summary>
    public static bool SelectsNamespace(JsonNode selector, Manifest ns)
    {
        var labels = (ns.Content["metadata"]?["labels"] as JsonObject ?? []).Select(label => ("k8s", label.Key, $"{label.Value}"));
        return Matches(selector, [.. labels, ("k8s", "kubernetes.io/metadata.name", ns.Id.Name)]);
    }

    private static bool Matches(JsonNode? selector, IReadOnlyList<(string Source, string Name, string Value)> labels) =>
        (selector?["matchLabels"] as JsonObject ?? []).All(label => Values(labels, label.Key).Contains($"{label.Value}"))
        && PolicyRules
            .Items(selector?["matchExpressions"])
            .All(expression =>
            {
                var found = Values(labels, $"{expression.Item["key"]}").ToList();
                var wanted = (expression.Item["values"] as JsonArray ?? []).Select(value => $"{value}").ToList();
                return $"{expression.Item["operator"]}" switch
                {
                    "In" => found.Exists(wanted.Contains),
                    "NotIn" => !found.Exists(wanted.Contains),
                    "Exists" => found.Count > 0,
                    "DoesNotExist" => found.Count == 0,
                    _ => false,
                };
            });

    private static bool IsIgnored(string label) => s_ignored.Any(prefix => label.StartsWith(prefix, StringComparison.Ordinal));

    private static IEnumerable<string> Values(IReadOnlyList<(string Source, string Name, string Value)> labels, string key)
    {
        var (source, name) = Split(key);
        return labels.Where(label => label.Name == name && (source == "any" || source == label.Source)).Select(label => label.Value);
    }

    private static IEnumerable<(string Source, string Name)> Keys(JsonNode? selector) =>
        (selector?["matchLabels"] as JsonObject ?? [])
            .Select(label => label.Key)
            .Concat(PolicyRules.Items(selector?["matchExpressions"]).Select(expression => $"{expression.Item["key"]}"))
            .Select(Split);

    /// <summary>
    /// Splits a key such as <c>k8s:app</c> or <c>reserved:host</c> into label source and name. The default source is "any".
    /// </summary>
    private static (string Source, string Name) Split(string key) =>
        key.Split(':', 2) is [var source, var name] ? (source, name) : ("any", key);

    /// <param name="seenBy">The observing endpoint. A node is "host" to endpoints on that node, and "remote-node" to all others.</param>
    private static List<(string Source, string Name, string Value)> Identity(NetworkEnd end, NetworkEnd seenBy) =>
        [
            .. end.Labels.Where(label => !IsIgnored(label.Key)).Select(label => ("k8s", label.Key, label.Value)),
            .. end.Kind switch
            {
                EndKind.Pod => ((string, string, string)[])
                    [("k8s", NamespaceKey, end.Namespace), ("k8s", $"{NamespaceLabels}kubernetes.io/metadata.name", end.Namespace)],
                EndKind.Node when end.HasKubernetesApi =>
                [
                    ("reserved", end.On == seenBy.On ? "host" : "remote-node", ""),
                    ("reserved", "kube-apiserver", ""),
                ],
                EndKind.Node => [("reserved", end.On == seenBy.On ? "host" : "remote-node", "")],
                EndKind.Health => [("reserved", "health", "")],
                _ => [("reserved", "world", "")],
            },
        ];
}
