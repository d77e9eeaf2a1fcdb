using System.ComponentModel;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Shapes;

namespace Slipway.Core.Spec;

/// <summary>The JSON Schema of cluster.yaml (draft 2020-12), for editors; made from the same table that the reader uses.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SpecSchema
{
    private static readonly JsonSerializerOptions s_indented = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        // The schema is read by editors, not put into HTML: ' and + may stay as they are.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Json()
    {
        var root = new JsonObject
        {
            ["$schema"] = "https://json-schema.org/draft/2020-12/schema",
            ["title"] = "Slipway cluster",
            ["description"] = "Slipway's cluster.yaml, which describes one Talos Linux cluster for Solana validators.",
        };
        foreach (var (name, value) in Render(ClusterKeys.Root.Shape).ToList())
        {
            root[name] = value?.DeepClone();
        }

        return root.ToJsonString(s_indented) + "\n";
    }

    private static JsonObject Render(ValueShape shape) =>
        shape switch
        {
            TextShape text => Text(text),
            ChoiceShape choice => new JsonObject { ["type"] = "string", ["enum"] = Texts(choice.Choices) },
            IntegerShape integer => new JsonObject
            {
                ["type"] = "integer",
                ["minimum"] = integer.Minimum,
                ["maximum"] = integer.Maximum,
            },
            BooleanShape { OnlyTrue: true } => new JsonObject { ["const"] = true },
            BooleanShape => new JsonObject { ["type"] = "boolean" },
            ListShape list => new JsonObject
            {
                ["type"] = "array",
                ["items"] = Render(list.Item),
                ["minItems"] = list.Least,
                ["maxItems"] = list.Most,
            },
            MapShape map => new JsonObject
            {
                ["type"] = "object",
                ["propertyNames"] = new JsonObject { ["pattern"] = map.Key.Pattern },
                ["additionalProperties"] = Render(map.Value),
            },
            FreeShape free => new JsonObject { ["type"] = "object", ["description"] = free.What },
            EitherShape either => new JsonObject { ["anyOf"] = new JsonArray(Render(either.Text), Render(either.Mapping)) },
            CommandLineShape line => new JsonObject
            {
                ["anyOf"] = new JsonArray(Render(line.Words), new JsonObject { ["type"] = "string" }),
            },
            MappingShape mapping => Mapping(mapping),
        };

    private static JsonObject Text(TextShape shape) =>
        new()
        {
            // If any scalar is accepted as text, editors must not flag an unquoted 0042 or true.
            ["type"] = shape.AnyScalar ? Texts(["string", "number", "boolean"]) : "string",
            ["pattern"] = shape.Format.Pattern,
            ["examples"] = Texts([shape.Format.Example]),
            ["patternErrorMessage"] = $"{shape.Format.Name}: {shape.Format.Expected}",
        };

    private static JsonObject Mapping(MappingShape shape)
    {
        var properties = new JsonObject();
        foreach (var key in shape.Keys)
        {
            var value = Render(key.Shape);
            value["description"] = key.Description;
            if (key.Default is { } fallback)
            {
                value["default"] = JsonNode.Parse(fallback);
            }

            properties[key.Name] = value;
        }

        var mapping = new JsonObject
        {
            ["type"] = shape.MayBeEmpty ? Texts(["object", "null"]) : "object",
            ["additionalProperties"] = false,
            ["properties"] = properties,
        };
        if (shape.Keys.Any(key => key.Required))
        {
            mapping["required"] = Texts(shape.Keys.Where(key => key.Required).Select(key => key.Name));
        }

        if (shape.ExactlyOne.Count > 0)
        {
            mapping["oneOf"] = new JsonArray([.. shape.ExactlyOne.Select(name => new JsonObject { ["required"] = Texts([name]) })]);
        }

        return mapping;
    }

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(text => JsonValue.Create(text))]);
}
