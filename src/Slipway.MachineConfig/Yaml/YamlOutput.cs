using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Documents;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Writes YAML for files and output that have no required layout.</summary>
public static partial class YamlOutput
{
    /// <summary>Writes one document. Each anchor is written at its first occurrence, so the text of a subtree is self-contained.</summary>
    public static string Write(YamlNode root)
    {
        using var text = new StringWriter { NewLine = "\n" };
        new YamlStream(new YamlDocument(root)).Save(text, assignAnchors: false);
        var yaml = text.ToString();
        // YamlStream ends a document with "...", which only matters when another follows.
        return yaml.EndsWith("...\n", StringComparison.Ordinal) ? yaml[..^4] : yaml;
    }

    /// <summary>Formats a string as a single-line scalar, quoted only if it would otherwise parse differently.</summary>
    public static string Scalar(string text) => YamlScalars.Write(text);

    /// <summary>Formats a string as a single-line, double-quoted scalar.</summary>
    public static string Quote(string text) => ScalarWriter.DoubleQuoted(text);

    /// <param name="key">Chooses the quotes of a key.</param>
    /// <param name="text">Chooses the quoting style of a string; numbers and booleans are never quoted.</param>
    public static YamlNode FromJson(JsonNode? node, Func<string, ScalarStyle> key, Func<string, ScalarStyle> text) =>
        node switch
        {
            null => new YamlScalarNode("null"),
            JsonObject map => new YamlMappingNode(
                map.Select(entry =>
                    KeyValuePair.Create<YamlNode, YamlNode>(
                        new YamlScalarNode(entry.Key) { Style = key(entry.Key) },
                        FromJson(entry.Value, key, text)
                    )
                )
            ),
            JsonArray list => new YamlSequenceNode(list.Select(item => FromJson(item, key, text))),
            _ when node.GetValueKind() == JsonValueKind.String => new YamlScalarNode(node.GetValue<string>())
            {
                Style = text(node.GetValue<string>()),
            },
            _ => new YamlScalarNode(node.ToJsonString()),
        };

    /// <summary>Creates a string node, quoted if it could parse as another type, such as null, ~ or 1e3.</summary>
    public static YamlScalarNode Text(string value) =>
        new(value)
        {
            Style = PlainPattern().IsMatch(value) && !YamlScalars.IsKeyword(value) ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted,
        };

    [GeneratedRegex(@"^(?:[A-Za-z/][A-Za-z0-9_./:@+=-]*(?<!:)|\d+\.\d+\.\d+\.\d+(?:/\d+)?)\z", RegexOptions.CultureInvariant)]
    private static partial Regex PlainPattern();
}
