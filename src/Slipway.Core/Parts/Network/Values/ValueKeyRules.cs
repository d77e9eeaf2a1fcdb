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

/// <summary>
/// The values that one line of the Cilium chart reads, with their types. No chart forbids unknown keys, so helm drops a
/// misspelt one without a word; this table is what notices.
/// </summary>
/// <remarks>
/// The names come from the chart's values.schema.json and from the keys that its templates read but its values.yaml leaves
/// out (kubeProxyReplacement, devices, policyAuditMode …).
/// </remarks>
internal sealed class ValueKeys
{
    private readonly Dictionary<string, ValueKinds> _kinds = new(StringComparer.Ordinal);
    private readonly ILookup<string, string> _children;

    private ValueKeys(string line, TextReader table)
    {
        Line = line;
        while (table.ReadLine() is { } row)
        {
            if (row.Split('\t') is [var path, var kinds])
            {
                _kinds.Add(path, Parse(kinds));
            }
        }

        _children = _kinds.Keys.ToLookup(ParentOf, path => path[(path.LastIndexOf('/') + 1)..], StringComparer.Ordinal);
    }

    /// <summary>The newest line of which the keys are known.</summary>
    public static ValueKeys Newest { get; } = Load("1.16");

    /// <summary>Such as <c>1.16</c>.</summary>
    public string Line { get; }

    /// <summary>False when the chart is of another line: what is unknown here may be known there.</summary>
    public bool Knows(ReleaseVersion chart) => chart.Line == Line;

    /// <param name="path">Keys joined by '/', because keys such as <c>kubernetes.io</c> hold dots.</param>
    public ValueKinds KindsOf(string path) => _kinds.GetValueOrDefault(path);

    public IEnumerable<string> ChildrenOf(string path) => _children[path];

    /// <summary>All paths, for a key that somebody wrote at the wrong level.</summary>
    public IEnumerable<string> Paths => _kinds.Keys;

    private static string ParentOf(string path) => path.LastIndexOf('/') is var at and >= 0 ? path[..at] : "";

    private static ValueKinds Parse(string kinds) =>
        kinds
            .Split('|')
            .Aggregate(ValueKinds.None, (all, kind) => all
                | kind switch
                {
                    "string" => ValueKinds.Text,
                    "integer" => ValueKinds.Integer,
                    "number" => ValueKinds.Number | ValueKinds.Integer,
                    "boolean" => ValueKinds.Boolean,
                    "array" => ValueKinds.List,
                    "object" => ValueKinds.Map,
                    "object*" => ValueKinds.Map | ValueKinds.OpenMap,
                    "null" => ValueKinds.Null,
                    _ => ValueKinds.Any,
                });

    private static ValueKeys Load(string line)
    {
        using var stream = typeof(ValueKeys).Assembly.GetManifestResourceStream($"keys-{line}.tsv")
            ?? throw new InvalidOperationException($"the key table of Cilium {line} is not in this build");
        using var reader = new StreamReader(stream);
        return new ValueKeys(line, reader);
    }
}

/// <summary>Allowed types of a chart value, as a set of JSON Schema types.</summary>
[Flags]
internal enum ValueKinds
{
    None = 0,
    Text = 1,
    Integer = 2,
    Number = 4,
    Boolean = 8,
    List = 16,
    Map = 32,
    Null = 64,

    /// <summary>The chart reads the value and says nothing about its type.</summary>
    Any = 128,

    /// <summary>A map that passes whatever it holds to a Kubernetes object: annotations, affinity, resources.</summary>
    OpenMap = 256,
}
