using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Answers queries about the base config from which a node's config is rendered.</summary>
internal sealed class BaseConfig(ReleaseVersion talos, IReadOnlyList<ConfigDocument> documents)
{
    public ReleaseVersion Talos { get; } = talos;

    /// <summary>
    /// True if a setting must be written as a separate document: Talos is at least the given version, and the config has none of the legacy
    /// fields. Talos rejects a config that has both (V1Alpha1ConflictValidate in pkg/machinery/config/types).
    /// </summary>
    /// <param name="oldFields">Dotted paths in v1alpha1.</param>
    public bool UsesDocuments(ReleaseVersion since, params IEnumerable<string> oldFields) =>
        Talos.IsAtLeast(since.Major, since.Minor) && !oldFields.Any(field => Find(ConfigDocument.LegacyKind, field) is not null);

    /// <summary>Returns the document with this kind and name; null if there is none.</summary>
    public YamlMappingNode? Named(string kind, string name) =>
        documents.FirstOrDefault(document => document.Kind == kind && document.Name == name)?.Root;

    /// <summary>Returns the value at a dotted path in the first document of a kind; null if it is missing or a YAML null.</summary>
    public YamlNode? Find(string kind, string path)
    {
        var node = documents.FirstOrDefault(document => document.Kind == kind)?.Root.FindPath(path);
        return node.IsNil() ? null : node;
    }

    public string? Text(string kind, string path) => Find(kind, path).Text();
}
