using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// One document of a machine config, kept as YAML nodes to preserve key order, quotes and unknown fields. Talos' original document has no
/// kind and is called <c>v1alpha1</c>.
/// </summary>
/// <param name="Root">The root map. Patching modifies it in place, so copy the map before patching a shared document.</param>
/// <param name="ApiVersion">Empty for the v1alpha1 document.</param>
/// <param name="Name">Null when the document has no name.</param>
public sealed record ConfigDocument(YamlMappingNode Root, string ApiVersion, string Kind, string? Name)
{
    /// <summary>The kind name used for the legacy document, which has no kind field.</summary>
    public const string LegacyKind = "v1alpha1";

    public bool IsLegacy => ApiVersion.Length == 0 && Kind == LegacyKind;

    /// <summary>The 1-based line in the source text; 0 when the document was built in code.</summary>
    public int Line => (int)Root.Start.Line;

    /// <summary><c>v1alpha1</c>, <c>KubePrismConfig</c> or <c>LinkConfig/enp1s0</c>.</summary>
    public string Label => string.IsNullOrEmpty(Name) ? Kind : $"{Kind}/{Name}";

    /// <summary>Two documents with the same identity are the same document: apiVersion, kind and, where the kind has names, name.</summary>
    internal (string ApiVersion, string Kind, string? Name) Identity => (ApiVersion, Kind, Name);
}
