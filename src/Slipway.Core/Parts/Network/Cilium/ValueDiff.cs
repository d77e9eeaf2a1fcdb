using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Cilium;

/// <summary>
/// Differences between two trees of chart values, by dotted path, in ordinal order. Lists are compared whole. Values are masked by the
/// same rule as those of a machine config.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValueDiff
{
    public static IEnumerable<ConfigChange> Between(JsonObject before, JsonObject after) => Between("", ShownField.Untyped, before, after);

    private static IEnumerable<ConfigChange> Between(string path, ShownField field, JsonObject before, JsonObject after)
    {
        foreach (var key in before.Select(pair => pair.Key).Union(after.Select(pair => pair.Key)).Order(StringComparer.Ordinal))
        {
            var below = path.Length == 0 ? key : $"{path}.{key}";
            var child = field.Child(key);
            var had = before.TryGetPropertyValue(key, out var old);
            var has = after.TryGetPropertyValue(key, out var now);
            if (had && has && old is JsonObject oldMap && now is JsonObject newMap)
            {
                foreach (var change in Between(below, child, oldMap, newMap))
                {
                    yield return change;
                }
            }
            else if (had != has || !JsonNode.DeepEquals(old, now))
            {
                var left = had ? Node(old) : null;
                var right = has ? Node(now) : null;
                var (shownLeft, shownRight) = left is not null && right is not null ? OneLine.Write(left, right, child) : (null, null);
                yield return new ConfigChange
                {
                    Kind =
                        !had ? ChangeKind.Added
                        : !has ? ChangeKind.Removed
                        : ChangeKind.Changed,
                    Document = "values",
                    Path = below,
                    Before = shownLeft ?? (left is null ? null : OneLine.Write(left, child)),
                    After = shownRight ?? (right is null ? null : OneLine.Write(right, child)),
                    Text = now is JsonValue value ? new Sensitive(value.ToString()) : null,
                };
            }
        }
    }

    /// <summary>JSON is YAML.</summary>
    private static YamlNode Node(JsonNode? value) =>
        YamlText.Load("values", value?.ToJsonString() ?? "null", new List<Diagnostic>()) is [var node]
            ? node
            : new YamlScalarNode(Sensitive.Mask);
}
