using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// Merges a user's patch into a pod as kubectl does: maps are merged, null removes a field, and list items are merged by name. Unlike in
/// kubectl, tolerations are appended, because the validator needs the existing tolerations to stay on its node.
/// </summary>
internal static class PodPatch
{
    public static void Apply(JsonObject target, JsonObject patch)
    {
        foreach (var (key, change) in patch)
        {
            switch (target[key], change)
            {
                case (_, null):
                    target.Remove(key);
                    break;
                case (JsonObject map, JsonObject fields):
                    Apply(map, fields);
                    break;
                case (JsonArray list, JsonArray items) when FindMergeKey(key) is not null || key == "tolerations":
                    Merge(list, items, FindMergeKey(key));
                    break;
                default:
                    target[key] = change.DeepClone();
                    break;
            }
        }
    }

    private static string? FindMergeKey(string list) =>
        list switch
        {
            "containers" or "initContainers" or "volumes" or "env" => "name",
            "volumeMounts" => "mountPath",
            _ => null,
        };

    private static void Merge(JsonArray list, JsonArray items, string? key)
    {
        foreach (var item in items)
        {
            if (
                key is not null
                && item is JsonObject fields
                && list.OfType<JsonObject>().FirstOrDefault(other => JsonNode.DeepEquals(other[key], fields[key])) is { } present
            )
            {
                Apply(present, fields);
            }
            else
            {
                list.Add(item?.DeepClone());
            }
        }
    }
}
