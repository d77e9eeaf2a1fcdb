using System.Text.Json.Nodes;

namespace Slipway.Repository.Tests.Released;

/// <summary>Describes the keys of cluster.yaml by its JSON schema, as lines of a <see cref="Snapshot"/>.</summary>
internal static class SpecSurface
{
    public static IEnumerable<string> Lines(string schema) => Lines("spec", JsonNode.Parse(schema)!);

    private static IEnumerable<string> Lines(string path, JsonNode shape) =>
        [
            .. Items(shape["type"]).Select(type => $"{path}: {type}"),
            .. Items(shape["enum"] ?? shape["const"]).Select(choice => $"{path}: takes {choice}"),
            .. Items(shape["required"]).Select(key => $"{path}: requires {key}"),
            .. shape["default"] is { } fallback ? [$"{path}: defaults to {fallback.ToJsonString()}"] : Array.Empty<string>(),
            .. Items(shape["anyOf"]).SelectMany(form => Lines(path, form)),
            .. Items(shape["items"]).SelectMany(item => Lines($"{path}[]", item)),
            .. Items(shape["additionalProperties"] as JsonObject).SelectMany(value => Lines($"{path}.*", value)),
            .. (shape["properties"]?.AsObject() ?? []).SelectMany(key => Lines($"{path}.{key.Key}", key.Value!)),
        ];

    private static IEnumerable<JsonNode> Items(JsonNode? node) =>
        node switch
        {
            null => [],
            JsonArray list => list.OfType<JsonNode>(),
            _ => [node],
        };
}
