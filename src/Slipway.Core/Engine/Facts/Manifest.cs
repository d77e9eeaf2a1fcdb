using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>
/// Identifies a Kubernetes object, such as <c>cilium.io/v2 CiliumNetworkPolicy ns/name</c>. The namespace is empty for cluster-scoped
/// objects.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ManifestId(string ApiVersion, string Kind, string Namespace, string Name)
{
    internal bool IsPolicy => this is { ApiVersion: "cilium.io/v2", Kind: "CiliumClusterwideNetworkPolicy" or "CiliumNetworkPolicy" };

    public override string ToString() => Namespace.Length > 0 ? $"{Kind}/{Namespace}/{Name}" : $"{Kind}/{Name}";
}

/// <summary>A desired Kubernetes object, for server-side apply.</summary>
/// <param name="Content">The whole object, with apiVersion, kind and metadata.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Manifest(ManifestId Id, JsonObject Content)
{
    /// <summary>
    /// True to force server-side apply conflicts. Slipway must be able to write its records even after another field manager has restored
    /// them.
    /// </summary>
    internal bool ForcesConflicts { get; init; }

    /// <summary>Creates a manifest with the ID read from the object; missing parts of the ID are empty.</summary>
    public static Manifest Read(JsonObject content) => Read($"{content["apiVersion"]}", $"{content["kind"]}", content);

    /// <summary>Creates a manifest from a list item, which has no apiVersion or kind of its own.</summary>
    public static Manifest Read(string apiVersion, string kind, JsonObject content)
    {
        var metadata = content["metadata"] as JsonObject;
        return new Manifest(new ManifestId(apiVersion, kind, $"{metadata?["namespace"]}", $"{metadata?["name"]}"), content);
    }
}
