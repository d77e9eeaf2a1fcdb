namespace Slipway.Rehearsal.Resources;

/// <summary>A resource's content, without metadata.</summary>
/// <param name="Yaml">The spec as YAML.</param>
/// <param name="Proto">The spec as protobuf, where <see cref="SpecEncoding"/> does not make it from the YAML.</param>
/// <param name="Updated">When it became so; null where nobody asks for that, and the first look counts.</param>
internal sealed record ResourceBody(string Id, string Yaml, byte[]? Proto = null, DateTimeOffset? Updated = null)
{
    /// <summary>Keys of labels; Talos gives the labels of these resources no values.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>Names of those that use the resource, and so keep it from being destroyed.</summary>
    public IReadOnlyList<string> Finalizers { get; init; } = [];
}

/// <summary>A resource as it is given out.</summary>
/// <param name="Version">Counts from 1 with each change.</param>
internal sealed record ResourceInstance(ResourceType Type, ResourceBody Body, int Version, DateTimeOffset Created, DateTimeOffset Updated);

internal enum ResourceChangeKind
{
    Created = 0,
    Updated = 1,
    Destroyed = 2,
}

internal sealed record ResourceChange(ResourceChangeKind Kind, ResourceInstance Resource, ResourceInstance? Old);
