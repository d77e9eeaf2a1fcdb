using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Simulates the single request in which Talos applies the machine config's labels and taints to its Node (Talos:
/// internal/app/machined/pkg/controllers/k8s/node_apply.go). A worker authenticates as the node, so NodeRestriction may reject the whole
/// request.
/// </summary>
internal static class TalosNodeUpdate
{
    private const string OwnedTaints = "talos.dev/owned-taints";
    private const string ControlPlane = "node-role.kubernetes.io/control-plane";

    /// <returns>A copy of the Node with the machine config's labels and taints applied.</returns>
    public static JsonObject Create(JsonObject live, RehearsedKubelet kubelet)
    {
        var node = live.Clone();
        var labels = node.Ensure("metadata").Ensure("labels");
        var wanted = kubelet.Taints.ToDictionary();
        foreach (var (key, value) in kubelet.Labels)
        {
            labels[key] = value;
        }

        if (kubelet.ControlPlane)
        {
            labels[ControlPlane] = "";
            if (!kubelet.AllowScheduling)
            {
                wanted[ControlPlane] = "NoSchedule";
            }
        }

        SetTaints(node, wanted);
        return node;
    }

    public static JsonObject ToTaint(string key, string text) =>
        text.Split(':', 2) is [[_, ..] value, var effect]
            ? new()
            {
                ["key"] = key,
                ["value"] = value,
                ["effect"] = effect,
            }
            : new() { ["key"] = key, ["effect"] = text.TrimStart(':') };

    /// <summary>Applies the taints. Talos does not overwrite a taint whose key another client has set to a different value.</summary>
    private static void SetTaints(JsonObject node, Dictionary<string, string> wanted)
    {
        var owned = new SortedSet<string>(
            JsonNode.Parse(node.Text("metadata", "annotations", OwnedTaints) ?? "[]").Texts(),
            StringComparer.Ordinal
        );
        var taints = node.Items("spec", "taints").Select(taint => taint.Clone()).ToList();
        foreach (var (key, text) in wanted)
        {
            var taint = ToTaint(key, text);
            var at = taints.FindLastIndex(other => other.Text("key") == key);
            if (at < 0)
            {
                taints.Add(taint);
                owned.Add(key);
            }
            else if (
                owned.Contains(key)
                || (taints[at].Text("value"), taints[at].Text("effect")) == (taint.Text("value"), taint.Text("effect"))
            )
            {
                taints[at] = taint;
                owned.Add(key);
            }
        }

        taints.RemoveAll(taint => taint.Text("key") is { } key && !wanted.ContainsKey(key) && owned.Remove(key));
        node.Ensure("spec").Remove("taints");
        if (taints.Count > 0)
        {
            node.Ensure("spec")["taints"] = taints.ToJsonArray();
        }

        (node.At("metadata", "annotations") as JsonObject)?.Remove(OwnedTaints);
        if (owned.Count > 0)
        {
            node.Ensure("metadata").Ensure("annotations")[OwnedTaints] = owned.ToJsonArray().ToJsonString();
        }
    }
}
