using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Policies;

/// <summary>
/// Finds what the API server lets pass and the agent then refuses: such a policy exists, may even say Valid=True, and enforces
/// nothing. Sources: the checks of Cilium 1.16's policy parser, tried one by one, and what later releases allow.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PolicyRules
{
    /// <summary>Findings about a Cilium policy; none about objects of other kinds.</summary>
    /// <param name="cilium">The release that has to understand it.</param>
    public static IReadOnlyList<Diagnostic> Check(Manifest manifest, ReleaseVersion cilium) => Check(manifest, cilium, null);

    /// <param name="values">Those that the chart is installed with; null when they are not known.</param>
    internal static IReadOnlyList<Diagnostic> Check(Manifest manifest, ReleaseVersion cilium, JsonObject? values)
    {
        var findings = new List<Diagnostic>();
        if (
            !manifest.Id.ApiVersion.StartsWith("cilium.io/", StringComparison.Ordinal)
            || manifest.Id.Kind is not ("CiliumNetworkPolicy" or "CiliumClusterwideNetworkPolicy")
        )
        {
            return findings;
        }

        var report = new PolicyFindings(manifest.Id, cilium, values, findings);
        var specs = Specs(manifest.Content).ToList();
        if (specs.Count == 0)
        {
            report.Error("", "neither spec nor specs: the policy is empty", "a spec with a selector and rules");
        }

        foreach (var (path, spec) in specs)
        {
            Spec(manifest.Id, path, spec, report);
        }

        return findings;
    }

    /// <summary>Each entry of specs is checked: 1.16's operator reports on the last one only.</summary>
    internal static IEnumerable<(string Path, JsonObject Spec)> Specs(JsonObject content)
    {
        if (content["spec"] is JsonObject spec)
        {
            yield return ("spec", spec);
        }

        foreach (var (item, index) in Items(content["specs"]))
        {
            yield return ($"specs[{index}]", item);
        }
    }

    /// <summary>The lists of DNS names that one spec lets its pods look up.</summary>
    internal static IEnumerable<JsonArray> Names(JsonObject spec) =>
        Items(spec["egress"])
            .SelectMany(rule => Items(rule.Item["toPorts"]))
            .Select(ports => ports.Item["rules"]?["dns"])
            .OfType<JsonArray>();

    private static void Spec(ManifestId id, string path, JsonObject spec, PolicyFindings findings)
    {
        Fields(
            path,
            spec,
            PolicyFields.Spec,
            findings,
            ("auditMode", "audit mode applies to the whole cluster: set " + "policies.audit in cluster.yaml")
        );
        var host = spec.ContainsKey("nodeSelector");
        if (host && id.Kind == "CiliumNetworkPolicy")
        {
            findings.Error(
                $"{path}.nodeSelector",
                "a namespaced policy cannot select nodes: the API accepts it, but the agent rejects it",
                "a CiliumClusterwideNetworkPolicy"
            );
        }

        if (host == spec.ContainsKey("endpointSelector"))
        {
            findings.Error(
                path,
                host ? "both endpointSelector and nodeSelector" : "no selector",
                "exactly one of endpointSelector and nodeSelector"
            );
        }

        var selector = host ? "nodeSelector" : "endpointSelector";
        SelectorChecks.Check($"{path}.{selector}", spec[selector], findings);
        foreach (var label in LabelMatch.FindIgnored(spec[selector]))
        {
            findings.Warning(
                $"{path}.{selector}",
                $"Cilium ignores the label '{label}', so the policy selects nothing",
                host ? $"a label of your own, such as {ValidatorNodes.LabelKey}" : "a label of your own"
            );
        }

        string[] sections = ["ingress", "ingressDeny", "egress", "egressDeny"];
        if (
            !sections.Any(section =>
                findings.Cilium.IsAtLeast(1, 17) ? spec[section] is JsonArray { Count: > 0 } : spec.ContainsKey(section)
            )
        )
        {
            findings.Error(
                path,
                "a selector without rules; rejected by Cilium 1.17 and later",
                "one of ingress, ingressDeny, egress, egressDeny"
            );
        }

        foreach (var section in sections)
        {
            foreach (var (rule, index) in Items(spec[section]))
            {
                RuleChecks.Check($"{path}.{section}[{index}]", rule, section, host, findings);
            }
        }

        foreach (var (deny, allow) in (ReadOnlySpan<(string, string)>)[("ingressDeny", "ingress"), ("egressDeny", "egress")])
        {
            if (
                spec.ContainsKey(deny)
                && !spec.ContainsKey(allow)
                && spec["enableDefaultDeny"]?[allow]?.GetValueKind() != JsonValueKind.False
            )
            {
                findings.Warning(
                    $"{path}.{deny}",
                    $"a deny section alone also drops all other {allow}",
                    $"enableDefaultDeny: {{{allow}: false}}, unless this is intended"
                );
            }
        }

        // pkg/policy counts the rules of a direction, not the lists.
        foreach (var section in sections.Where(section => spec[section] is JsonArray { Count: 0 }))
        {
            findings.Warning($"{path}.{section}", "an empty list restricts nothing", "[{}], which allows no one, or no list");
        }

        LearnsNames(path, spec, findings);
    }

    private static void LearnsNames(string path, JsonObject spec, PolicyFindings findings)
    {
        var egress = Items(spec["egress"]).ToList();
        var learns = egress.SelectMany(rule => Items(rule.Item["toPorts"])).Any(ports => ports.Item["rules"]?["dns"] is not null);
        if (!learns && egress.Exists(rule => rule.Item.ContainsKey("toFQDNs")))
        {
            findings.Warning(
                $"{path}.egress",
                "toFQDNs needs a dns rule, in this or another policy; otherwise the proxy learns no names",
                "rules.dns on the egress to kube-dns"
            );
        }
    }

    internal static void Fields(
        string path,
        JsonObject map,
        string[] known,
        PolicyFindings findings,
        params ReadOnlySpan<(string Key, string Hint)> hints
    )
    {
        foreach (var (key, _) in map)
        {
            if (known.Contains(key, StringComparer.Ordinal))
            {
                continue;
            }

            string? hint = null;
            foreach (var (misbelief, truth) in hints)
            {
                if (misbelief == key)
                {
                    hint = truth;
                }
            }

            hint ??= DidYouMean.Hint(key, known);
            if (hint is null && findings.Cilium.IsAtLeast(1, 17))
            {
                findings.Warning($"{path}.{key}", $"Slipway does not know this field; Cilium {findings.Cilium.Line} may");
                continue;
            }

            findings.Error(
                $"{path}.{key}",
                "unknown field: the API server would remove it, and the remaining rule may allow everyone",
                null,
                hint
            );
        }
    }

    internal static IEnumerable<(JsonObject Item, int Index)> Items(JsonNode? list) =>
        list is JsonArray items
            ? items
                .Select((item, index) => (Item: item as JsonObject, index))
                .Where(entry => entry.Item is not null)
                .Select(entry => (entry.Item!, entry.index))
            : [];
}

/// <summary>Collects what is wrong with one policy; it has no file of its own, so findings carry the object's name.</summary>
internal sealed class PolicyFindings(ManifestId id, ReleaseVersion cilium, JsonObject? values, ICollection<Diagnostic> findings)
{
    /// <summary>The release that has to understand the policy.</summary>
    public ReleaseVersion Cilium => cilium;

    /// <summary>Reports a part of a policy that Cilium takes only with one of its settings on.</summary>
    /// <param name="setting">Its key in cilium-config.</param>
    /// <param name="value">The chart's value for it; null where the chart has none.</param>
    public void Require(string path, string part, string setting, string? value, bool isOnByDefault = false)
    {
        var reader = new ValueReader(values ?? []);
        if (!reader.Flag($"extraConfig/{setting}", value is null ? isOnByDefault : reader.Flag(value, isOnByDefault)))
        {
            Add(
                values is null ? Severity.Warning : Severity.Error,
                path,
                $"Cilium rejects a policy with {part} unless its values allow it",
                value is null ? $"{setting}: \"true\" in cilium.values.extraConfig" : $"{value}: true in cilium.values",
                null
            );
        }
    }

    public void Error(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, path, message, expected, hint);

    public void Warning(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, path, message, expected, hint);

    private void Add(Severity severity, string path, string message, string? expected, string? hint) =>
        findings.Add(Diagnostic.ForFile(id.ToString(), message, expected, hint) with { Severity = severity, Path = path });
}
