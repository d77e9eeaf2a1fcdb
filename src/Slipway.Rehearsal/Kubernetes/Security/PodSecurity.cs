using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;

namespace Slipway.Rehearsal.Kubernetes.Security;

/// <summary>
/// Simulates the PodSecurity admission plugin, which rejects pods that violate their namespace's level. Only pods are rejected, so a
/// violating workload is accepted with a warning but never gets pods.
/// </summary>
internal sealed class PodSecurity(KubernetesStore store, PodSecurityDefaults defaults)
{
    private const string Label = "pod-security.kubernetes.io/";

    private static readonly string[] s_levels = ["privileged", "baseline", "restricted"];

    /// <summary>Returns the API server's error if the namespace rejects the pod; otherwise null.</summary>
    public string? Refusal(string ns, string name, JsonNode? spec) =>
        Violation(ns, "enforce", defaults.Enforce, spec) is { } violation ? $"pods \"{name}\" is forbidden: violates {violation}" : null;

    /// <summary>The warning for a client that creates or changes a pod or workload; null when there is none.</summary>
    public string? Warning(string ns, JsonNode? spec) =>
        Violation(ns, "warn", defaults.Warn, spec) is { } violation ? $"would violate {violation}" : null;

    /// <summary>Returns a namespace's PodSecurity labels whose value is not a valid level.</summary>
    public static IEnumerable<(string Label, string Value)> InvalidLabels(JsonNode? ns) =>
        ((string[])["enforce", "audit", "warn"])
            .Select(mode => (Label: Label + mode, Value: ns.Text("metadata", "labels", Label + mode)))
            .Where(label => label.Value is not null && !s_levels.Contains(label.Value))
            .Select(label => (label.Label, label.Value!));

    private string? Violation(string ns, string mode, string otherwise, JsonNode? spec)
    {
        if (defaults.ExemptNamespaces.Contains(ns))
        {
            return null;
        }

        var labels = store.Find(BuiltInResources.Namespaces, "", ns)?.Json.At("metadata", "labels");
        var level = labels.Text(Label + mode) ?? otherwise;
        if (
            mode == "warn"
            && labels.Text(Label + mode) is null
            && labels.Text(Label + "enforce") is { } enforced
            && Array.IndexOf(s_levels, enforced) > Array.IndexOf(s_levels, level)
        )
        {
            level = enforced;
        }

        var reasons = level == "privileged" ? [] : PodSecurityChecks.Violations(spec, isRestricted: level == "restricted").ToList();
        var version = labels.Text($"{Label}{mode}-version") ?? "latest";
        return reasons.Count == 0 ? null : $"PodSecurity \"{level}:{version}\": {string.Join(", ", reasons)}";
    }
}
