using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary><c>cilium-dbg policy get -o json</c>, with only the labels of each rule (Cilium: pkg/policy, GetRulesList).</summary>
internal static class AgentPolicyJson
{
    /// <param name="minor">The Cilium minor version, such as 19 for 1.19.</param>
    public static JsonObject Write(IEnumerable<Manifest> policies, long revision, int minor)
    {
        // From Cilium 1.19, the agent prints an internal rule type whose fields have no JSON tags.
        var field = minor >= 19 ? "Labels" : "labels";
        JsonArray rules = [.. policies.Select(policy => new JsonObject { [field] = new JsonArray([.. Labels(policy)]) })];
        return new() { ["policy"] = rules.ToJsonString(), ["revision"] = revision };
    }

    private static IEnumerable<JsonNode> Labels(Manifest policy)
    {
        (string Key, string? Value)[] origin =
        [
            ("derived-from", policy.Id.Kind),
            ("name", policy.Id.Name),
            ("namespace", policy.Id.Namespace),
            ("uid", policy.Content.Text("metadata", "uid")),
        ];
        return origin
            .Where(label => label.Value is { Length: > 0 })
            .Select(label => new JsonObject { ["key"] = $"io.cilium.k8s.policy.{label.Key}", ["value"] = label.Value })
            .Concat(policy.Content.Items("spec", "labels").Select(label => label.DeepClone()));
    }
}
