using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// Checks the user's keys against the keys that the chart reads. helm accepts almost any key, because no Cilium chart forbids additional
/// properties, so a misspelled key silently has no effect.
/// </summary>
/// <param name="keys">The keys of <paramref name="chart"/>, or of the nearest known version.</param>
internal sealed class ValueKeyRules(ValueKeys keys, ReleaseVersion chart, ValueFindings findings)
{
    /// <summary>Keys that users often set but that the chart does not have, each with a hint.</summary>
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

    /// <summary>
    /// True if the known keys are from the chart's minor version. Otherwise, a value that does not match them may still be valid.
    /// </summary>
    private bool IsSameLine => chart.Line == keys.Chart.Line;

    public void Check(JsonObject user)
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

        Map(user, "");
    }

    private void Map(JsonObject map, string path)
    {
        foreach (var (key, value) in map)
        {
            var at = path.Length > 0 ? $"{path}/{key}" : key;
            var kinds = keys.KindsOf(at);
            if (kinds == ValueKinds.Refused)
            {
                // The chart tests the value with 'if', so it accepts an empty value.
                var isSet = value?.ToJsonString() is not (null or "false" or "0" or "\"\"" or "[]" or "{}");
                Report(isSet, at, $"removed from the chart; chart {keys.Chart.Line} fails when it is set", null, Advise(at, path, key));
            }
            else if (kinds == ValueKinds.None)
            {
                if (!keys.KindsOf(path).HasFlag(ValueKinds.OpenMap))
                {
                    Unknown(at, path, key);
                }
            }
            // Null deletes the chart's default, whatever its type.
            else if (value is not null && (kinds & (KindsOf(value) | ValueKinds.Any)) == ValueKinds.None)
            {
                Report(IsSameLine, at, $"got {MaskedValueText.Describe(at, value)}", Describe(kinds), Quoting(value, kinds));
            }
            else if (value is JsonObject inner && !kinds.HasFlag(ValueKinds.Any))
            {
                Map(inner, at);
            }
        }
    }

    private void Unknown(string at, string path, string key)
    {
        var readers = KnownCharts.Readers(at);
        if (readers.LastOrDefault(reader => chart.IsAtLeast(reader.Major, reader.Minor)) is { } last)
        {
            // Only a warning: running clusters carry such values over from older charts, and many of them have become the default.
            findings.Warning(
                at,
                $"chart {keys.Chart} does not read this value, so it has no effect; chart {last} does",
                null,
                "remove it, or find its replacement in Cilium's upgrade notes"
            );
            return;
        }

        var hint = readers is [var first, ..] ? $"chart {first} reads it; raise cilium.version" : Advise(at, path, key);
        // A chart that is newer than the known keys may have added this key, so it gets only a warning. The exception is an apparent typo,
        // which a patch release is unlikely to add as a key.
        if (chart <= keys.Chart || (IsSameLine && readers.Count == 0 && Correct(at, path, key) is not null))
        {
            findings.Ignored(at, $"unknown value for chart {keys.Chart.Line}; helm would silently ignore it", hint);
        }
        else
        {
            findings.Warning(at, $"unknown value for chart {keys.Chart}; 'slipway up' asks chart {chart} before any change", null, hint);
        }
    }

    private void Report(bool isError, string at, string message, string? expected, string? hint) =>
        (isError ? (Action<string, string, string?, string?>)findings.Error : findings.Warning)(at, message, expected, hint);

    private string? Advise(string at, string path, string key) =>
        Correct(at, path, key) ?? (Elsewhere(key) is { } elsewhere ? $"there is {elsewhere}" : null);

    /// <summary>
    /// Suggests a correction for an unknown key. An apparent typo may be valid in a later chart; for example, 1.18 renamed
    /// localRedirectPolicy.
    /// </summary>
    private string? Correct(string at, string path, string key) =>
        s_misbeliefs.GetValueOrDefault(at)
        ?? DidYouMean.Suggest(key, keys.ChildrenOf(path)) switch
        {
            null => null,
            var near when IsSameLine => $"did you mean {near}?",
            var near => $"chart {keys.Chart.Line} has {near}; check the values.yaml of your chart",
        };

    /// <summary>Returns the path of a key with this name elsewhere in the chart; null unless there is exactly one.</summary>
    private string? Elsewhere(string key) =>
        keys.Paths.Where(path => path.EndsWith($"/{key}", StringComparison.OrdinalIgnoreCase) && keys.Reads(path)).Take(2).ToList()
            is [var only]
            ? only.Replace('/', '.')
            : null;

    private static ValueKinds KindsOf(JsonNode value) =>
        value.GetValueKind() switch
        {
            JsonValueKind.String => ValueKinds.Text,
            JsonValueKind.True or JsonValueKind.False => ValueKinds.Boolean,
            JsonValueKind.Array => ValueKinds.List,
            JsonValueKind.Object => ValueKinds.Map,
            // helm's schema validation accepts 3.0 as an integer.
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
