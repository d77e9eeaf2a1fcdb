using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Policies;

/// <summary>Compares a desired Kubernetes object with the live object.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ManifestComparison
{
    /// <summary>
    /// True if <paramref name="live"/> contains all of <paramref name="desired"/>. Maps are compared by field; lists are compared by item
    /// and must have the same length. Data that only the live object has (status, managedFields, defaults, other labels) is ignored, except
    /// in the rules of a Cilium policy.
    /// </summary>
    public static bool Covers(JsonObject desired, JsonObject live) => !FindDifferences(desired, live).Any();

    /// <summary>The fields, in dotted form, in which the live object differs.</summary>
    public static IEnumerable<string> FindDifferences(JsonObject desired, JsonObject live) =>
        FindDifferences(PolicyStamp.Remove(desired), PolicyStamp.Remove(live), "").Concat(FindAddedRules(desired, live));

    /// <summary>The fields of a live Cilium policy's rules that <paramref name="desired"/> lacks.</summary>
    public static IEnumerable<string> FindAddedRules(JsonObject desired, JsonObject live) =>
        PolicySet.IsPolicy(Manifest.Read(desired).Id)
            ? FindDifferences(PolicyStamp.Remove(live)["spec"], PolicyStamp.Remove(desired)["spec"], "spec")
                .Concat(FindDifferences(live["specs"], desired["specs"], "specs"))
                .Except(FindDifferences(PolicyStamp.Remove(desired), PolicyStamp.Remove(live), ""))
                .Select(path => Excerpt.Clean(path, 200))
            : [];

    private static IEnumerable<string> FindDifferences(JsonNode? desired, JsonNode? live, string path)
    {
        switch (desired, live)
        {
            case (JsonObject wanted, JsonObject found):
                return wanted.SelectMany(field =>
                    FindDifferences(field.Value, found[field.Key], path.Length > 0 ? $"{path}.{field.Key}" : field.Key)
                );
            // The API server drops empty maps and lists in fields that are tagged omitempty.
            case (JsonObject { Count: 0 } or JsonArray { Count: 0 }, null) when !Selects(path):
                return [];
            case (JsonArray wanted, JsonArray found) when wanted.Count == found.Count:
                return wanted.SelectMany(
                    (item, index) => FindDifferences(item, found[index], $"{path}[{index.ToString(CultureInfo.InvariantCulture)}]")
                );
            case (null, null):
                return [];
            default:
                return desired is not null && live is not null && SameScalar(desired, live) ? [] : [path];
        }
    }

    /// <summary>
    /// True for fields where empty differs from missing: an empty selector matches everything, and an empty peer list matches nothing.
    /// </summary>
    private static bool Selects(string path) =>
        path.EndsWith("Selector", StringComparison.Ordinal)
        || PolicyFields.IngressPeers.Concat(PolicyFields.EgressPeers).Contains(path.Split('.')[^1]);

    private static bool SameScalar(JsonNode desired, JsonNode live) =>
        (desired.GetValueKind(), live.GetValueKind()) switch
        {
            (JsonValueKind.Object or JsonValueKind.Array, _) or (_, JsonValueKind.Object or JsonValueKind.Array) => false,
            _ => JsonNode.DeepEquals(desired, live),
        };
}
