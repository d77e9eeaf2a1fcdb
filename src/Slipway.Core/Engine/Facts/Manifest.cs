using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Which Kubernetes object: <c>cilium.io/v2 CiliumNetworkPolicy ns/name</c>. The namespace is empty for cluster scope.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ManifestId(string ApiVersion, string Kind, string Namespace, string Name)
{
    internal bool IsPolicy => this is { ApiVersion: "cilium.io/v2", Kind: "CiliumClusterwideNetworkPolicy" or "CiliumNetworkPolicy" };

    public override string ToString() => Namespace.Length > 0 ? $"{Kind}/{Namespace}/{Name}" : $"{Kind}/{Name}";
}

/// <summary>A Kubernetes object that Slipway wants to be there, to be applied server-side.</summary>
/// <param name="Content">The whole object, with apiVersion, kind and metadata.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Manifest(ManifestId Id, JsonObject Content)
{
    /// <summary>The object is one of Slipway's own records, so it is written also when somebody else has restored it.</summary>
    internal bool ForcesConflicts { get; init; }

    /// <summary>Takes the id from the object; missing parts are empty.</summary>
    public static Manifest Read(JsonObject content) => Read($"{content["apiVersion"]}", $"{content["kind"]}", content);

    /// <summary>The same for an item of a list, which does not say what it is.</summary>
    public static Manifest Read(string apiVersion, string kind, JsonObject content)
    {
        var metadata = content["metadata"] as JsonObject;
        return new Manifest(new ManifestId(apiVersion, kind, $"{metadata?["namespace"]}", $"{metadata?["name"]}"), content);
    }
}
