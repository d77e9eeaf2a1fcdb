using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Policies;

/// <summary>
/// Finds policy errors that the API server accepts but the agent rejects. Such a policy exists and may even report Valid=True, but enforces
/// nothing. The rules come from the checks in Cilium 1.16's policy parser, each tested individually, and from what later versions allow.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PolicyRules
{
    /// <summary>Checks a Cilium policy. Returns no findings for objects of other kinds.</summary>
    /// <param name="cilium">The Cilium version that must accept the policy.</param>
    public static IReadOnlyList<Diagnostic> Check(Manifest manifest, ReleaseVersion cilium) => Check(manifest, cilium, null);

    /// <param name="values">The helm values of the release; null if they are unknown.</param>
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

    /// <summary>
    /// Lists spec and every entry of specs. All need checking, because Cilium 1.16's operator reports only on the last entry.
    /// </summary>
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

        // Cilium's pkg/policy enables default deny only if a direction has rules; an empty list does not count.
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

/// <summary>Collects the findings for one policy. The policy has no file, so the findings use the object's name instead.</summary>
internal sealed class PolicyFindings(ManifestId id, ReleaseVersion cilium, JsonObject? values, ICollection<Diagnostic> findings)
{
    /// <summary>The Cilium version that must accept the policy.</summary>
    public ReleaseVersion Cilium => cilium;

    /// <summary>Reports a policy feature that needs a Cilium setting, if that setting is disabled.</summary>
    /// <param name="setting">The setting's key in cilium-config.</param>
    /// <param name="value">The helm value for the setting; null if the chart has none.</param>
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
