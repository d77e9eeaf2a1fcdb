namespace Slipway.Rehearsal.Resources;

/// <summary>A resource's content, without metadata.</summary>
/// <param name="Yaml">The spec as YAML.</param>
/// <param name="Proto">The spec as protobuf, for types that <see cref="SpecEncoding"/> does not convert from the YAML.</param>
/// <param name="Updated">When the resource last changed. If null, the time when the change is first read is used.</param>
internal sealed record ResourceBody(string Id, string Yaml, byte[]? Proto = null, DateTimeOffset? Updated = null)
{
    /// <summary>The label keys. Talos gives these labels no values.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The finalizers, which prevent the resource from being destroyed.</summary>
    public IReadOnlyList<string> Finalizers { get; init; } = [];
}

/// <summary>A resource as the API returns it.</summary>
/// <param name="Version">Starts at 1 and increases with each change.</param>
internal sealed record ResourceInstance(ResourceType Type, ResourceBody Body, int Version, DateTimeOffset Created, DateTimeOffset Updated);

internal enum ResourceChangeKind
{
    Created = 0,
    Updated = 1,
    Destroyed = 2,
}

internal sealed record ResourceChange(ResourceChangeKind Kind, ResourceInstance Resource, ResourceInstance? Old);
