using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>Whether a pod may run on a node: nodeSelector, required node affinity and taints.</summary>
internal static class Scheduling
{
    /// <summary>Taints that DaemonSet pods tolerate implicitly (Kubernetes docs: "DaemonSet", taints and tolerations).</summary>
    private static readonly string[] s_daemonTolerations =
    [
        "node.kubernetes.io/not-ready",
        "node.kubernetes.io/unreachable",
        "node.kubernetes.io/disk-pressure",
        "node.kubernetes.io/memory-pressure",
        "node.kubernetes.io/pid-pressure",
        "node.kubernetes.io/unschedulable",
    ];

    /// <summary>Returns the scheduler's reason why the pod does not fit the node; null if it fits.</summary>
    public static string? Misfit(JsonNode? podSpec, JsonObject node, bool isDaemon)
    {
        if (!node.HasLabels(podSpec.At("nodeSelector")) || !MatchesAffinity(podSpec, node))
        {
            return "node(s) didn't match Pod's node affinity/selector";
        }

        // A cordon acts as an ordinary taint, so a pod that tolerates everything returns to the cordoned node (Kubernetes:
        // pkg/scheduler/framework/plugins/nodeunschedulable).
        if (
            node.Flag("spec", "unschedulable")
            && !Tolerates(podSpec, new JsonObject { ["key"] = "node.kubernetes.io/unschedulable", ["effect"] = "NoSchedule" }, isDaemon)
        )
        {
            return "node(s) were unschedulable";
        }

        var taint = node.Items("spec", "taints")
            .FirstOrDefault(taint => taint.Text("effect") != "PreferNoSchedule" && !Tolerates(podSpec, taint, isDaemon));
        return taint is null ? null : $"node(s) had untolerated taint {{{taint.Text("key")}: {taint.Text("value")}}}";
    }

    private static bool MatchesAffinity(JsonNode? podSpec, JsonObject node)
    {
        var terms = podSpec
            .Items("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
            .ToList();
        return terms.Count == 0 || terms.Exists(term => term.Items("matchExpressions").All(expression => Matches(expression, node)));
    }

    private static bool Matches(JsonObject expression, JsonObject node)
    {
        var label = node.Text("metadata", "labels", expression.Text("key") ?? "");
        return expression.Text("operator") switch
        {
            "In" => label is not null && expression.Texts("values").Contains(label),
            "NotIn" => label is null || !expression.Texts("values").Contains(label),
            "Exists" => label is not null,
            "DoesNotExist" => label is null,
            _ => false,
        };
    }

    private static bool Tolerates(JsonNode? podSpec, JsonObject taint, bool isDaemon)
    {
        var isToleratedByDefault = isDaemon && s_daemonTolerations.Contains(taint.Text("key") ?? "");
        return isToleratedByDefault || podSpec.Items("tolerations").Any(toleration => MatchesTaint(toleration, taint));
    }

    private static bool MatchesTaint(JsonNode toleration, JsonNode taint)
    {
        if (toleration.Text("effect") is { Length: > 0 } effect && effect != taint.Text("effect"))
        {
            return false;
        }

        var hasSameKey = toleration.Text("key") == (taint.Text("key") ?? "");
        if (toleration.Text("operator") == "Exists")
        {
            return hasSameKey || string.IsNullOrEmpty(toleration.Text("key"));
        }

        return hasSameKey && (toleration.Text("value") ?? "") == (taint.Text("value") ?? "");
    }
}
