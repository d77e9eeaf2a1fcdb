using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Rehearsal.Kubernetes.Schemas;

internal enum SchemaType
{
    /// <summary>Any value, without validation.</summary>
    Any,
    Object,
    Array,
    String,
    Integer,
    Number,
    Boolean,
    IntOrString,
}

/// <summary>
/// The schema of one position in an object: its type, its fields, how its list merges. Shared by strict decoding, pruning, validation and
/// apply.
/// </summary>
internal sealed class SchemaNode
{
    public static readonly SchemaNode Anything = new();

    public SchemaType Type { get; init; }

    public IReadOnlyDictionary<string, SchemaNode> Properties { get; init; } = new Dictionary<string, SchemaNode>();

    /// <summary>The schema of a map's values; null if only the fields in <see cref="Properties"/> are allowed.</summary>
    public SchemaNode? Values { get; init; }

    public SchemaNode? Items { get; init; }

    /// <summary>
    /// The fields that identify a list element, which make server-side apply treat the list as a map. Empty for an atomic list.
    /// </summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The key that strategic merge patch uses for this list. It may be set even if apply treats the list as atomic.</summary>
    public string? MergeKey { get; init; }

    /// <summary>A list of distinct scalars.</summary>
    public bool IsSet { get; init; }

    /// <summary>True if server-side apply gives the whole object one owner, instead of tracking each field.</summary>
    public bool IsAtomic { get; init; }

    public bool KeepsUnknown { get; init; }

    public bool IsNullable { get; init; }

    public IReadOnlyList<string> Required { get; init; } = [];

    public IReadOnlyList<JsonNode?> Enum { get; init; } = [];

    public Regex? Pattern { get; init; }

    public double? Minimum { get; init; }

    public double? Maximum { get; init; }

    public int? MaximumItems { get; init; }

    public JsonNode? Default { get; init; }

    /// <summary>Returns the schema of a field, or null if the field is unknown.</summary>
    public SchemaNode? Field(string name)
    {
        if (Type == SchemaType.Any)
        {
            return Anything;
        }

        var unknownField = KeepsUnknown ? Anything : null;
        return Properties.GetValueOrDefault(name) ?? Values ?? unknownField;
    }
}
