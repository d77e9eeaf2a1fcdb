namespace Slipway.Rehearsal.Kubernetes.Schemas;

/// <summary>
/// Builds the schemas of built-in kinds from <see cref="BuiltInFields"/>. For unlisted kinds, only the metadata is checked.
/// </summary>
internal static class BuiltInSchemas
{
    private static readonly Dictionary<string, string> s_definitions = BuiltInFields
        .Text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .ToDictionary(parts => parts[0], parts => parts[1]);

    private static readonly Dictionary<string, SchemaNode> s_built = [];
    private static readonly Lock s_gate = new();

    public static SchemaNode ForKind(string kind)
    {
        lock (s_gate)
        {
            return Named(s_definitions.ContainsKey(kind) ? kind : "Unknown");
        }
    }

    /// <summary>The schema of the metadata field, which is the same for every kind, including custom resources.</summary>
    public static SchemaNode Metadata => ForKind("ObjectMeta");

    private static SchemaNode Named(string name)
    {
        if (s_built.TryGetValue(name, out var done))
        {
            return done;
        }

        var words = s_definitions[name].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var properties = words
            .Where(word => word != "...")
            .ToDictionary(word => word.Split(':', 2)[0], word => TypeOf(word.Split(':', 2)[1]));
        return s_built[name] = new SchemaNode
        {
            Type = SchemaType.Object,
            Properties = properties,
            KeepsUnknown = words.Contains("..."),
            IsAtomic = name is "LabelSelector" or "KeyRef" or "ObjectFieldRef",
        };
    }

    private static SchemaNode TypeOf(string text) =>
        text switch
        {
            "*" => SchemaNode.Anything,
            "s" => new SchemaNode { Type = SchemaType.String },
            "i" => new SchemaNode { Type = SchemaType.Integer },
            "b" => new SchemaNode { Type = SchemaType.Boolean },
            "q" => new SchemaNode { Type = SchemaType.IntOrString },
            "m" => new SchemaNode
            {
                Type = SchemaType.Object,
                Values = new SchemaNode { Type = SchemaType.String },
            },
            ['{', .., '}'] => new SchemaNode
            {
                Type = SchemaType.Array,
                Items = TypeOf(text[1..^1]),
                IsSet = true,
            },
            ['[', .., ']'] => ListOf(text[1..^1]),
            _ => Named(text),
        };

    private static SchemaNode ListOf(string text)
    {
        var separator = text.IndexOfAny(['|', '~']);
        if (separator < 0)
        {
            return new SchemaNode { Type = SchemaType.Array, Items = TypeOf(text) };
        }

        var keys = text[(separator + 1)..].Split(',');
        return new SchemaNode
        {
            Type = SchemaType.Array,
            Items = TypeOf(text[..separator]),
            Keys = text[separator] == '|' ? keys : [],
            MergeKey = keys[0],
        };
    }
}
