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
    internal const string Document = "values";

    public static IEnumerable<ConfigChange> Between(JsonObject before, JsonObject after) =>
        Between("", FieldRedactionRule.Untyped, before, after);

    private static IEnumerable<ConfigChange> Between(string path, FieldRedactionRule field, JsonObject before, JsonObject after)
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
                var (kind, shownBefore, shownAfter) = Describe(left, right, child);
                yield return new ConfigChange
                {
                    Kind = kind,
                    Document = Document,
                    Path = below,
                    Before = shownBefore,
                    After = shownAfter,
                    Text = now is JsonValue value ? new Sensitive(value.ToString()) : null,
                };
            }
        }
    }

    private static (ChangeKind Kind, string? Before, string? After) Describe(YamlNode? before, YamlNode? after, FieldRedactionRule field)
    {
        if (before is null)
        {
            return (ChangeKind.Added, null, DiffValueFormatter.Write(after!, field));
        }

        if (after is null)
        {
            return (ChangeKind.Removed, DiffValueFormatter.Write(before, field), null);
        }

        var (shownBefore, shownAfter) = DiffValueFormatter.Write(before, after, field);
        return (ChangeKind.Changed, shownBefore, shownAfter);
    }

    /// <summary>Converts a value by parsing its JSON as YAML. A value that cannot be parsed is masked.</summary>
    private static YamlNode Node(JsonNode? value) =>
        YamlText.Load("values", value?.ToJsonString() ?? "null", new List<Diagnostic>()) is [var node]
            ? node
            : new YamlScalarNode(Sensitive.Mask);
}
