using System.Buffers;
using System.Text;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>Reads and writes machine configs of several documents.</summary>
public static class MachineConfigText
{
    /// <summary>Top-level keys by which Talos recognizes the legacy document, which has no kind.</summary>
    private static readonly string[] s_legacyKeys = ["machine", "cluster", "debug", "persist"];

    private static readonly TextCache<IReadOnlyList<ConfigDocument>> s_shared = new();

    /// <summary>
    /// Parses the documents of a config in order and skips empty documents. Reports invalid YAML, a document that is not a map, a missing
    /// kind or apiVersion, and duplicate documents.
    /// </summary>
    /// <param name="file">The file name to use in findings.</param>
    public static IReadOnlyList<ConfigDocument> Parse(string file, string text, ICollection<Diagnostic> findings) =>
        Parse(file, YamlText.Load(file, text, findings), findings);

    /// <exception cref="BadInputException">The text is not a machine config.</exception>
    public static IReadOnlyList<ConfigDocument> ParseOrThrow(string file, string text) => OrThrow(findings => Parse(file, text, findings));

    /// <summary>
    /// Returns the valid documents of a config, which the caller must not change. Callers share them, because one plan reads each config
    /// dozens of times.
    /// </summary>
    internal static IReadOnlyList<ConfigDocument> ReadShared(string text) => ReadShared("config", text, []);

    /// <inheritdoc cref="ReadShared(string)"/>
    /// <exception cref="BadInputException">The text is not a machine config.</exception>
    internal static IReadOnlyList<ConfigDocument> ReadSharedOrThrow(string file, string text) =>
        OrThrow(findings => ReadShared(file, text, findings));

    private static IReadOnlyList<ConfigDocument> OrThrow(Func<List<Diagnostic>, IReadOnlyList<ConfigDocument>> read)
    {
        var findings = new List<Diagnostic>();
        var documents = read(findings);
        return findings.Count == 0 ? documents : throw new BadInputException(findings);
    }

    /// <inheritdoc cref="ReadShared(string)"/>
    private static IReadOnlyList<ConfigDocument> ReadShared(string file, string text, List<Diagnostic> findings)
    {
        if (s_shared.Find(text) is { } shared)
        {
            return shared;
        }

        var documents = Parse(file, text, findings);
        if (findings.Count == 0)
        {
            s_shared.Add(text, documents);
        }

        return documents;
    }

    /// <summary>Returns the valid documents of a config, which the caller may change.</summary>
    internal static IReadOnlyList<ConfigDocument> ReadCopy(string text) => Parse("config", text, []);

    /// <summary>Parses the documents from YAML that is already loaded.</summary>
    internal static IReadOnlyList<ConfigDocument> Parse(string file, IReadOnlyList<YamlNode> roots, ICollection<Diagnostic> findings)
    {
        var documents = new List<ConfigDocument>();
        var lines = new Dictionary<(string, string, string?), int>();
        foreach (var root in ExpandAliases(file, roots, findings))
        {
            if (root is not YamlMappingNode map)
            {
                findings.Add(Finding(file, root, $"a document of a machine config is a map, not {root.FormName()}"));
                continue;
            }

            if (Identify(file, map, findings) is not { } document)
            {
                continue;
            }

            if (!lines.TryAdd(document.Identity, document.Line))
            {
                findings.Add(
                    Finding(file, root, $"the document {document.Label} appears twice; the first is at line {lines[document.Identity]}")
                );
                continue;
            }

            documents.Add(document);
        }

        return documents;
    }

    /// <summary>Returns the text of the documents that contain one of the words. A large config takes far longer to parse.</summary>
    internal static string SelectDocuments(string text, SearchValues<string> words)
    {
        const string Separator = "\n---";
        var selected = new StringBuilder();
        foreach (var range in text.AsSpan().Split(Separator))
        {
            if (text.AsSpan(range).ContainsAny(words))
            {
                selected.Append(range.Start.Value == 0 ? "" : Separator).Append(text.AsSpan(range));
            }
        }

        return selected.ToString();
    }

    /// <summary>Writes all documents as one text, indented by four spaces as Talos does.</summary>
    public static string Write(IEnumerable<ConfigDocument> documents) =>
        string.Join("---\n", documents.Select(document => ConfigWriter.Write(document.Root)));

    /// <summary>The roots of all non-empty documents with their aliases expanded.</summary>
    internal static IReadOnlyList<YamlNode> Roots(string file, string text, ICollection<Diagnostic> findings) =>
        ExpandAliases(file, YamlText.Load(file, text, findings), findings);

    private static IReadOnlyList<YamlNode> ExpandAliases(string file, IReadOnlyList<YamlNode> roots, ICollection<Diagnostic> findings) =>
        roots.All(root => new AliasExpander(file, findings).Expand(root)) ? roots : [];

    /// <summary>Whether a map without a kind is the v1alpha1 document.</summary>
    internal static bool IsLegacy(YamlMappingNode map) => s_legacyKeys.Any(key => map.Find(key) is not null);

    /// <summary>Identifies the document that a map represents, or reports a finding and returns null.</summary>
    internal static ConfigDocument? Identify(string file, YamlMappingNode map, ICollection<Diagnostic> findings)
    {
        var kind = map.Find("kind").TextOrNothing();
        var apiVersion = map.Find("apiVersion").TextOrNothing();
        if (kind.Length == 0 && apiVersion.Length == 0 && IsLegacy(map))
        {
            return new ConfigDocument(map, "", ConfigDocument.LegacyKind, null);
        }

        if (kind.Length == 0)
        {
            findings.Add(Finding(file, map, "a document without kind", "kind and apiVersion, or machine or cluster at the top"));
            return null;
        }

        if (apiVersion.Length == 0)
        {
            findings.Add(Finding(file, map, $"the document of kind {kind} has no apiVersion", "apiVersion: v1alpha1"));
            return null;
        }

        var named = TalosTypes.Talos.OfKind(kind) is { } type ? type.Fields.ContainsKey("name") : map.Find("name") is not null;
        return new ConfigDocument(map, apiVersion, kind, named ? map.Find("name").TextOrNothing() : null);
    }

    private static Diagnostic Finding(string file, YamlNode node, string message, string? expected = null) =>
        Diagnostic.At(file, node, "", message, expected);
}
