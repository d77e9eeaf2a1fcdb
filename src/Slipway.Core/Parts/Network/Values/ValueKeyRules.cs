using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Cilium;

/// <summary>
/// Holds the user's keys against those that the chart reads. helm itself accepts nearly everything: no Cilium chart forbids
/// additional properties, so a misspelt key just has no effect.
/// </summary>
internal static class ValueKeyRules
{
    /// <summary>Keys that people write in good faith, and what is true instead.</summary>
    private static readonly Dictionary<string, string> s_misbeliefs = new(StringComparer.Ordinal)
    {
        ["bpf/hostRouting"] = "use bpf.hostLegacyRouting; its meaning is inverted",
        ["installIptablesRules"] = "no chart value disables iptables rules",
        ["iptables"] = "no chart value disables iptables rules",
        ["mtu"] = "the key is MTU (upper case)",
        ["tunnel"] = "use routingMode: native or tunnelProtocol; the chart rejects 'tunnel'",
        ["xdp"] = "use loadBalancer.acceleration to enable XDP",
        ["auditMode"] = "use policyAuditMode; it applies to the whole cluster",
    };

    public static void Check(JsonObject user, ReleaseVersion chart, ValueFindings findings)
    {
        if (user["kind"] is JsonValue kind && user.ContainsKey("apiVersion"))
        {
            findings.Error(
                "kind",
                $"this is a Kubernetes object of kind {kind}, not chart values",
                "only the values",
                "a HelmRelease has them under spec.values, an Argo CD Application under spec.source.helm.valuesObject"
            );
            return;
        }

        Map(user, "", ValueKeys.Newest, ValueKeys.Newest.Knows(chart), findings);
    }

    private static void Map(JsonObject map, string path, ValueKeys keys, bool exact, ValueFindings findings)
    {
        foreach (var (key, value) in map)
        {
            var at = path.Length > 0 ? $"{path}/{key}" : key;
            var kinds = keys.KindsOf(at);
            if (kinds == ValueKinds.None)
            {
                if (!keys.KindsOf(path).HasFlag(ValueKinds.OpenMap))
                {
                    Unknown(at, path, key, keys, exact, findings);
                }

                continue;
            }

            // Null deletes the chart's default, whatever its type.
            if (value is not null && (kinds & (KindsOf(value) | ValueKinds.Any)) == ValueKinds.None)
            {
                findings.Error(at, $"got {HiddenValues.Describe(at, value)}", Describe(kinds), Quoting(value, kinds));
            }
            else if (value is JsonObject inner && !kinds.HasFlag(ValueKinds.Any))
            {
                Map(inner, at, keys, exact, findings);
            }
        }
    }

    private static void Unknown(string at, string path, string key, ValueKeys keys, bool exact, ValueFindings findings)
    {
        var hint = s_misbeliefs.GetValueOrDefault(at)
            ?? Similar(path, key, keys, exact)
            ?? (Elsewhere(key, keys) is { } elsewhere ? $"there is {elsewhere}" : null);
        if (exact)
        {
            findings.Error(at, $"unknown value for chart {keys.Line}; helm would silently ignore it", null, hint);
        }
        else
        {
            findings.Warning(at, $"unknown value for chart {keys.Line}, the newest chart known to Slipway", null, hint);
        }
    }

    /// <summary>An apparent typo may be valid in a later chart: 1.18 renamed localRedirectPolicy.</summary>
    private static string? Similar(string path, string key, ValueKeys keys, bool exact) =>
        DidYouMean.Suggest(key, keys.ChildrenOf(path)) switch
        {
            null => null,
            var near when exact => $"did you mean {near}?",
            var near => $"chart {keys.Line} has {near}; check the values.yaml of your chart",
        };

    /// <summary>The one place where a key of this name does exist.</summary>
    private static string? Elsewhere(string key, ValueKeys keys) =>
        keys.Paths.Where(path => path.EndsWith($"/{key}", StringComparison.OrdinalIgnoreCase)).Take(2).ToList() is [var only]
            ? only.Replace('/', '.')
            : null;

    private static ValueKinds KindsOf(JsonNode value) =>
        value.GetValueKind() switch
        {
            JsonValueKind.String => ValueKinds.Text,
            JsonValueKind.True or JsonValueKind.False => ValueKinds.Boolean,
            JsonValueKind.Array => ValueKinds.List,
            JsonValueKind.Object => ValueKinds.Map,
            // helm's schema takes 3.0 for an integer.
            JsonValueKind.Number => double.IsInteger(double.Parse(value.ToJsonString(), CultureInfo.InvariantCulture))
                ? ValueKinds.Integer | ValueKinds.Number
                : ValueKinds.Number,
            _ => ValueKinds.Null,
        };

    private static string Describe(ValueKinds kinds) =>
        string.Join(
            " or ",
            new[]
            {
                (ValueKinds.Boolean, "true or false"),
                (ValueKinds.Number, "a number"),
                (ValueKinds.Integer, "an integer"),
                (ValueKinds.Text, "text"),
                (ValueKinds.List, "a list"),
                (ValueKinds.Map, "a mapping"),
            }
                .Where(kind => kinds.HasFlag(kind.Item1) && !(kind.Item1 == ValueKinds.Integer && kinds.HasFlag(ValueKinds.Number)))
                .Select(kind => kind.Item2)
        );

    private static string? Quoting(JsonNode value, ValueKinds kinds) =>
        (value.GetValueKind(), kinds) switch
        {
            (JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False, _) when kinds.HasFlag(ValueKinds.Text) => "add quotes",
            (JsonValueKind.String, _) when (kinds & (ValueKinds.Integer | ValueKinds.Number | ValueKinds.Boolean)) != ValueKinds.None =>
                "remove the quotes",
            _ => null,
        };
}
