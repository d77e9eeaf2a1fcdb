using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Translates Kubernetes NetworkPolicies into the Cilium policies that have the same effect.</summary>
/// <remarks>Source: ParseNetworkPolicy in Cilium's pkg/k8s/network_policy.go.</remarks>
/// <param name="namespaces">The cluster's Namespace objects, for the labels that a namespaceSelector matches.</param>
internal sealed class KubernetesPolicies(IReadOnlyList<Manifest> namespaces)
{
    public Manifest Translate(Manifest policy)
    {
        var source = policy.Content["spec"];
        var types = (source?["policyTypes"] as JsonArray ?? []).Select(type => $"{type}").ToList();
        var isolatesEgress = types.Contains("Egress");
        var isolatesIngress = types.Contains("Ingress") || !isolatesEgress;
        var spec = new JsonObject
        {
            ["endpointSelector"] = CopyPodSelector(source),
            ["ingress"] = TranslateRules(source?["ingress"], "from", isolatesIngress),
            ["egress"] = TranslateRules(source?["egress"], "to", isolatesEgress),
        };
        var id = policy.Id with { ApiVersion = PolicyJson.CiliumApi, Kind = "CiliumNetworkPolicy" };
        return new Manifest(id, new JsonObject { ["spec"] = spec });
    }

    private static JsonNode CopyPodSelector(JsonNode? owner) => owner?["podSelector"]?.DeepClone() ?? new JsonObject();

    private static IEnumerable<JsonObject> Items(JsonNode? list) => PolicyRules.Items(list).Select(entry => entry.Item);

    private static JsonObject TranslatePort(JsonObject port)
    {
        var translated = port.DeepClone().AsObject();
        // Kubernetes defaults to TCP, whereas a Cilium policy without a protocol matches every protocol.
        translated["protocol"] ??= "TCP";
        return new JsonObject { ["ports"] = new JsonArray(translated) };
    }

    /// <param name="direction">The field that lists the peers: "from" or "to".</param>
    private JsonArray TranslateRules(JsonNode? rules, string direction, bool isolates)
    {
        JsonNode[] translated = [.. Items(rules).SelectMany(rule => TranslateRule(rule, direction))];
        // Cilium expresses default deny as one empty rule.
        return translated.Length == 0 && isolates ? new JsonArray(new JsonObject()) : new JsonArray(translated);
    }

    private List<JsonObject> TranslateRule(JsonObject rule, string direction)
    {
        var everyPeer = new JsonObject { [$"{direction}Entities"] = PolicyJson.Texts("all") };
        var rules = Items(rule[direction]).Select(peer => TranslatePeer(peer, direction)).DefaultIfEmpty(everyPeer).ToList();
        foreach (var translated in rules)
        {
            translated["toPorts"] = new JsonArray([.. Items(rule["ports"]).Select(TranslatePort)]);
        }

        return rules;
    }

    private JsonObject TranslatePeer(JsonObject peer, string direction)
    {
        if (peer["ipBlock"] is { } block)
        {
            return new JsonObject { [$"{direction}CIDRSet"] = new JsonArray(block.DeepClone()) };
        }

        var selector = CopyPodSelector(peer);
        if (peer["namespaceSelector"] is { } namespaceSelector)
        {
            var expressions = selector["matchExpressions"] ??= new JsonArray();
            expressions.AsArray().Insert(0, SelectNamespaces(namespaceSelector));
        }

        return new JsonObject { [$"{direction}Endpoints"] = new JsonArray(selector) };
    }

    private JsonObject SelectNamespaces(JsonNode selector)
    {
        var selected = namespaces.Where(candidate => LabelMatch.SelectsNamespace(selector, candidate));
        return new JsonObject
        {
            ["key"] = LabelMatch.NamespaceKey,
            ["operator"] = "In",
            ["values"] = PolicyJson.Texts([.. selected.Select(match => match.Id.Name)]),
        };
    }
}
