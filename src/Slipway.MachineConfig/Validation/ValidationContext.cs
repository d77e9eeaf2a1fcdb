using System.Text.RegularExpressions;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>The config being validated and the collection that receives its findings.</summary>
/// <param name="sources">Set for a config that was assembled from several texts, so that findings point to the user's files.</param>
internal sealed class ValidationContext(
    string file,
    IReadOnlyList<ConfigDocument> documents,
    ReleaseVersion talos,
    ICollection<Diagnostic> findings,
    SourceMap? sources = null
)
{
    private static readonly ConfigDocument s_nothing = new(new YamlMappingNode(), "", ConfigDocument.LegacyKind, null);

    /// <summary>
    /// The masked text of each value that may be secret. The key is the YAML node instance, because other YAML nodes may have the same
    /// text.
    /// </summary>
    private readonly Lazy<Dictionary<object, string>> _masked = new(() =>
        documents
            .SelectMany(document => FieldRedactionRule.Document(document.Kind).Masked(document.Root))
            .DistinctBy(masked => (object)masked.Value, ReferenceEqualityComparer.Instance)
            .ToDictionary(masked => (object)masked.Value, masked => masked.Shown, ReferenceEqualityComparer.Instance)
    );

    public IReadOnlyList<ConfigDocument> Documents { get; } = documents;

    public ReleaseLine Talos { get; } = ReleaseLine.ForVersion(talos);

    /// <summary>True for a config that Slipway rendered; false for a file that is validated as is.</summary>
    public bool IsRendered => sources is not null;

    /// <summary>The root of the v1alpha1 document, or null if there is none.</summary>
    public YamlMappingNode? Legacy { get; } = documents.FirstOrDefault(document => document.IsLegacy)?.Root;

    public string? MachineType => Find("machine.type").Text();

    /// <summary>True for a control plane, including the legacy machine type "init".</summary>
    public bool IsControlPlane => MachineType is "controlplane" or "init";

    /// <summary>A value of the v1alpha1 document by its dotted path.</summary>
    public YamlNode? Find(string path) => Legacy.FindPath(path);

    /// <summary>Returns the key node at a dotted path of the v1alpha1 document; null if the path does not exist.</summary>
    public YamlNode? KeyOf(string path)
    {
        var end = path.LastIndexOf('.');
        return ((end < 0 ? Legacy : Find(path[..end])) as YamlMappingNode)?.Children.Keys.FirstOrDefault(key =>
            key.KeyText() == path[(end + 1)..]
        );
    }

    /// <summary>
    /// Returns the value and path of a setting that newer Talos versions keep in a separate document. The document takes precedence, as in
    /// Talos, except that a user's v1alpha1 value overrides a document that Slipway generated.
    /// </summary>
    /// <param name="field">Dotted path in the document.</param>
    /// <param name="old">Dotted path in v1alpha1.</param>
    public (YamlNode? Value, string Path) Setting(string kind, string field, string old)
    {
        var node = Find(kind, field);
        var legacy = Find(old);
        if (node is null)
        {
            return (legacy.IsNil() ? null : legacy, old);
        }

        var userOverridesDocument = !legacy.IsNil() && IsGenerated(node) && !IsGenerated(legacy!);
        return userOverridesDocument ? (legacy, old) : (node, $"{kind}.{field}");
    }

    /// <summary>The value at a dotted path of the last document of a kind; null when it is not there or is null.</summary>
    public YamlNode? Find(string kind, string field)
    {
        var node = Documents.LastOrDefault(document => document.Kind == kind)?.Root.FindPath(field);
        return node.IsNil() ? null : node;
    }

    /// <summary>Returns a value of the v1alpha1 document by its dotted path; an unset, empty value if the path is missing.</summary>
    public ConfigValue Value(string path) =>
        path.Split('.')
            .Aggregate(ConfigValue.ForDocument(this, Documents.FirstOrDefault(document => document.IsLegacy) ?? s_nothing), (value, name) =>
                value[name]
            );

    /// <summary>All documents of a kind.</summary>
    public IEnumerable<ConfigValue> Values(string kind) =>
        Documents.Where(document => document.Kind == kind).Select(document => ConfigValue.ForDocument(this, document));

    /// <summary>True for a value or document that Slipway itself put into the config.</summary>
    public bool IsGenerated(YamlNode node) => sources is not null && sources.Find(node) is null;

    /// <summary>Returns the first of the conflicting YAML nodes that the user wrote, or the first node if the user wrote none.</summary>
    public YamlNode? Written(params ReadOnlySpan<YamlNode?> nodes)
    {
        foreach (var node in nodes)
        {
            if (node is not null && !IsGenerated(node))
            {
                return node;
            }
        }

        return nodes[0];
    }

    /// <summary>Formats a YAML node's location for a message, such as <c> at line 3</c>; empty for generated content.</summary>
    public string PlaceOf(YamlNode node) =>
        sources is null ? $" at line {node.Start.Line}"
        : sources.Find(node) is { } place ? $" at {place}"
        : "";

    public void Error(YamlNode? at, string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, at, path, message, expected, hint);

    /// <summary>Reports an error that blocks changes to only one part of the cluster.</summary>
    internal void Fault(string stops, YamlNode? at, string path, string message, string? expected, string? hint = null) =>
        Add(Severity.Error, at, path, message, expected, hint, stops: stops);

    /// <inheritdoc cref="Diagnostic.IsOldForm"/>
    public void OldFormError(YamlNode? at, string path, string message, string hint) =>
        Add(Severity.Error, at, path, message, null, hint, isOldForm: true);

    public void Warning(YamlNode? at, string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, at, path, message, expected, hint);

    public void Advice(YamlNode at, string path, string message, string hint) =>
        Add(Severity.Warning, at, path, message, null, hint, isAdvice: true);

    /// <summary>
    /// Reports an unknown kind or field as an error, or as a warning if the Talos version is newer than the schema tables.
    /// </summary>
    public void Unknown(YamlNode at, string path, string message, string? hint) =>
        Add(Talos > FieldCatalog.Talos.Newest ? Severity.Warning : Severity.Error, at, path, message, null, hint);

    /// <summary>Adds a finding whose cause is in another file than the config and its patches.</summary>
    public void Add(Diagnostic finding) => findings.Add(finding);

    private void Add(
        Severity severity,
        YamlNode? at,
        string path,
        string message,
        string? expected,
        string? hint,
        bool isAdvice = false,
        string? stops = null,
        bool isOldForm = false
    )
    {
        // Messages quote rejected values and end up in terminals and logs, so mask the values as a diff does.
        if (at is YamlScalarNode { Value: { } text } && _masked.Value.TryGetValue(at, out var shown))
        {
            message = Mask(message, text, shown);
            hint = hint is null ? null : Mask(hint, text, shown);
        }

        var place = sources is null
            ? new SourceLocation(file, (int)(at?.Start.Line ?? 0), (int)(at?.Start.Column ?? 0))
            : sources.Find(at) ?? new SourceLocation(file, 0, 0);
        findings.Add(
            Diagnostic.AtLine(place.File, place.Line, place.Column, message, expected, hint) with
            {
                Severity = severity,
                Path = path,
                IsAdvice = isAdvice,
                Stops = stops,
                IsOldForm = isOldForm,
            }
        );
    }

    /// <summary>Masks a value where it appears in quotes or as whole words, but not inside other words.</summary>
    private static string Mask(string message, string text, string shown) =>
        message.Contains($"'{text}'", StringComparison.Ordinal)
            ? message.Replace($"'{text}'", $"'{shown}'", StringComparison.Ordinal)
            : Regex.Replace(message, $@"(?<!\w){Regex.Escape(text)}(?!\w)", _ => shown, RegexOptions.CultureInvariant);
}
