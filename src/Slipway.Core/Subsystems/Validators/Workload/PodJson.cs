using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// Reads fields of pods in JSON. A field of the wrong type counts as absent, because an operator's patch may have any shape.
/// </summary>
internal static class PodJson
{
    public static JsonNode? Field(this JsonNode? node, params string[] path) =>
        path.Aggregate(node, (parent, key) => (parent as JsonObject)?[key]);

    /// <returns>Empty for a field that is absent.</returns>
    public static string FieldText(this JsonNode? node, params string[] path) => $"{node.Field(path)}";

    public static IEnumerable<JsonNode> FieldItems(this JsonNode? node, params string[] path) =>
        (node.Field(path) as JsonArray ?? []).OfType<JsonNode>();

    public static IEnumerable<string> FieldKeys(this JsonNode? node, params string[] path) =>
        (node.Field(path) as JsonObject ?? []).Select(field => field.Key);

    /// <param name="spec">The spec of a pod or of a template.</param>
    public static IEnumerable<JsonNode> ListContainers(JsonNode? spec) =>
        spec.FieldItems("initContainers").Concat(spec.FieldItems("containers"));

    /// <inheritdoc cref="ListContainers"/>
    public static JsonObject? FindContainer(JsonNode? spec) =>
        spec.FieldItems("containers").OfType<JsonObject>().FirstOrDefault(one => one.FieldText("name") == ValidatorObjects.Container);

    /// <inheritdoc cref="ListContainers"/>
    public static IReadOnlyList<AgaveOption> ReadOptions(JsonNode? spec) => AgaveOption.Parse(ListArguments(spec));

    /// <summary>
    /// True if the pod chooses its identity from the holder record. False for a pod from 'validator manifest', which always starts with the
    /// key in its Secret.
    /// </summary>
    public static bool ObeysRecord(JsonNode? spec) => ListArguments(spec).Contains(HolderScripts.Identity);

    /// <summary>Finds the volume mount that contains a path in the client's container.</summary>
    public static JsonNode? FindMount(JsonNode? spec, string path) =>
        FindContainer(spec)
            .FieldItems("volumeMounts")
            .Where(mount => IsBelow(path, mount.FieldText("mountPath")))
            .MaxBy(mount => mount.FieldText("mountPath").Length);

    public static JsonNode? FindVolume(JsonNode? spec, string path) =>
        spec.FieldItems("volumes").FirstOrDefault(volume => volume.FieldText("name") == FindMount(spec, path).FieldText("name"));

    public static bool IsBelow(string path, string folder) =>
        !path.Split('/').Contains("..") && $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    private static IEnumerable<string> ListArguments(JsonNode? spec) => FindContainer(spec).FieldItems("args").Select(word => $"{word}");
}
