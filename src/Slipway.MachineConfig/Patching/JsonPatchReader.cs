using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Parses a JSON patch in JSON syntax into YAML nodes. A YAML parser reads most JSON, but not escaped surrogate pairs or tab indentation.
/// </summary>
internal static class JsonPatchReader
{
    private static readonly JsonDocumentOptions s_options = new() { MaxDepth = 100 };

    /// <summary>The list of operations, or null when the text is not a JSON array.</summary>
    public static YamlSequenceNode? FromJson(string text)
    {
        if (!text.AsSpan().TrimStart().StartsWith("["))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(text, s_options);
            return (YamlSequenceNode)Node(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // The text is invalid JSON or has an unpaired surrogate. It may be flow-style YAML, whose parser reports its own findings.
            return null;
        }
    }

    private static YamlNode Node(JsonElement element)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                var map = new YamlMappingNode();
                foreach (var property in element.EnumerateObject())
                {
                    // For duplicate names the last value wins, as in Go's decoder.
                    map.Children[new YamlScalarNode(property.Name) { Style = ScalarStyle.Plain }] = Node(property.Value);
                }

                return map;
            case JsonValueKind.Array:
                return new YamlSequenceNode(element.EnumerateArray().Select(Node));
            case JsonValueKind.String:
                return new YamlScalarNode(element.GetString()) { Style = ScalarStyle.DoubleQuoted };
            default:
                return new YamlScalarNode(element.GetRawText()) { Style = ScalarStyle.Plain };
        }
    }
}
