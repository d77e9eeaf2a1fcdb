using Slipway.Rehearsal.Kubernetes.Schemas;

namespace Slipway.Rehearsal.Kubernetes.Resources;

/// <summary>
/// One kind in one version as the API serves it: a row of the table in <see cref="BuiltInResources"/>, or a version of a CRD.
/// </summary>
internal sealed record ResourceType(string Group, string Version, string Plural, string Kind, bool Namespaced)
{
    public IReadOnlyList<string> ShortNames { get; init; } = [];

    public IReadOnlyList<string> Categories { get; init; } = [];

    public string Singular { get; init; } = Kind.ToLowerInvariant();

    public string ListKind { get; init; } = Kind + "List";

    public bool HasStatus { get; init; }

    public IReadOnlyList<string> Verbs { get; init; } = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

    /// <summary>True for a request kind that is answered but not stored, such as SelfSubjectAccessReview.</summary>
    public bool IsReview => Verbs is ["create"];

    /// <summary>The schema of the fields: <see cref="SchemaNode.Anything"/> checks and prunes nothing.</summary>
    public SchemaNode Schema { get; init; } = SchemaNode.Anything;

    /// <summary>The printer columns of a CRD; null for a built-in kind, whose columns are defined in code.</summary>
    public IReadOnlyList<PrinterColumn>? Columns { get; init; }

    public bool IsCustom { get; init; }

    /// <summary>The API group and version, such as <c>v1</c> or <c>apps/v1</c>.</summary>
    public string GroupVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>The name used in error messages, such as <c>pods</c> or <c>deployments.apps</c>.</summary>
    public string GroupResource => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    /// <summary>The key of the resource's objects in the store, which all its versions share.</summary>
    public string StorageKey => GroupResource;
}

/// <param name="JsonPath">The simple form that CRDs use in practice: <c>.spec.a.b</c>,
/// <c>.status.conditions[?(@.type=="Valid")].status</c>.</param>
internal sealed record PrinterColumn(string Name, string Type, string JsonPath, int Priority);
