using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Cilium;

/// <param name="Path">In dotted form, such as <c>bpf.masquerade</c>.</param>
/// <param name="FromSpec">True for a value from <c>cilium.values</c>, which overrides the value that Slipway generates.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ExplainedValue(string Path, JsonNode? Value, string Reason, bool FromSpec);

/// <summary>The chart values of a cluster, each with its reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ExplainedValues
{
    private readonly JsonObject _values;
    private readonly Dictionary<string, ExplainedValue> _byPath = new(StringComparer.Ordinal);

    internal ExplainedValues(
        JsonObject values,
        IReadOnlyList<ChartValue> generated,
        IReadOnlyDictionary<string, (int Line, int Column)> places
    )
    {
        _values = values;
        var own = generated.ToDictionary(value => value.Path, StringComparer.Ordinal);
        foreach (var (path, value) in Leaves("", values))
        {
            var slipways = own.GetValueOrDefault(path);
            var reason = slipways?.Reason ?? "cilium.values in the spec";
            if (places.TryGetValue(path, out var place))
            {
                var overridden = slipways is null ? "" : $"; Slipway's own would be {slipways.Value.ToJsonString()}: {slipways.Reason}";
                reason = $"cilium.values in the spec, line {place.Line}{overridden}";
            }

            _byPath[path] = new ExplainedValue(path.Replace('/', '.'), value, reason, slipways is null || places.ContainsKey(path));
        }
    }

    /// <summary>The complete value tree that is passed to helm.</summary>
    public JsonObject Tree => _values;

    public IReadOnlyList<ExplainedValue> All => [.. _byPath.Values];

    /// <summary>Formats the values as YAML for <c>helm --values</c>, with each value's reason in a comment above it.</summary>
    public string ToYaml()
    {
        var yaml = ValuesYaml.Write(_values);
        var comments = YamlText.Load("values", yaml, new List<Diagnostic>()) is [YamlMappingNode root]
            ? Keys("", root).ToDictionary(key => key.Line)
            : [];
        var lines = new CommentedYamlBuilder();
        foreach (var (line, index) in yaml.TrimEnd('\n').Split('\n').Select((line, index) => (line, index)))
        {
            if (comments.TryGetValue(index + 1, out var key))
            {
                lines.Comment(key.Column - 1, _byPath[key.Path].Reason);
            }

            lines.Append(0, line);
        }

        return lines.ToString();
    }

    /// <summary>Returns the leaves of the tree in order. An empty map counts as a leaf.</summary>
    private static IEnumerable<(string Path, JsonNode? Value)> Leaves(string prefix, JsonObject map) =>
        map.SelectMany(entry =>
            entry.Value is JsonObject { Count: > 0 } inner
                ? Leaves($"{prefix}{entry.Key}/", inner)
                : [(Path: $"{prefix}{entry.Key}", entry.Value)]
        );

    private static IEnumerable<(string Path, int Line, int Column)> Keys(string prefix, YamlMappingNode map) =>
        map.Children.SelectMany(entry =>
            entry.Value is YamlMappingNode { Children.Count: > 0 } inner
                ? Keys($"{prefix}{entry.Key.KeyText()}/", inner)
                : [(Path: $"{prefix}{entry.Key.KeyText()}", (int)entry.Key.Start.Line, (int)entry.Key.Start.Column)]
        );
}
