using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Comparing;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Cilium;

/// <summary>Formats the user's chart values for messages, with the same masking as in a diff.</summary>
internal static class MaskedValueText
{
    /// <summary>Describes a value for an error message that rejects it.</summary>
    /// <param name="path">The keys that lead to the value, joined by '/'.</param>
    public static string Describe(string path, JsonNode value)
    {
        if (value is JsonObject or JsonArray)
        {
            return value is JsonObject ? "a mapping" : "a list";
        }

        var isText = value.GetValueKind() == JsonValueKind.String;
        var field = path.Split('/').Aggregate(FieldRedactionRule.Untyped, (field, key) => field.Child(key));
        var text = field.Text(new YamlScalarNode(value.ToString()) { Style = isText ? ScalarStyle.DoubleQuoted : ScalarStyle.Plain });
        return isText ? $"the text \"{text}\"" : text;
    }
}
