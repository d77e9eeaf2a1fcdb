using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Comparing;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Cilium;

/// <summary>Quotes the user's chart values as far as a diff shows them.</summary>
internal static class HiddenValues
{
    /// <summary>A value in words, for a message that refuses it.</summary>
    /// <param name="path">Its keys, joined by '/'.</param>
    public static string Describe(string path, JsonNode value)
    {
        if (value is JsonObject or JsonArray)
        {
            return value is JsonObject ? "a mapping" : "a list";
        }

        var isText = value.GetValueKind() == JsonValueKind.String;
        var field = path.Split('/').Aggregate(ShownField.Untyped, (field, key) => field.Child(key));
        var text = field.Text(new YamlScalarNode(value.ToString()) { Style = isText ? ScalarStyle.DoubleQuoted : ScalarStyle.Plain });
        return isText ? $"the text \"{text}\"" : text;
    }
}
