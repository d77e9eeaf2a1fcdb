using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Schemas;

namespace Slipway.Rehearsal.Kubernetes.Patching;

/// <summary>Server-side apply, and the bookkeeping of field owners for every other write (Kubernetes docs: "Server-Side Apply").</summary>
/// <param name="Subresource">Empty, or <c>status</c>.</param>
internal sealed record FieldOwnership(ResourceType Type, string Manager, string Subresource, string Time)
{
    private static readonly string[] s_systemMetadata =
    [
        "name",
        "namespace",
        "uid",
        "resourceVersion",
        "generation",
        "creationTimestamp",
        "selfLink",
        "managedFields",
        "deletionTimestamp",
        "deletionGracePeriodSeconds",
        "generateName",
    ];

    /// <summary>Merges <paramref name="config"/> over <paramref name="live"/> and returns the result with new owners.</summary>
    /// <exception cref="ApiException">
    /// 409 with a cause for each field that another manager owns with a different value, unless forced.
    /// </exception>
    public JsonObject Apply(JsonObject live, JsonObject config, bool force)
    {
        var managed = ManagedFields.Read(live.At("metadata", "managedFields"));
        var wanted = Owned(config);
        var conflicts = Conflicts(managed, wanted, live, config);
        if (conflicts.Count > 0 && !force)
        {
            throw ConflictOf(conflicts, config.Text("metadata", "name") ?? "");
        }

        var merged = (JsonObject)StructuralMerge.Merge(Type.Schema, live.Clone(), config)!;
        var ownedByOthers = managed
            .Others(Manager, "Apply", Subresource)
            .Aggregate(FieldSet.Empty, (all, entry) => all.Union(entry.Fields));
        StructuralMerge.Remove(merged, managed.GetFields(Manager, "Apply", Subresource).Except(wanted), ownedByOthers, wanted);

        var entry = new ManagedFields.Entry(Manager, "Apply", Subresource, Type.GroupVersion, Time, wanted);
        var before = managed.GetFields(Manager, "Apply", Subresource);
        if (!before.Except(wanted).IsEmpty || !wanted.Except(before).IsEmpty)
        {
            managed.Set(entry);
        }

        managed.TakeFromOthers(entry, Paths(conflicts.Select(conflict => conflict.Field)));
        managed.Limit(Owned(merged));
        merged.Ensure("metadata")["managedFields"] = managed.ToJson();
        return merged;
    }

    /// <summary>Records a create, update or patch: this manager becomes the sole owner of the fields that it changed.</summary>
    public void Record(JsonObject? before, JsonObject after)
    {
        var given = after.At("metadata", "managedFields") as JsonArray;
        var isReset = given is [JsonObject { Count: 0 }];
        var managed = isReset
            ? ManagedFields.Read(null)
            : ManagedFields.Read(given is { Count: > 0 } ? given : before.At("metadata", "managedFields"));
        var fields = Owned(after);
        var changed = FieldSet.Changed(fields, before, after);
        if (!changed.IsEmpty && !isReset)
        {
            var entry = new ManagedFields.Entry(
                Manager,
                "Update",
                Subresource,
                Type.GroupVersion,
                Time,
                managed.GetFields(Manager, "Update", Subresource).Union(changed)
            );
            managed.TakeFromOthers(entry, changed);
            managed.Set(entry);
        }

        managed.Limit(fields.Union(StatusOf(after)));
        after.Ensure("metadata")["managedFields"] = managed.ToJson();
    }

    private FieldSet StatusOf(JsonObject json) =>
        json.At("status") is { } status ? FieldSet.Create(Type.Schema, new JsonObject { ["status"] = status.DeepClone() }) : FieldSet.Empty;

    /// <summary>The fields of an object that can have an owner.</summary>
    private FieldSet Owned(JsonObject json)
    {
        var fields = FieldSet
            .Create(Type.Schema, json)
            .Without("f:apiVersion")
            .Without("f:kind")
            .Within("f:metadata", metadata => s_systemMetadata.Aggregate(metadata, (rest, name) => rest.Without("f:" + name)));
        return Subresource == "status" || !Type.HasStatus ? fields : fields.Without("f:status");
    }

    private List<(ManagedFields.Entry Owner, (string Path, string[] Steps) Field)> Conflicts(
        ManagedFields managed,
        FieldSet wanted,
        JsonObject live,
        JsonObject config
    )
    {
        bool Differs(string[] steps)
        {
            var now = steps.Aggregate((JsonNode?)live, FieldPath.Step);
            var then = steps.Aggregate((JsonNode?)config, FieldPath.Step);
            // For an element of a keyed list, compare only its existence. Its fields have their own owners and are compared separately.
            return !(now is JsonObject && then is JsonObject && steps[^1][0] == 'k') && !JsonNode.DeepEquals(now, then);
        }

        return
        [
            .. managed
                .Others(Manager, "Apply", Subresource)
                .SelectMany(owner =>
                    owner.Fields.Intersect(wanted).Members().Where(field => Differs(field.Steps)).Select(field => (owner, field))
                ),
        ];
    }

    private static FieldSet Paths(IEnumerable<(string Path, string[] Steps)> fields)
    {
        var all = FieldSet.Empty;
        foreach (var (_, steps) in fields)
        {
            var json = new JsonObject();
            foreach (var step in steps.Reverse())
            {
                json = new JsonObject { [step] = json };
            }

            all = all.Union(FieldSet.Parse(json));
        }

        return all;
    }

    private ApiException ConflictOf(List<(ManagedFields.Entry Owner, (string Path, string[] Steps) Field)> conflicts, string name)
    {
        static string Who(ManagedFields.Entry owner) =>
            $"\"{owner.Manager}\"{(owner.Subresource.Length > 0 ? $" with subresource \"{owner.Subresource}\"" : "")}"
            + $"{(owner.Operation == "Update" ? $" using {owner.ApiVersion}" : "")}";

        var text = string.Join(
            "\n",
            conflicts
                .GroupBy(conflict => Who(conflict.Owner))
                .Select(group =>
                    group.Count() == 1
                        ? $"conflict with {group.Key}: {group.First().Field.Path}"
                        : $"conflicts with {group.Key}:\n{string.Join("\n", group.Select(conflict => "- " + conflict.Field.Path))}"
                )
        );
        var count = conflicts.Count == 1 ? "1 conflict" : $"{conflicts.Count} conflicts";
        return new ApiException(409, "Conflict", $"Apply failed with {count}: {text}")
        {
            Type = Type,
            Name = name,
            Causes =
            [
                .. conflicts.Select(conflict => new StatusCause(
                    "FieldManagerConflict",
                    $"conflict with {Who(conflict.Owner)}",
                    conflict.Field.Path
                )),
            ],
        };
    }
}

/// <summary>
/// The two steps of an apply: merging a configuration into an object, and removing the fields that the configuration dropped.
/// </summary>
internal static class StructuralMerge
{
    /// <summary>Changes <paramref name="live"/> where it can and returns the merged node.</summary>
    public static JsonNode? Merge(SchemaNode schema, JsonNode? live, JsonNode? config)
    {
        switch (live, config)
        {
            case (JsonObject target, JsonObject fields) when !schema.IsAtomic:
                foreach (var (name, value) in fields)
                {
                    var before = target[name];
                    var after = Merge(schema.Field(name) ?? SchemaNode.Anything, before, value);
                    if (!ReferenceEquals(before, after))
                    {
                        target[name] = after;
                    }
                }

                return target;
            case (JsonArray target, JsonArray items) when schema.Keys.Count > 0:
                foreach (var item in items)
                {
                    var present = FieldPath.Step(target, FieldPath.KeyStep(item, schema.Keys));
                    if (present is null)
                    {
                        target.Add(item?.DeepClone());
                    }
                    else
                    {
                        Merge(schema.Items ?? SchemaNode.Anything, present, item);
                    }
                }

                return target;
            case (JsonArray target, JsonArray items) when schema.IsSet:
                foreach (var item in items.Where(item => FieldPath.Step(target, FieldPath.ValueStep(item)) is null))
                {
                    target.Add(item?.DeepClone());
                }

                return target;
            default:
                return config?.DeepClone();
        }
    }

    /// <summary>
    /// Removes <paramref name="dropped"/> from <paramref name="node"/>, except for fields that another manager or the new configuration
    /// still owns.
    /// </summary>
    public static void Remove(JsonNode? node, FieldSet dropped, FieldSet others, FieldSet kept)
    {
        foreach (var (step, field) in dropped.Children)
        {
            var theirs = others.Children.GetValueOrDefault(step) ?? FieldSet.Empty;
            var mine = kept.Children.GetValueOrDefault(step) ?? FieldSet.Empty;
            if (theirs.IsEmpty && mine.IsEmpty && (field.Self || step[0] == 'k'))
            {
                FieldPath.Remove(node, step);
                continue;
            }

            var child = FieldPath.Step(node, step);
            Remove(child, field, theirs, mine);
            if (child is JsonObject { Count: 0 } or JsonArray { Count: 0 } && theirs.IsEmpty && mine.IsEmpty)
            {
                FieldPath.Remove(node, step);
            }
        }
    }
}
