using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Schemas;

namespace Slipway.Rehearsal.Kubernetes.Patching;

/// <summary>
/// An immutable set of fields in the format of <c>metadata.managedFields[].fieldsV1</c>. It is a tree whose steps are <c>f:name</c> for a
/// field, <c>k:{keys}</c> for an element of a keyed list and <c>v:value</c> for a member of a set.
/// </summary>
internal sealed class FieldSet
{
    public static readonly FieldSet Empty = new(false, []);
    private static readonly FieldSet s_leaf = new(true, []);

    private FieldSet(bool self, SortedDictionary<string, FieldSet> children)
    {
        Self = self;
        Children = children;
    }

    /// <summary>True if this path itself is in the set, not only its children.</summary>
    public bool Self { get; }

    public SortedDictionary<string, FieldSet> Children { get; }

    public bool IsEmpty => !Self && Children.Count == 0;

    public static FieldSet Parse(JsonNode? fieldsV1) =>
        Of(
            fieldsV1.At(".") is not null,
            (fieldsV1 as JsonObject ?? [])
                .Where(step => step.Key != ".")
                .Select(step => (step.Key, step.Value is JsonObject { Count: > 0 } ? Parse(step.Value) : s_leaf))
        );

    /// <summary>Every field that <paramref name="node"/> has.</summary>
    public static FieldSet Create(SchemaNode schema, JsonNode? node) => Create(schema, node, isElement: false);

    /// <summary>Builds the set recursively. An element of a keyed list is itself a member, in addition to its fields.</summary>
    private static FieldSet Create(SchemaNode schema, JsonNode? node, bool isElement)
    {
        var children = node switch
        {
            JsonObject { Count: > 0 } fields when !schema.IsAtomic => fields.Select(field =>
                ("f:" + field.Key, Create(schema.Field(field.Key) ?? SchemaNode.Anything, field.Value))
            ),
            JsonArray { Count: > 0 } list when schema.Keys.Count > 0 => list.Select(item =>
                (FieldPath.KeyStep(item, schema.Keys), Create(schema.Items ?? SchemaNode.Anything, item, isElement: true))
            ),
            JsonArray { Count: > 0 } list when schema.IsSet => list.Select(item => (FieldPath.ValueStep(item), s_leaf)),
            _ => null,
        };
        return children is null ? s_leaf : Of(isElement, children);
    }

    /// <summary>The fields of <paramref name="after"/> that were not there before or had another value.</summary>
    public static FieldSet Changed(FieldSet fieldsAfter, JsonNode? before, JsonNode? after) =>
        fieldsAfter.Select(
            (step, field) =>
            {
                var old = FieldPath.Step(before, step);
                var now = FieldPath.Step(after, step);
                var below = Changed(field, old, now);
                var self = field.Self && (old is null || (field.Children.Count == 0 && !JsonNode.DeepEquals(old, now)));
                return new FieldSet(self, below.Children);
            }
        );

    public FieldSet Union(FieldSet other)
    {
        var children = new SortedDictionary<string, FieldSet>(Children, StringComparer.Ordinal);
        foreach (var (step, field) in other.Children)
        {
            children[step] = children.TryGetValue(step, out var present) ? present.Union(field) : field;
        }

        return new FieldSet(Self || other.Self, children);
    }

    public FieldSet Except(FieldSet other)
    {
        var rest = Select((step, field) => other.Children.TryGetValue(step, out var theirs) ? field.Except(theirs) : field);
        return new FieldSet(Self && !other.Self, rest.Children);
    }

    public FieldSet Intersect(FieldSet other)
    {
        var both = Select((step, field) => other.Children.TryGetValue(step, out var theirs) ? field.Intersect(theirs) : Empty);
        return new FieldSet(Self && other.Self, both.Children);
    }

    /// <summary>Returns the set without the given top-level field. Used for fields that no field manager may own.</summary>
    public FieldSet Without(string step) => Select((name, field) => name == step ? Empty : field);

    public FieldSet Within(string step, Func<FieldSet, FieldSet> change) => Select((name, field) => name == step ? change(field) : field);

    public JsonObject ToJson()
    {
        var json = new JsonObject();
        if (Self && Children.Count > 0)
        {
            json["."] = new JsonObject();
        }

        foreach (var (step, field) in Children)
        {
            json[step] = field.ToJson();
        }

        return json;
    }

    /// <summary>The paths of all members, as <c>.spec.ports[port=80,protocol="TCP"].name</c>.</summary>
    public IEnumerable<(string Path, string[] Steps)> Members(string path = "", params string[] steps) =>
        Children.SelectMany(child =>
        {
            var here = path + FieldPath.Text(child.Key);
            var below = (string[])[.. steps, child.Key];
            return (child.Value.Self ? [(here, below)] : Enumerable.Empty<(string, string[])>()).Concat(child.Value.Members(here, below));
        });

    private FieldSet Select(Func<string, FieldSet, FieldSet> change) =>
        Of(Self, Children.Select(child => (child.Key, Field: change(child.Key, child.Value))).Where(child => !child.Field.IsEmpty));

    private static FieldSet Of(bool self, IEnumerable<(string Step, FieldSet Field)> children)
    {
        var sorted = new SortedDictionary<string, FieldSet>(StringComparer.Ordinal);
        foreach (var (step, field) in children)
        {
            sorted[step] = field;
        }

        return new FieldSet(self, sorted);
    }
}
